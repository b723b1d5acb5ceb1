tusk_folders(dfs dfsadmin fsck haadmin job yarn cluster bench doctor chaos)
