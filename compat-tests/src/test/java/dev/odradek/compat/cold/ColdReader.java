package dev.odradek.compat.cold;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// A stock consumer that reads a whole partition as fast as it can. It runs in a separate process
/// with low priority, so that it yields when processors are scarce.
public final class ColdReader {
    private ColdReader() {}

    /// Starts the reader process.
    public static Child start(Path directory, String bootstrap, String topic) {
        return Child.start(
                directory,
                "cold-reader",
                Map.of(),
                List.of(
                        "nice",
                        "-n",
                        "10",
                        Home.java(),
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-cp",
                        Home.kafkaClassPath(),
                        ColdReader.class.getName(),
                        bootstrap,
                        topic));
    }

    /// Reads partition 0 of a topic.
    ///
    /// @param arguments the bootstrap server and the topic
    public static void main(String[] arguments) {
        var partition = new TopicPartition(arguments[1], 0);
        try (var consumer = Clients.of(arguments[0]).with("check.crcs", "false").consumer()) {
            consumer.assign(List.of(partition));
            consumer.seekToEnd(List.of(partition));
            long end = consumer.position(partition);
            consumer.seekToBeginning(List.of(partition));
            long start = System.nanoTime();
            long bytes = 0;
            while (consumer.position(partition) < end) {
                for (ConsumerRecord<byte[], byte[]> each : consumer.poll(Duration.ofSeconds(1))) {
                    bytes += each.serializedValueSize();
                }
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf(
                    "read %.0f MiB in %.1f s, %.0f MiB/s%n",
                    bytes / 1048576.0, seconds, bytes / 1048576.0 / seconds);
        }
    }
}
