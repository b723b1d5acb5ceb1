// go_client LOCAL REMOTE BACK copies a file into HDFS and back through the Go library.
package main

import (
	"log"
	"os"

	"github.com/colinmarc/hdfs/v2"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	client, err := hdfs.New("")
	check(err)
	check(client.CopyToRemote(os.Args[1], os.Args[2]))
	check(client.CopyToLocal(os.Args[2], os.Args[3]))
}
