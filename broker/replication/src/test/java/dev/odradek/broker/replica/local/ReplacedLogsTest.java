package dev.odradek.broker.replica.local;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stray log has two segments of five records in epoch 3, and has lost its high watermark.
class ReplacedLogsTest {
    private static final Path DATA = Path.of("/data");
    private static final Uuid TOPIC_ID = new Uuid(1, 1);
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final SimDisk disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
    private final LogDirectories logs = new TestLogs(DATA, disk.mount(), tasks).logs;
    private final OffsetForLeaderEpochResponse.EpochEndOffset end =
            new OffsetForLeaderEpochResponse.EpochEndOffset().leaderEpoch(3).endOffset(10);
    private boolean isEnabled = true;
    private final ReplacedLogs replaced =
            new ReplacedLogs(logs, (_, _) -> respond(), () -> isEnabled);

    ReplacedLogsTest() {
        PartitionLog stray = logs.create(PARTITION, TOPIC_ID, LogConfig.defaults());
        stray.appendAsLeader(TestLogs.batch("a", "b", "c", "d", "e"), 3, AppendOrigin.CLIENT);
        stray.roll();
        stray.appendAsLeader(TestLogs.batch("f", "g", "h", "i", "j"), 3, AppendOrigin.CLIENT);
        replaced.add(List.of(StrayLog.of(stray)));
        logs.markStray(PARTITION);
    }

    @ParameterizedTest
    @CsvSource({"3, 10, false", "3, 9, true", "2, 50, true", "-1, -1, true"})
    void deletesOnlyWhatTheLeaderContinues(int epoch, long endOffset, boolean isKept) {
        end.leaderEpoch(epoch).endOffset(endOffset);

        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isEqualTo(isKept);
    }

    @ParameterizedTest
    @CsvSource({"3, 4, 0", "3, 5, 5", "3, 9, 5", "2, 50, 0"})
    void keepsTheSegmentsFromTheDivergenceOn(int epoch, long endOffset, long firstKept) {
        end.leaderEpoch(epoch).endOffset(endOffset);

        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isTrue();
        assertThat(
                        disk.peekNames(DATA).stream()
                                .filter(name -> name.endsWith("-stray"))
                                .flatMap(name -> disk.peekNames(DATA.resolve(name)).stream()))
                .filteredOn(name -> name.endsWith(".log"))
                .startsWith("%020d.log".formatted(firstKept))
                .endsWith("%020d.log".formatted(5));
    }

    @Test
    void keepsTheLogOfAnotherTopicId() {
        assertThat(isKeptWith(new Uuid(2, 2), 2, 3)).isTrue();
    }

    @Test
    void keepsTheLogUnlessTheBalancerActs() {
        isEnabled = false;

        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isTrue();
    }

    @Test
    void waitsForAFullIsr() {
        assertThat(isKeptWith(TOPIC_ID, 2)).isTrue();
        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isFalse();
    }

    @Test
    void queriesAgainAfterAnError() {
        end.errorCode(ErrorCode.FENCED_LEADER_EPOCH.code());
        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isTrue();

        end.errorCode(ErrorCode.NONE.code());
        assertThat(isKeptWith(TOPIC_ID, 2, 3)).isFalse();
    }

    @Test
    void queriesALeaderForAllItsStrayLogsInOneRequest() {
        var requests = new ArrayList<OffsetForLeaderEpochRequest>();
        var several =
                new ReplacedLogs(
                        logs,
                        (_, request) -> {
                            requests.add(request);
                            return new CompletableFuture<>();
                        },
                        () -> true);
        var delta = new ImageDelta(ClusterImage.EMPTY);
        for (String topic : List.of("a", "b")) {
            var id = new Uuid(5, topic.charAt(0));
            delta.replay(VersionedRecord.of(new TopicRecord().name(topic).topicId(id), 0));
            for (int index = 0; index < 2; index++) {
                delta.replay(
                        VersionedRecord.of(
                                new PartitionRecord()
                                        .topicId(id)
                                        .partitionId(index)
                                        .leader(2)
                                        .replicas(List.of(2))
                                        .isr(List.of(2)),
                                0));
                several.add(
                        List.of(
                                new StrayLog(
                                        new TopicPartition(topic, index),
                                        id,
                                        0,
                                        1,
                                        LeaderEpochs.EMPTY.assign(3, 0))));
            }
        }

        several.check(delta.apply(Provenance.NONE));

        assertThat(requests).hasSize(1);
        assertThat(requests.getFirst().topics())
                .extracting(topic -> topic.topic() + ": " + topic.partitions().size())
                .containsExactly("a: 2", "b: 2");
    }

    private CompletableFuture<OffsetForLeaderEpochResponse> respond() {
        var topic =
                new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult()
                        .topic("t")
                        .partitions(List.of(end));
        return CompletableFuture.completedFuture(
                new OffsetForLeaderEpochResponse().topics(List.of(topic)));
    }

    private boolean isKeptWith(Uuid topicId, Integer... isr) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(VersionedRecord.of(new RegisterBrokerRecord().brokerId(2), 0));
        delta.replay(VersionedRecord.of(new TopicRecord().name("t").topicId(topicId), 0));
        delta.replay(
                VersionedRecord.of(
                        new PartitionRecord()
                                .topicId(topicId)
                                .partitionId(0)
                                .leader(2)
                                .replicas(List.of(2, 3))
                                .isr(List.of(isr)),
                        0));
        ClusterImage image = delta.apply(Provenance.NONE);
        replaced.check(image);
        replaced.check(image);
        tasks.runForMs(100);
        return disk.peekNames(DATA).stream().anyMatch(name -> name.endsWith("-stray"));
    }
}
