tusk_folders(api wire rpc scheduler client resourcemanager nodemanager)
