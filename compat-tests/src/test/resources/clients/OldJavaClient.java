import java.util.*;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

// Kafka's Java client 0.9 or 0.10, with the commands that OldClient describes. Security settings
// are system properties.
public class OldJavaClient {
    private static final Properties settings = new Properties();
    private static String topic;

    public static void main(String[] args) throws Exception {
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.matches("(security|ssl|sasl)\\..*"))
                .forEach(name -> settings.put(name, System.getProperty(name)));
        settings.put("bootstrap.servers", args[1]);
        topic = args[2];
        switch (args[0]) {
            case "produce" -> produce(args[3].split(","), Integer.parseInt(args[4]));
            case "consume" -> consume(Integer.parseInt(args[3]), Long.parseLong(args[4]));
            case "keep-producing" -> keepProducing();
            case "keep-consuming" -> keepConsuming();
            default -> throw new IllegalArgumentException("Unknown command " + args[0]);
        }
    }

    private static void produce(String[] codecs, int count) throws Exception {
        for (int partition = 0; partition < codecs.length; partition++) {
            try (var producer = producer(codecs[partition])) {
                send(producer, partition, 0, count);
            }
        }
    }

    private static void keepProducing() throws Exception {
        settings.put("retries", Integer.toString(Integer.MAX_VALUE));
        settings.put("request.timeout.ms", "120000");
        try (var producer = producer("gzip")) {
            for (int from = 0; System.in.available() == 0; from += 20) {
                send(producer, null, from, from + 20);
            }
        }
    }

    private static Producer<String, String> producer(String codec) {
        settings.put("acks", "all");
        settings.put("compression.type", codec);
        settings.put("linger.ms", "100");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void send(Producer<String, String> producer, Integer partition, int from, int to)
            throws Exception {
        var results = new ArrayList<Future<RecordMetadata>>();
        for (int n = from; n < to; n++) {
            results.add(
                    producer.send(
                            new ProducerRecord<>(topic, partition, "key-" + n, "value-" + n)));
        }
        for (int n = from; n < to; n++) {
            RecordMetadata result = results.get(n - from).get();
            print(result.partition(), result.offset(), "key-" + n, "value-" + n);
        }
    }

    private static void consume(int partitions, long end) {
        settings.put("enable.auto.commit", "false");
        try (var consumer = consumer()) {
            var finished = new HashMap<TopicPartition, OffsetAndMetadata>();
            while (finished.size() < partitions) {
                for (var record : consumer.poll(1000)) {
                    if (record.offset() < end) {
                        print(record.partition(), record.offset(), record.key(), record.value());
                    }
                    if (record.offset() >= end - 1) {
                        finished.put(
                                new TopicPartition(topic, record.partition()),
                                new OffsetAndMetadata(end));
                    }
                }
            }
            consumer.commitSync(finished);
        }
    }

    private static void keepConsuming() {
        settings.put("auto.commit.interval.ms", "500");
        var consumer = consumer();
        while (true) {
            for (var record : consumer.poll(1000)) {
                print(record.partition(), record.offset(), record.key(), record.value());
            }
        }
    }

    private static Consumer<String, String> consumer() {
        settings.put("group.id", topic);
        settings.put("auto.offset.reset", "earliest");
        var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private static void print(int partition, long offset, String key, String value) {
        System.out.println(partition + " " + offset + " " + key + " " + value);
    }
}
