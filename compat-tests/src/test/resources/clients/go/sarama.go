package main

import (
	"context"
	"sync"

	"github.com/Shopify/sarama"
)

type saramaClient struct{}

func saramaConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V2_1_0_0
	return config
}

func (saramaClient) produce(bootstrap, topic, codec string, partition int, values [][]byte) {
	config := saramaConfig()
	config.Net.MaxOpenRequests = 1
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Compression = map[string]sarama.CompressionCodec{
		"gzip":   sarama.CompressionGZIP,
		"snappy": sarama.CompressionSnappy,
		"lz4":    sarama.CompressionLZ4,
	}[codec]
	producer := must(sarama.NewSyncProducer([]string{bootstrap}, config))
	var messages []*sarama.ProducerMessage
	for _, value := range values {
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Partition: int32(partition), Value: sarama.ByteEncoder(value)})
	}
	check(producer.SendMessages(messages))
	check(producer.Close())
}

func (saramaClient) consume(bootstrap, topic, group string, count int) {
	config := saramaConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer := must(sarama.NewConsumerGroup([]string{bootstrap}, group, config))
	running, stop := context.WithCancel(context.Background())
	handler := &countingHandler{left: count, stop: stop}
	for running.Err() == nil {
		check(consumer.Consume(running, []string{topic}, handler))
	}
	check(consumer.Close())
}

// Prints and marks a number of records. Sarama calls it for all partitions at once.
type countingHandler struct {
	sync.Mutex
	left int
	stop func()
}

func (*countingHandler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*countingHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (handler *countingHandler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		handler.Lock()
		if handler.left > 0 {
			handler.left--
			printRecord(int(message.Partition), message.Value)
			session.MarkMessage(message, "")
		}
		if handler.left == 0 {
			handler.stop()
		}
		handler.Unlock()
	}
	return nil
}
