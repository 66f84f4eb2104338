package main

import (
	"context"

	kafka "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/gzip"
	"github.com/segmentio/kafka-go/lz4"
	"github.com/segmentio/kafka-go/snappy"
)

const batchRecords = 500

// Uses Produce and Fetch in version 2, which Kafka 4 rejects.
type kafkaGoClient struct{}

func (kafkaGoClient) produce(bootstrap, topic, codec string, partition int, values [][]byte) {
	compression := map[string]kafka.CompressionCodec{
		"gzip":   gzip.NewCompressionCodec(),
		"snappy": snappy.NewCompressionCodec(),
		"lz4":    lz4.NewCompressionCodec(),
	}[codec]
	leader := must(kafka.DialLeader(context.Background(), "tcp", bootstrap, topic, partition))
	var batch []kafka.Message
	for index, value := range values {
		batch = append(batch, kafka.Message{Value: value})
		if len(batch) == batchRecords || index == len(values)-1 {
			must(leader.WriteCompressedMessages(compression, batch...))
			batch = nil
		}
	}
	check(leader.Close())
}

func (kafkaGoClient) consume(bootstrap, topic, group string, count int) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{bootstrap}, Topic: topic, GroupID: group, MinBytes: 1, MaxBytes: 1 << 20})
	var messages []kafka.Message
	for len(messages) < count {
		message := must(reader.FetchMessage(context.Background()))
		printRecord(message.Partition, message.Value)
		messages = append(messages, message)
	}
	check(reader.CommitMessages(context.Background(), messages...))
	check(reader.Close())
}
