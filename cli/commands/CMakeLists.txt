tusk_folders(dfs dfsadmin fsck haadmin hdfs job pages workers yarn cluster bench doctor chaos token)
