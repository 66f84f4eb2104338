// Sarama and kafka-go: `<client> produce <bootstrap> <topic> <codec> <folder>` or `<client> consume <bootstrap> <topic> <group> <count>`.
//
// Produced records are read from the folder, one file per partition. Consumed records are written to standard output.
package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
)

type client interface {
	produce(bootstrap, topic, codec string, partition int, values [][]byte)
	consume(bootstrap, topic, group string, count int)
}

func main() {
	client := map[string]client{"sarama": saramaClient{}, "kafka-go": kafkaGoClient{}}[os.Args[1]]
	command, bootstrap, topic := os.Args[2], os.Args[3], os.Args[4]
	if command == "consume" {
		client.consume(bootstrap, topic, os.Args[5], must(strconv.Atoi(os.Args[6])))
		return
	}
	for partition, file := range must(filepath.Glob(filepath.Join(os.Args[6], "*"))) {
		lines := bytes.TrimSuffix(must(os.ReadFile(file)), []byte("\n"))
		client.produce(bootstrap, topic, os.Args[5], partition, bytes.Split(lines, []byte("\n")))
	}
}

func printRecord(partition int, value []byte) {
	fmt.Printf("%d %s\n", partition, value)
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
