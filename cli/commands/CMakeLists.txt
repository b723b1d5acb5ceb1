tusk_folders(dfs dfsadmin fsck haadmin hdfs job workers yarn cluster bench doctor chaos token)
