package dev.odradek.broker.metrics.text;

import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.metrics.PartitionValues;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToLongFunction;

/// Writes topic and broker metrics under the names of kafka_exporter. That exporter runs once per
/// cluster, and many dashboard queries sum its series. To avoid double counting, each series is
/// reported by only one broker: the partition's leader.
final class PartitionText {
    private static final List<Column> COLUMNS =
            List.of(
                    new Column(
                            "current_offset",
                            "High watermark of the partition",
                            led -> led.log().highWatermark()),
                    new Column(
                            "oldest_offset",
                            "Log start offset of the partition",
                            led -> led.log().logStartOffset()),
                    new Column(
                            "leader",
                            "Broker ID of the partition leader",
                            led -> led.leading().leaderId()),
                    new Column(
                            "leader_is_preferred",
                            "1 if the preferred replica is the leader",
                            led ->
                                    toFlag(
                                            led.leading().replicas().getFirst()
                                                    == led.leading().leaderId())),
                    new Column(
                            "replicas",
                            "Number of replicas",
                            led -> led.leading().replicas().size()),
                    new Column(
                            "in_sync_replica",
                            "Number of in-sync replicas",
                            led -> led.leading().isr().size()),
                    new Column(
                            "under_replicated_partition",
                            "1 if the partition is under-replicated",
                            led -> toFlag(led.isUnderReplicated())));

    private final int brokerId;
    private final ClusterImage image;
    private final PartitionValues table;
    private final TextWriter out;

    /// A partition that this broker leads.
    private record LedPartition(PartitionLog log, Leading leading, boolean isUnderReplicated) {}

    private record Column(String name, String help, ToLongFunction<LedPartition> value) {}

    PartitionText(
            int brokerId, ClusterImage image, Collection<Partition> partitions, TextWriter out) {
        this.brokerId = brokerId;
        this.image = image;
        this.out = out;
        List<LedPartition> led = new ArrayList<>(partitions.size());
        for (Partition partition : partitions) {
            if (partition.leadership() instanceof Leading leading) {
                led.add(new LedPartition(partition.log(), leading, partition.isUnderReplicated()));
            }
        }
        table =
                new PartitionValues(
                        led,
                        (LedPartition each) -> each.log().topicPartition(),
                        COLUMNS.stream().map(Column::value).toList());
    }

    void write() {
        brokers();
        if (table.rows() > 0) {
            topics();
            partitions();
        }
    }

    private static long toFlag(boolean condition) {
        return condition ? 1 : 0;
    }

    private void partitions() {
        var lines = new PartitionLines(table);
        for (int i = 0; i < COLUMNS.size(); i++) {
            Column column = COLUMNS.get(i);
            String name = "kafka_topic_partition_" + column.name();
            new MetricFamily(out, name, SeriesType.GAUGE, column.help(), "topic", "partition")
                    .addAll(lines, i);
        }
    }

    private void topics() {
        var family =
                new MetricFamily(
                        out,
                        "kafka_topic_partitions",
                        SeriesType.GAUGE,
                        "Number of partitions in the topic",
                        "topic");
        for (int row = 0; row < table.rows(); row++) {
            TopicImage topic =
                    table.index(row) == 0 ? image.topics().topic(table.topic(row)) : null;
            if (topic != null) {
                family.add(topic.partitions().size(), table.topic(row));
            }
        }
    }

    /// Each broker reports its own info, and only the first unfenced broker reports the broker
    /// count.
    private void brokers() {
        long count = image.brokers().values().stream().filter(each -> !each.fenced()).count();
        boolean isFirst =
                image.brokers().values().stream()
                        .filter(each -> !each.fenced())
                        .findFirst()
                        .filter(each -> each.id() == brokerId)
                        .isPresent();
        if (isFirst) {
            new MetricFamily(
                            out,
                            "kafka_brokers",
                            SeriesType.GAUGE,
                            "Number of brokers in the cluster")
                    .add(count);
        }
        BrokerRegistration own = image.broker(brokerId);
        if (own != null && !own.fenced() && !own.endpoints().isEmpty()) {
            Endpoint endpoint = own.endpoints().values().iterator().next();
            new MetricFamily(
                            out,
                            "kafka_broker_info",
                            SeriesType.GAUGE,
                            "Broker ID and address",
                            "id",
                            "address")
                    .add(1, Integer.toString(brokerId), endpoint.host() + ":" + endpoint.port());
        }
    }
}
