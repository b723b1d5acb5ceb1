<?xml version="1.0"?>
<!-- All keys with their defaults: /usr/share/tusk/conf/mapred-default.xml -->
<configuration>
</configuration>
