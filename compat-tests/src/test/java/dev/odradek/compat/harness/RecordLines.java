package dev.odradek.compat.harness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Records in the form in which an [OldClient] prints them.
public final class RecordLines {
    private RecordLines() {}

    public static String of(int partition, long offset, String key, String value) {
        return partition + " " + offset + " " + key + " " + value;
    }

    public static int partition(String line) {
        return Integer.parseInt(line.substring(0, line.indexOf(' ')));
    }

    /// Sorts by partition, and keeps the order within each.
    public static List<String> byPartition(List<String> lines) {
        return lines.stream().sorted(Comparator.comparingInt(RecordLines::partition)).toList();
    }

    /// Reads a whole topic with a current consumer, and sorts it by partition.
    public static List<String> read(String bootstrap, String topic) {
        var lines = new ArrayList<String>();
        try (var consumer = Clients.of(bootstrap).textConsumer()) {
            var partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions).entrySet();
            Await.until(
                    "the end of " + topic,
                    () -> {
                        for (var found : consumer.poll(Duration.ofMillis(200))) {
                            lines.add(
                                    of(
                                            found.partition(),
                                            found.offset(),
                                            found.key(),
                                            found.value()));
                        }
                        return ends.stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return byPartition(lines);
    }
}
