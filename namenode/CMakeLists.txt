tusk_folders(blocks edits journal namesystem ha link rpc web server)
