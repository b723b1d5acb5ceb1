<?xml version="1.0" encoding="UTF-8"?>
<!-- Only lists what bench/stock/hadoop.py copies: the jars that tests/compat/install.sh leaves out. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>tusk</groupId>
  <artifactId>bench-resourcemanager</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-yarn-server-resourcemanager</artifactId>
      <version>3.4.3</version>
    </dependency>
    <!-- The ResourceManager loads classes of it even when the service is off. -->
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-yarn-server-timelineservice</artifactId>
      <version>3.4.3</version>
    </dependency>
  </dependencies>
</project>
