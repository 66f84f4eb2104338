package dev.odradek.raft.driver;

import static dev.odradek.raft.driver.ScriptedQuorum.DIRECTORY;
import static dev.odradek.raft.driver.ScriptedQuorum.voters;
import static dev.odradek.raft.driver.TestQuorum.config;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests a voter that follows node 2 in epoch 5.
class QuorumFollowerTest {
    private static final OffsetAndEpoch SNAPSHOT = new OffsetAndEpoch(10, 5);

    private final ScriptedQuorum node = new ScriptedQuorum();

    private void start() throws IOException {
        node.start(voters(3)).follow(5);
    }

    private void respondToFetch(FetchResponse.PartitionData partition) {
        partition.currentLeader(new FetchResponse.LeaderIdAndEpoch().leaderId(2).leaderEpoch(5));
        node.respond(
                2,
                new FetchResponse()
                        .responses(
                                List.of(
                                        new FetchResponse.FetchableTopicResponse()
                                                .partitions(List.of(partition)))));
    }

    private void respondWithNothing() {
        respondToFetch(new FetchResponse.PartitionData());
    }

    private void respondWithVoters(VoterSet voters) {
        ByteBuf batch = Unpooled.buffer();
        BatchCodec.writeControl(batch, 0, 5, 0, List.of(new QuorumRecord.Voters(voters)));
        respondToFetch(new FetchResponse.PartitionData().records(new BufferedRecords(batch)));
    }

    private void offerSnapshot(OffsetAndEpoch id) {
        respondToFetch(
                new FetchResponse.PartitionData()
                        .snapshotId(
                                new FetchResponse.SnapshotId()
                                        .endOffset(id.offset())
                                        .epoch(id.epoch())));
    }

    private void respondWithSnapshot(ErrorCode error, ByteBuf content) {
        var partition =
                new FetchSnapshotResponse.PartitionSnapshot()
                        .errorCode(error.code())
                        .currentLeader(
                                new FetchSnapshotResponse.LeaderIdAndEpoch()
                                        .leaderId(2)
                                        .leaderEpoch(5))
                        .snapshotId(
                                new FetchSnapshotResponse.SnapshotId()
                                        .endOffset(SNAPSHOT.offset())
                                        .epoch(SNAPSHOT.epoch()))
                        .size(content.readableBytes())
                        .unalignedRecords(new BufferedRecords(content));
        node.respond(
                2,
                new FetchSnapshotResponse()
                        .topics(
                                List.of(
                                        new FetchSnapshotResponse.TopicSnapshot()
                                                .partitions(List.of(partition)))));
    }

    /// Returns a snapshot with one record whose value is `value`.
    private static ByteBuf snapshotOf(ByteBuf value) {
        ByteBuf content = Unpooled.buffer();
        BatchCodec.writeControl(content, 0, 5, 0, List.of(new QuorumRecord.SnapshotHeader(0)));
        try (var batch = new RecordBatchBuilder(content, Codec.NONE)) {
            batch.baseOffset(1).leaderEpoch(5);
            batch.append(0, null, value);
            batch.finish();
        }
        BatchCodec.writeControl(content, 2, 5, 0, List.of(new QuorumRecord.SnapshotFooter()));
        return content;
    }

    private static ByteBuf validSnapshot() {
        ByteBuf value = Unpooled.buffer();
        RecordSerde.write(config("name", "a"), value);
        return snapshotOf(value);
    }

