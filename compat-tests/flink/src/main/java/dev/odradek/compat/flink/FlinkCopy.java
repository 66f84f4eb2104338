package dev.odradek.compat.flink;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.logging.Logger;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaPartitioner;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.reader.deserializer.KafkaRecordDeserializationSchema;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/// A Flink job that runs in a separate process. It copies numbered records exactly once, record `n`
/// to partition `n % partitions`, and resumes from the newest checkpoint in the directory.
///
/// Arguments: `<bootstrap> <from> <to> <partitions> <checkpoint directory>`. System properties
/// override Flink's settings, and set these options:
///
/// - `copy.naming`: the transaction naming strategy
/// - `copy.sink`: the sink's UID
/// - `copy.halt`: whether to halt before a commit
/// - `copy.records`: the number of records after which to stop and print the path of a savepoint
public final class FlinkCopy {
    private static final int KILLED_EXIT_STATUS = 137;
    private static final Logger COORDINATOR =
            Logger.getLogger("org.apache.flink.runtime.checkpoint.CheckpointCoordinator");
    private static final Semaphore COPIED = new Semaphore(0);

    private static volatile boolean checkpointHasRecords;

    private FlinkCopy() {}

    /// Runs until the process is killed, or the job has stopped.
    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String to = arguments[2];
        int partitions = Integer.parseInt(arguments[3]);
        var source =
                KafkaSource.<String>builder()
                        .setBootstrapServers(bootstrap)
                        .setGroupId(to)
                        .setTopics(arguments[1])
                        .setDeserializer(
                                KafkaRecordDeserializationSchema.valueOnly(
                                        StringDeserializer.class))
                        .build();
        var sink =
                KafkaSink.<String>builder()
                        .setBootstrapServers(bootstrap)
                        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
                        .setTransactionalIdPrefix(to)
                        .setTransactionNamingStrategy(
                                TransactionNamingStrategy.valueOf(
                                        System.getProperty("copy.naming", "INCREMENTING")))
                        // Flink's default exceeds the broker's maximum.
                        .setProperty("transaction.timeout.ms", "600000")
                        .setRecordSerializer(
                                KafkaRecordSerializationSchema.<String>builder()
                                        .setTopic(to)
                                        .setValueSerializationSchema(new SimpleStringSchema())
                                        .setPartitioner(new ByNumber())
                                        .build())
                        .build();

        var job =
                StreamExecutionEnvironment.createLocalEnvironment(
                        partitions, settings(Path.of(arguments[4])));
        job.fromSource(source, WatermarkStrategy.noWatermarks(), "original")
                .uid("source")
                .sinkTo(sink)
                .uid(System.getProperty("copy.sink", "sink"));
        if (Boolean.getBoolean("copy.halt")) {
            haltBeforeCommit();
        }
        if (Integer.getInteger("copy.records") instanceof Integer records) {
            var client = job.executeAsync();
            COPIED.acquire(records);
            String directory = Path.of(arguments[4]).toUri().toString();
            System.out.println(
                    client.stopWithSavepoint(false, directory, SavepointFormatType.CANONICAL)
                            .get());
        } else {
            job.execute();
        }
    }

    private static Configuration settings(Path checkpoints) throws IOException {
        var settings =
                Configuration.fromMap(
                        Map.of(
                                "execution.checkpointing.interval",
                                "200 ms",
                                "execution.checkpointing.dir",
                                checkpoints.toUri().toString(),
                                "execution.checkpointing.externalized-checkpoint-retention",
                                "RETAIN_ON_CANCELLATION",
                                "restart-strategy.type",
                                "fixed-delay",
                                "restart-strategy.fixed-delay.attempts",
                                "1000",
                                "restart-strategy.fixed-delay.delay",
                                "100 ms",
                                "taskmanager.memory.managed.size",
                                "16 mb",
                                "jobmanager.bind-host",
                                "127.0.0.1",
                                "rest.bind-address",
                                "127.0.0.1"));
        newest(checkpoints)
                .ifPresent(checkpoint ->
                        settings.setString(
                                "execution.state-recovery.path", checkpoint.toUri().toString()));
        System.getProperties()
                .forEach((name, value) -> settings.setString(name.toString(), value.toString()));
        return settings;
    }

    /// Returns the complete checkpoint with the highest number. A checkpoint is complete once its
    /// metadata file exists.
    private static Optional<Path> newest(Path checkpoints) throws IOException {
        if (!Files.isDirectory(checkpoints)) {
            return Optional.empty();
        }
        try (var files = Files.walk(checkpoints)) {
            return files.filter(file -> file.endsWith("_metadata"))
                    .map(Path::getParent)
                    .max(Comparator.comparingInt(FlinkCopy::number));
        }
    }

    private static int number(Path checkpoint) {
        return Integer.parseInt(checkpoint.getFileName().toString().substring("chk-".length()));
    }

    /// Halts the process, as a kill would, as soon as a checkpoint that includes copied records is
    /// complete. The checkpoint coordinator logs the completion before it lets the sink commit.
    private static void haltBeforeCommit() {
        COORDINATOR.setFilter(entry -> {
            if (entry.getMessage().startsWith("Triggering checkpoint")) {
                checkpointHasRecords = COPIED.availablePermits() > 0;
            } else if (checkpointHasRecords
                    && entry.getMessage().startsWith("Completed checkpoint")) {
                Runtime.getRuntime().halt(KILLED_EXIT_STATUS);
            }
            return true;
        });
    }

    private static final class ByNumber implements KafkaPartitioner<String> {
        private static final long serialVersionUID = 1;

        @Override
        public int partition(
                String value, byte @Nullable [] key, byte[] bytes, String topic, int[] partitions) {
            COPIED.release();
            return (int)
                    (Long.parseLong(value.substring(0, value.indexOf(' '))) % partitions.length);
        }
    }
}
