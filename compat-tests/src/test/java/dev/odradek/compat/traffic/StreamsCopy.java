package dev.odradek.compat.traffic;

import dev.odradek.compat.clients.programs.Produce;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/// A Kafka Streams application that copies the records of [Produce] exactly once. Its arguments are
/// `<bootstrap> <from> <to> <partitions> <state directory> <group protocol>`. Each copied value is
/// computed from a counter in a state store, so the copy is also wrong if the store loses a record
/// or counts one twice.
public final class StreamsCopy {
    private static final String STORE = "next";

    private StreamsCopy() {}

    /// Runs until the process is terminated.
    @SuppressWarnings("removal") // The only abstract method of StreamPartitioner is deprecated.
    public static void main(String[] arguments) {
        int partitions = Integer.parseInt(arguments[3]);
        var settings = new Properties();
        settings.putAll(
                Map.of(
                        "bootstrap.servers",
                        arguments[0],
                        "application.id",
                        arguments[2],
                        "state.dir",
                        arguments[4],
                        "processing.guarantee",
                        "exactly_once_v2",
                        "default.key.serde",
                        Serdes.ByteArray().getClass(),
                        "default.value.serde",
                        Serdes.ByteArray().getClass(),
                        "group.protocol",
                        arguments[5]));
        if (arguments[5].equals("classic")) {
            settings.putAll(Map.of("session.timeout.ms", "6000", "heartbeat.interval.ms", "1000"));
        }
        var builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(
                        Stores.inMemoryKeyValueStore(STORE), Serdes.Integer(), Serdes.Long()));
        builder.<byte[], byte[]>stream(arguments[1])
                .process(() -> new Numbering(partitions), STORE)
                .to(
                        arguments[2],
                        Produced.streamPartitioner((_, _, value, _) ->
                                Optional.of(Set.of((int) (number(value) % partitions)))));
        var streams = new KafkaStreams(builder.build(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close, "close-streams"));
        streams.start();
    }

    private static long number(byte[] value) {
        String text = new String(value, StandardCharsets.US_ASCII);
        return Long.parseLong(text.substring(0, text.indexOf(' ')));
    }

    /// Gives each record of a partition the next value of [Produce].
    private static final class Numbering
            extends ContextualProcessor<byte[], byte[], byte[], byte[]> {
        private final int partitions;

        Numbering(int partitions) {
            this.partitions = partitions;
        }

        @Override
        public void process(Record<byte[], byte[]> entry) {
            KeyValueStore<Integer, Long> store = context().getStateStore(STORE);
            int partition = context().taskId().partition();
            Long stored = store.get(partition);
            long next = stored == null ? partition : stored;
            store.put(partition, next + partitions);
            context().forward(entry.withValue(Produce.value(next)));
        }
    }
}