    @Test
    void publishesEachEpochOfTheSameLeader() throws IOException {
        start();

        BeginQuorumEpochResponse response = node.follow(6);

        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(2, 6));
        assertThat(response.nodeEndpoints())
                .extracting(BeginQuorumEpochResponse.NodeEndpoint::host)
                .containsExactly("node2");
        assertThat(node.status().voted()).isEqualTo(ReplicaKey.of(-1));
    }

    @Test
    void onlyAResponseCountsAsContactWithTheLeader() throws IOException {
        start();
        node.quorum.contacts().watch(Set.of(2));
        node.tasks.runForMs(300);
        respondWithNothing();
        node.tasks.runForMs(100);
        assertThat(node.quorum.leaderlessMs()).isZero();

        node.complete(2, new QuorumPeers.Outcome.Failed(false));
        node.tasks.runForMs(50);

        assertThat(node.quorum.leaderlessMs()).isEqualTo(50);
        assertThat(node.quorum.contacts().silenceMs(2)).isEqualTo(150);
    }

    @Test
    void runsNoTimersWhileTheLeaderResponds() throws IOException {
        start();
        node.tasks.runForMs(1);

        for (int i = 0; i < 3; i++) {
            respondWithNothing();
            long steps = node.tasks.steps();
            node.tasks.runForMs(900);
            assertThat(node.tasks.steps()).isEqualTo(steps);
        }
    }

    @Test
    void flushesFetchedRecords() throws IOException {
        start();

        respondWithVoters(voters(4));

        Path segment = SegmentFiles.path(DIRECTORY, 0, SegmentFiles.Kind.LOG);
        assertThat(node.disk.durable(segment)).isNotEmpty().isEqualTo(node.disk.peek(segment));
    }

    @Test
    void isDamagedUntilItHasFetchedWhatItLost() throws IOException {
        node.disk.mount().createDirectories(DIRECTORY);
        new Marks(node.disk.mount(), DIRECTORY).set(Mark.INCOMPLETE);
        start();
        assertThat(node.status().isDamaged()).isTrue();

        respondWithNothing();

        assertThat(node.status().isDamaged()).isFalse();
    }

    @Test
    void downloadedSnapshotReplacesTheRecordsAndTheVoters() throws IOException {
        start();
        respondWithVoters(voters(4));
        assertThat(node.quorum.voters()).isEqualTo(voters(4));

        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.NONE, validSnapshot());

        assertThat(node.quorum.highWatermark()).isEqualTo(10);
        assertThat(node.recorder.records).containsExactly(config("name", "a"));
        assertThat(node.quorum.voters()).isEqualTo(voters(3));
    }

    @Test
    void corruptSnapshotIsDownloadedAgain() throws IOException {
        start();
        ByteBuf corrupt = validSnapshot();
        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.NONE, corrupt.setByte(30, corrupt.getByte(30) ^ 1));
        node.tasks.runForMs(1);

        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.NONE, validSnapshot());

        assertThat(node.store.snapshots()).containsExactly(SNAPSHOT);
    }

    @Test
    void fetchesAgainAfterKafkaFailsToReportADeletedSnapshot() throws IOException {
        start();
        offerSnapshot(new OffsetAndEpoch(5, 5));

        node.respond(
                2, new FetchSnapshotResponse().errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code()));
        node.tasks.runForMs(20);

        assertThat(node.lastRequestTo(2)).isInstanceOf(FetchRequest.class);
        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.NONE, validSnapshot());
        assertThat(node.store.snapshots()).containsExactly(SNAPSHOT);
    }

    @Test
    void snapshotOfANewerReleaseStopsTheReplica() throws IOException {
        start();
        offerSnapshot(SNAPSHOT);

        respondWithSnapshot(
                ErrorCode.NONE, snapshotOf(Unpooled.wrappedBuffer(new byte[] {1, 120, 0})));

        assertThat(node.failures).singleElement().asString().contains("this release cannot read");
    }

    @Test
    void leaderThatLacksCommittedRecordsStopsTheReplica() throws IOException {
        start();
        respondWithVoters(voters(4));
        respondToFetch(new FetchResponse.PartitionData().highWatermark(1));

        respondToFetch(
                new FetchResponse.PartitionData()
                        .divergingEpoch(new FetchResponse.EpochEndOffset().epoch(0).endOffset(0)));

        assertStoppedAheadOfLeader(1);
    }

    @Test
    void leaderWithAnOlderSnapshotStopsTheReplica() throws IOException {
        start();
        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.NONE, validSnapshot());

        offerSnapshot(new OffsetAndEpoch(9, 5));

        assertStoppedAheadOfLeader(SNAPSHOT.offset());
    }

    private void assertStoppedAheadOfLeader(long end) {
        assertThat(node.failures)
                .singleElement()
                .asString()
                .contains(
                        "committed records up to offset " + end, "move this directory to a backup");
        assertThat(node.store.end().offset()).isEqualTo(end);
    }

    @Test
    void abandonedDownloadsLeaveNoFiles() throws IOException {
        start();
        offerSnapshot(SNAPSHOT);
        respondWithSnapshot(ErrorCode.SNAPSHOT_NOT_FOUND, Unpooled.EMPTY_BUFFER);
        node.tasks.runForMs(20);
        offerSnapshot(new OffsetAndEpoch(20, 5));
        assertThat(node.namesEndingWith(".part")).hasSize(1);

        node.quorum.close();

        assertThat(node.namesEndingWith(".part")).isEmpty();
    }
}
