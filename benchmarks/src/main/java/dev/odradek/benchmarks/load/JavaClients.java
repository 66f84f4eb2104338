package dev.odradek.benchmarks.load;

import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// The Java clients of a [NumberedTraffic].
final class JavaClients implements NumberedTraffic.Clients {
    private static final Duration POLL = Duration.ofMillis(100);

    private final String topic;
    private final Function<String, RecordFates> fates;
    private final KafkaProducer<String, String> acksAll;
    private final KafkaProducer<String, String> acksOne;
    private volatile boolean isClosed;

    /// @param fates returns those of the producer with this `acks`
    JavaClients(String bootstrap, String topic, Function<String, RecordFates> fates) {
        this.topic = topic;
        this.fates = fates;
        var clients = Clients.of(bootstrap);
        this.acksAll = clients.textProducer();
        this.acksOne = clients.with("acks", "1").textProducer();
        Clients member = clients.with("group.id", topic).with("auto.offset.reset", "earliest");
        Thread.ofPlatform().daemon().name("numbered-consumer").start(() -> consume(member));
    }

    @Override
    public void send(String acks, int number) {
        var _ =
                (acks.equals("all") ? acksAll : acksOne)
                        .send(
                                new ProducerRecord<>(topic, acks + " " + number),
                                (_, error) -> fates.apply(acks).onResult(number, error == null));
    }

    private void consume(Clients member) {
        try (KafkaConsumer<String, String> consumer = member.textConsumer()) {
            consumer.subscribe(List.of(topic));
            while (!isClosed) {
                for (var record : consumer.poll(POLL)) {
                    String[] words = record.value().split(" ", -1);
                    fates.apply(words[0]).onReceived(Integer.parseInt(words[1]), System.nanoTime());
                }
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        acksAll.close(Duration.ZERO);
        acksOne.close(Duration.ZERO);
    }
}
