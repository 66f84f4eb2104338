package dev.odradek.broker.partition.metrics;

import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.BatchAppender;
import dev.odradek.broker.partition.BatchAppender.Result;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.LogConfig;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ApiKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TrafficMetricsTest {
    private static final String ALL = "kafka.server:type=BrokerTopicMetrics,name=";
    private static final int PER_BROKER = 22;

    private final Metrics metrics = new Metrics();
    private final MetricReader reader = new MetricReader(metrics);
    private TestLogs logs;
    private Partition partition;
    private BatchAppender appender;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = logs.led(0);
        appender = new BatchAppender(logs.clock(), UnpooledByteBufAllocator.DEFAULT, () -> true);
        TrafficMetrics.add(metrics, partition.meters().broker());
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private Result produce(ByteBuf records) {
        return produce(partition, records);
    }

    private Result produce(Partition to, ByteBuf records) {
        return appender.append(
                to, records, true, true, VerificationGuard.NONE, logs.clock().nanoTime(), _ -> {});
    }

    /// Returns the topic's count, after checking that it equals the all-topics count.
    private long count(String name) {
        var all = (Long) Objects.requireNonNull(reader.count(ALL + name));
        assertThat(reader.count(ALL + name + ",topic=orders")).isEqualTo(all);
        return all;
    }

    @Test
    void createsTopicMetersOnFirstTraffic() {
        assertThat(reader.names(ALL + "*")).hasSize(PER_BROKER);
        assertThat(reader.count(ALL + "BytesInPerSec,topic=orders")).isNull();
        assertThat(reader.count(ALL + "BytesInPerSec")).isEqualTo(0L);
    }

    @Test
    void exportsConversionsByTopicAndApi() {
        BrokerMeters broker = partition.meters().broker();
        TrafficMetrics.addConversions(metrics, broker);

        partition.meters().markNow(Traffic.FETCH_CONVERSIONS, 3);
        partition.meters().markNow(Traffic.PRODUCE_CONVERSIONS, 2);
        broker.recordConversion(ApiKey.FETCH, 7_000_000, 500);

        assertThat(count("FetchMessageConversionsPerSec")).isEqualTo(3);
        assertThat(count("ProduceMessageConversionsPerSec")).isEqualTo(2);
        assertThat(broker.conversionMs(ApiKey.FETCH).read("Max")).isEqualTo(7.0);
        for (String name : List.of("MessageConversionsTimeMs", "TemporaryMemoryBytes")) {
            String bean = "kafka.network:type=RequestMetrics,name=" + name;
            assertThat(reader.count(bean + ",request=Fetch")).isEqualTo(1L);
            assertThat(reader.count(bean + ",request=Produce")).isEqualTo(0L);
        }
    }

    @Test
    void aggregatesPartitionsOfTopic() {
        ByteBuf records = batch("a", "b");
        int sizeBytes = records.readableBytes();
        Partition other = logs.led(1);

        produce(records);
        produce(other, batch("c", "d"));

        assertThat(count("MessagesInPerSec")).isEqualTo(4);
        assertThat(count("BytesInPerSec")).isEqualTo(2L * sizeBytes);
        assertThat(count("TotalProduceRequestsPerSec")).isEqualTo(2);
        assertThat(reader.names("kafka.server:type=BrokerTopicMetrics,topic=orders,*")).hasSize(3);
    }

    @Test
    void countsCoordinatorWrites() {
        partition.append(batch("a"), AppendOrigin.COORDINATOR, true);

        assertThat(count("MessagesInPerSec")).isEqualTo(1);
    }

    @Test
    void countsRejectedBatchesByReason() {
        ByteBuf corrupt = batch("a");
        corrupt.setByte(corrupt.writerIndex() - 1, 'x');
        produce(corrupt);
        produce(batch(7, -1, "a"));

        assertThat(reader.count(ALL + "InvalidMessageCrcRecordsPerSec")).isEqualTo(1L);
        assertThat(reader.count(ALL + "InvalidOffsetOrSequenceRecordsPerSec")).isEqualTo(1L);
        assertThat(count("TotalProduceRequestsPerSec")).isEqualTo(2);
        assertThat(count("FailedProduceRequestsPerSec"))
                .as("excludes the corrupt batch")
                .isEqualTo(1);
        assertThat(reader.count(ALL + "MessagesInPerSec")).isEqualTo(0L);
    }

    @Test
    void countsKeylessRecordsOfCompactedTopic() {
        LogConfig compacted =
                LogConfig.defaults()
                        .with(new CompactionConfig(true, 1_000, 0, Long.MAX_VALUE, 0.5));
        Partition keyed = logs.partition("keyed", 0, compacted);
        keyed.apply(TestLogs.registration(TestLogs.BROKER, 0, List.of(1), List.of(1)));

        produce(keyed, batch("a", "b"));

        assertThat(reader.count(ALL + "NoKeyCompactedTopicRecordsPerSec")).isEqualTo(2L);
    }

    @Test
    void removesInboundTopicMetersAfterLosingAllLeaderships() {
        produce(batch("a"));

        partition.meters().broker().onNoLeadership("orders");

        assertThat(reader.count(ALL + "MessagesInPerSec,topic=orders")).isNull();
        assertThat(reader.count(ALL + "MessagesInPerSec")).isEqualTo(1L);
    }
}
