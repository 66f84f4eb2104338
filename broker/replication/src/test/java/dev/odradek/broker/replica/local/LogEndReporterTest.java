package dev.odradek.broker.replica.local;

import static dev.odradek.broker.replica.local.ThreeDirectories.BROKER;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.controller.recovery.LogEnd;
import dev.odradek.controller.recovery.LogEndTag;
import dev.odradek.controller.recovery.LogEndTag.Entry;
import dev.odradek.controller.recovery.LogEndTag.Receipt;
import dev.odradek.controller.recovery.LogEndTag.Report;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogEndReporterTest {
    private static final int CONTROLLER_EPOCH = 3;
    private static final long BROKER_EPOCH = 7;

    private final ThreeDirectories node = new ThreeDirectories();
    private int earlyHeartbeats;
    private final LogEndReporter reporter =
            new LogEndReporter(BROKER, node.logs, () -> BROKER_EPOCH, () -> earlyHeartbeats++);

    @Test
    void reportsALeaderlessLogAtOnceAndUntilItIsConfirmed() {
        node.logs
                .create(new TopicPartition(TOPIC, 0), TOPIC_ID, LogConfig.defaults())
                .appendAsLeader(TestLogs.batch("a", "b"), 4, AppendOrigin.CLIENT);
        exchange();

        publish(leaderless(0));

        assertThat(earlyHeartbeats).isOne();
        var expected =
                new Entry(
                        new PartitionId(TOPIC_ID, 0),
                        5,
                        new LogEnd(2, 0, List.of(new LogEnd.Epoch(4, 0)), false));
        assertThat(report().entries()).as("a heartbeat that is lost").containsExactly(expected);
        assertThat(exchange()).containsExactly(expected);
        assertThat(exchange()).isEmpty();
        assertThat(earlyHeartbeats).isOne();
    }

    @Test
    void sendsOneEarlyHeartbeatForSeveralImages() {
        exchange();
        publish(leaderless(0).leader(2));
        assertThat(earlyHeartbeats).isZero();

        publish(leaderless(1));
        publish(leaderless(2));

        assertThat(earlyHeartbeats).isOne();
    }

    @Test
    void reportsNothingUntilTheControllerShowsThatItAcceptsReports() {
        publish(leaderless(0));
        assertThat(report().entries()).isEmpty();
        reporter.onResponse(null);
        assertThat(earlyHeartbeats).isZero();

        assertThat(exchange()).isEmpty();

        assertThat(earlyHeartbeats).isOne();
        assertThat(exchange()).extracting(Entry::end).containsExactly(LogEnd.MISSING);
    }

    @ParameterizedTest
    @CsvSource({"3, 7, 0", "4, 7, 1", "3, 8, 1"})
    void repeatsConfirmedReportsAfterAFailoverOrANewRegistration(
            int controllerEpoch, long brokerEpoch, int repeated) {
        exchange();
        publish(leaderless(0));
        exchange();

        reporter.onResponse(
                LogEndTag.write(new Receipt(report().number(), controllerEpoch, brokerEpoch)));

        assertThat(report().entries()).hasSize(repeated);
    }

    @Test
    void receiptOfAnEarlierReportConfirmsNothing() {
        exchange();
        Report empty = report();
        publish(leaderless(0));
        report();

        confirm(empty);

        assertThat(report().entries()).hasSize(1);
    }

    @Test
    void forgetsPartitionsThatHaveALeaderOrAreDeleted() {
        exchange();
        publish(leaderless(0), leaderless(1));

        publish(new PartitionChangeRecord().topicId(TOPIC_ID).partitionId(0).leader(2));
        assertThat(report().entries())
                .extracting(entry -> entry.partition().partition())
                .containsExactly(1);

        publish(new RemoveTopicRecord().topicId(TOPIC_ID));
        assertThat(report().entries()).isEmpty();
    }

    @Test
    void spreadsManyPartitionsOverConsecutiveHeartbeats() {
        exchange();
        publish(
                IntStream.range(0, 1_001)
                        .mapToObj(LogEndReporterTest::leaderless)
                        .toArray(Message[]::new));

        assertThat(exchange()).hasSize(1_000);
        assertThat(earlyHeartbeats).isEqualTo(2);
        assertThat(exchange()).hasSize(1);
        assertThat(earlyHeartbeats).isEqualTo(2);
    }

    private static PartitionRecord leaderless(int index) {
        return new PartitionRecord()
                .topicId(TOPIC_ID)
                .partitionId(index)
                .leader(PartitionRegistration.NO_LEADER)
                .leaderEpoch(5)
                .replicas(List.of(BROKER, 2))
                .isr(List.of(2));
    }

    private void publish(Message... records) {
        ImageDelta delta = node.publish(records);
        reporter.onImage(delta, node.image);
    }

    private Report report() {
        return LogEndTag.readReport(reporter.requestField());
    }

    private void confirm(Report report) {
        reporter.onResponse(
                LogEndTag.write(new Receipt(report.number(), CONTROLLER_EPOCH, BROKER_EPOCH)));
    }

    /// Sends a heartbeat that the controller confirms, and returns its entries.
    private List<Entry> exchange() {
        Report report = report();
        confirm(report);
        return report.entries();
    }
}
