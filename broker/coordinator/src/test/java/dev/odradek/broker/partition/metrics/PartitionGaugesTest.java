package dev.odradek.broker.partition.metrics;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.coordinator.CoordinatorMetrics;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.metadata.PartitionRegistration;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PartitionGaugesTest {
    private static final long TRANSACTION_MS_MAX = 1_000;
    private static final LogConfig CONFIG =
            LogConfig.defaults()
                    .with(new ReplicaConfig(2, false))
                    .with(new RetentionConfig(true, -1, 1_000, 60_000));

    private final Partitions partitions = new Partitions();
    private final Metrics metrics = new Metrics();
    private final MetricReader reader = new MetricReader(metrics);
    private TestLogs logs;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        PartitionGauges.add(
                metrics,
                partitions,
                new BrokerMeters(logs.clock()),
                () -> 1,
                logs.clock(),
                () -> TRANSACTION_MS_MAX);
        LogGauges.add(metrics, logs.logs);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private Partition partition(int index, PartitionRegistration registration) {
        Partition partition = logs.partition("orders", index, CONFIG);
        partition.apply(registration);
        partitions.add(partition);
        return partition;
    }

    private @Nullable Object partitionGauge(String name, int partition) {
        return reader.value(
                "kafka.cluster:type=Partition,name=%s,topic=orders,partition=%d"
                        .formatted(name, partition));
    }

    private @Nullable Object count(String name) {
        return reader.value("kafka.server:type=ReplicaManager,name=" + name);
    }

    @Test
    void onlyLeaderReportsReplicaGauges() {
        partition(0, registration(BROKER, 1, List.of(BROKER, 2, 3), List.of(BROKER)));
        partition(1, registration(2, 1, List.of(BROKER, 2, 3), List.of(2)));

        assertThat(partitionGauge("UnderReplicated", 0)).isEqualTo(1);
        assertThat(partitionGauge("UnderMinIsr", 0)).isEqualTo(1);
        assertThat(partitionGauge("AtMinIsr", 0)).isEqualTo(0);
        assertThat(partitionGauge("InSyncReplicasCount", 0)).isEqualTo(1);
        assertThat(partitionGauge("ReplicasCount", 0)).isEqualTo(3);
        assertThat(partitionGauge("LastStableOffsetLag", 0)).isEqualTo(0L);
        assertThat(partitionGauge("UnderReplicated", 1)).isEqualTo(0);
        assertThat(partitionGauge("ReplicasCount", 1)).isEqualTo(0);
        assertThat(reader.names("kafka.cluster:type=Partition,*")).hasSize(12);
    }

    @Test
    void reportsLastPrunedOffsetOfLedShareStatePartitions() {
        CoordinatorMetrics.addPruning(metrics, partitions, () -> 2);
        String bean =
                "kafka.server:type=share-coordinator-metrics,topic=__share_group_state,partition=1";
        Partition state = logs.partition("__share_group_state", 1, LogConfig.defaults());
        state.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        partitions.add(state);
        var _ = state.append(batch("a", "b", "c"), AppendOrigin.CLIENT, true);
        assertThat(reader.names(bean)).isEmpty();

        var _ = state.deleteRecordsBefore(2, _ -> {});
        assertThat(reader.read(bean, "last-pruned-offset")).isEqualTo(2.0);

        state.apply(registration(2, 2, List.of(BROKER, 2), List.of(2)));
        assertThat(reader.names(bean)).isEmpty();
    }

    @Test
    void reportsBrokerPartitionCounts() {
        partition(0, registration(BROKER, 1, List.of(BROKER, 2, 3), List.of(BROKER)));
        partition(1, registration(BROKER, 1, List.of(BROKER, 2, 3), List.of(BROKER, 2)));
        partition(2, registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        partition(3, registration(2, 1, List.of(BROKER, 2), List.of(2)));

        assertThat(count("PartitionCount")).as("includes one offline partition").isEqualTo(5);
        assertThat(count("OfflineReplicaCount")).isEqualTo(1);
        assertThat(count("LeaderCount")).isEqualTo(3);
        assertThat(count("UnderReplicatedPartitions")).isEqualTo(2);
        assertThat(count("UnderMinIsrPartitionCount")).isEqualTo(1);
        assertThat(count("AtMinIsrPartitionCount")).isEqualTo(2);
        assertThat(count("ReassigningPartitions")).isEqualTo(0);
    }

    @Test
    void reportsLogOffsetsAndSize() {
        Partition partition =
                partition(0, registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        partition.append(batch(7, 0, "a", "b"), AppendOrigin.CLIENT, true);
        partition.log().deleteRecordsBefore(1);
        String log = "kafka.log:type=Log,name=%s,topic=orders,partition=0";
        long size = partition.log().sizeBytes();

        assertThat(reader.value(log.formatted("LogStartOffset"))).isEqualTo(1L);
        assertThat(reader.value(log.formatted("LogEndOffset"))).isEqualTo(2L);
        assertThat(reader.value(log.formatted("NumLogSegments"))).isEqualTo(1);
        assertThat(reader.value(log.formatted("Size"))).isEqualTo(size);
        assertThat(reader.value(log.formatted("RetentionSizeInPercent")))
                .isEqualTo((int) (size / 10));
        assertThat(count("ProducerIdCount")).isEqualTo(1);
    }

    @Test
    void returnsNullForUnknownLogMetric() {
        partition(0, registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        String log = "kafka.log:type=Log,name=Size,topic=orders,partition=";

        assertThat(reader.value(log + "1")).isNull();
        assertThat(reader.value(log + "x")).isNull();
        assertThat(reader.value(log + "-1")).isNull();
        assertThat(reader.value(log + "0,is-future=true")).isNull();
        assertThat(reader.value(log + "0,is-future=false")).isNull();
    }

    @Test
    void countsPartitionsWithLateTransactions() {
        Partition partition =
                partition(0, registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        partition.append(TestLogs.transactional(7, 0, "a"), AppendOrigin.CLIENT, true);

        assertThat(count("PartitionsWithLateTransactionsCount")).isEqualTo(0);
        logs.wallMs += TRANSACTION_MS_MAX + 5 * 60_000 + 1;

        assertThat(count("PartitionsWithLateTransactionsCount")).isEqualTo(1);
    }
}
