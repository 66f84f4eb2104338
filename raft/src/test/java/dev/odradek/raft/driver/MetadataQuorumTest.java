package dev.odradek.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.SnapshotFiles;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.VoteResponse;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a single voter across formatting and restarts.
class MetadataQuorumTest {
    @TempDir Path dir;

    private TestQuorum formatted() throws IOException {
        var node = new TestQuorum(dir);
        new SnapshotFiles(node.disk, node.directory())
                .writeBootstrap((short) 1, TestQuorum.singleVoter(), node.clock.wallMs());
        return node;
    }

    @Test
    void singleVoterLeadsImmediatelyAndAppendsVoters() throws IOException {
        var node = formatted().start();

        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(1, 1));
        assertThat(node.quorum.highWatermark()).isEqualTo(3);
        assertThat(node.quorum.kraftVersion()).isEqualTo((short) 1);
        assertThat(node.recorder.events)
                .containsExactly("leader -1 in 0", "snapshot 0-0", "batch 0-2", "leader 1 in 1");
        assertThat(Files.readString(node.directory().resolve("quorum-state")))
                .isEqualTo(
                        "{\"leaderId\":1,\"leaderEpoch\":1,\"votedId\":-1,"
                                + "\"votedDirectoryId\":\"AAAAAAAAAAAAAAAAAAAAAA\","
                                + "\"data_version\":1}");
        node.stop();
    }

    /// Returns the records that a listener replays after a restart, if the bootstrap checkpoint
    /// contains `formatted` and the log starts with `first`.
    private List<VersionedRecord> replayed(VersionedRecord formatted, VersionedRecord first)
            throws IOException {
        var node = new TestQuorum(dir);
        Files.createDirectories(node.directory());
        try (var writer =
                new SnapshotFiles(node.disk, node.directory())
                        .create(
                                OffsetAndEpoch.ZERO,
                                0,
                                0,
                                "format",
                                (short) 1,
                                TestQuorum.singleVoter())) {
            writer.append(List.of(formatted));
            writer.finish();
        }
        assertThat(node.start().recorder.records).isEmpty();
        node.quorum.append(1, List.of(first));
        node.tasks.runDue();
        node.stop();
        node.start().stop();
        return node.recorder.records;
    }

    @Test
    void skipsBootstrapCheckpointIfLogHasBootstrapRecords() throws IOException {
        var bootstrap =
                VersionedRecord.of(
                        new FeatureLevelRecord().name("metadata.version").featureLevel((short) 30),
                        0);

        assertThat(replayed(TestQuorum.config("a", "1"), bootstrap)).containsExactly(bootstrap);
    }

    @Test
    void replaysBootstrapCheckpointIfLogHasNoBootstrapRecords() throws IOException {
        var formatted = TestQuorum.config("a", "1");
        var later = TestQuorum.config("b", "2");

        assertThat(replayed(formatted, later)).containsExactly(formatted, later);
    }

    @Test
    void staticVotersUseQuorumStateVersion0() throws IOException {
        var node = new TestQuorum(dir);
        node.staticVoters = new VoterSet(List.of(VoterNode.ofStatic(1, TestQuorum.ENDPOINT)));
        node.start();

        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(1, 1));
        assertThat(node.quorum.kraftVersion()).isEqualTo((short) 0);
        assertThat(node.quorum.highWatermark()).isEqualTo(1);
        assertThat(Files.readString(node.directory().resolve("quorum-state")))
                .isEqualTo(
                        "{\"clusterId\":\"\",\"leaderId\":1,\"leaderEpoch\":1,\"votedId\":-1,"
                                + "\"appliedOffset\":0,\"currentVoters\":[{\"voterId\":1}],"
                                + "\"data_version\":0}");
        node.stop();
    }

    /// A leader that steps down fails its delayed fetches before it persists its vote.
    @Test
    void persistsVoteDespiteFailingResponseCallback() throws IOException {
        var node = formatted().start();
        node.quorum
                .requests()
                .fetch(
                        waitingFetch(node.quorum.highWatermark()),
                        new RequestOrigin((short) 17, "CONTROLLER"),
                        _ -> {
                            throw new IllegalStateException("gone");
                        });
        node.tasks.runDue();
        var responses = new ArrayList<VoteResponse>();
        var vote =
                new VoteRequest.PartitionData()
                        .replicaEpoch(7)
                        .replicaId(2)
                        .replicaDirectoryId(new Uuid(2, 2))
                        .lastOffsetEpoch(6)
                        .lastOffset(100);
        var request =
                new VoteRequest()
                        .topics(
                                List.of(
                                        new VoteRequest.TopicData()
                                                .topicName("__cluster_metadata")
                                                .partitions(List.of(vote))));

        node.quorum
                .requests()
                .vote(request, new RequestOrigin((short) 2, "CONTROLLER"), responses::add);
        assertThatThrownBy(node.tasks::runDue).hasMessage("gone");
        node.tasks.runDue();

        assertThat(responses.getFirst().topics().getFirst().partitions().getFirst().voteGranted())
                .isTrue();
        assertThat(Files.readString(node.directory().resolve("quorum-state")))
                .contains("\"leaderEpoch\":7,\"votedId\":2");
    }

    private static FetchRequest waitingFetch(long offset) {
        var partition =
                new FetchRequest.FetchPartition()
                        .currentLeaderEpoch(1)
                        .fetchOffset(offset)
                        .lastFetchedEpoch(1)
                        .highWatermark(offset)
                        .replicaDirectoryId(new Uuid(3, 3));
        return new FetchRequest()
                .replicaState(new FetchRequest.ReplicaState().replicaId(3))
                .maxWaitMs(10_000)
                .maxBytes(1_000)
                .topics(
                        List.of(
                                new FetchRequest.FetchTopic()
                                        .topic("__cluster_metadata")
                                        .topicId(Uuid.METADATA_TOPIC)
                                        .partitions(List.of(partition))));
    }

    /// While a snapshot is being written in the background, a newer one may arrive from the leader.
    @Test
    void deletesSnapshotThatCompletesAfterNewerOne() throws IOException {
        var node = formatted().start();
        node.stop();
        var store = TestQuorum.openStore(node.disk, node.clock, dir, 1_000);
        var late = new OffsetAndEpoch(10, 1);
        var newer = new OffsetAndEpoch(20, 2);
        try (var writer =
                store.snapshotFiles()
                        .create(late, 0, 0, "1", (short) 1, TestQuorum.singleVoter())) {
            writer.finish();
        }
        store.replaceLogWith(newer);

        store.onSnapshotWritten(late);

        assertThat(store.earliestSnapshot()).isEqualTo(newer);
        assertThat(store.snapshotFiles().sizeBytes(late)).isNull();
        store.close();
    }

    @Test
    void notifiesListenerOnCommitAndAfterRestart() throws IOException {
        var node = formatted().start();
        var first = TestQuorum.config("a", "1");
        var second = TestQuorum.config("b", "2");
        var third = TestQuorum.config("c", "3");

        assertThat(node.quorum.append(1, List.of(first, second))).isEqualTo(4);
        assertThat(node.quorum.append(1, List.of(third))).isEqualTo(5);
        assertThat(node.recorder.records).isEmpty();
        node.tasks.runDue();

        assertThat(node.recorder.records).containsExactly(first, second, third);
        assertThat(node.recorder.events).endsWith("batch 3-5");
        assertThat(node.quorum.highWatermark()).isEqualTo(6);
        node.stop();

        node.start();
        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(1, 2));
        assertThat(node.recorder.records).containsExactly(first, second, third);
        assertThat(node.recorder.events).endsWith("batch 3-5", "batch 6-6", "leader 1 in 2");
        node.stop();
    }

    @Test
    void rejectsAppendInWrongEpoch() throws IOException {
        var node = formatted().start();

        assertThatThrownBy(() -> node.quorum.append(7, List.of(TestQuorum.config("a", "1"))))
                .isInstanceOf(NotLeaderException.class);
        node.stop();
    }

    @Test
    void rejectsOversizedBatchAndAcceptsLaterAppends() throws IOException {
        var node = formatted().start();
        var large = TestQuorum.config("a", "x".repeat(30_000));
        var many = new ArrayList<VersionedRecord>();
        for (int i = 0; i < 300; i++) {
            many.add(large);
        }

        assertThatThrownBy(() -> node.quorum.append(1, many))
                .isInstanceOf(BatchTooLargeException.class);
        assertThat(node.quorum.append(1, many.subList(0, 200))).isEqualTo(202);
        assertThat(node.quorum.append(1, many.subList(0, 200))).isEqualTo(402);
        node.tasks.runDue();

        assertThat(node.recorder.events).endsWith("batch 3-202", "batch 203-402");
        node.stop();
    }

    @Test
    void replaysSnapshotFirstAndDeletesOldSegmentsWithOldSnapshots() throws IOException {
        var node = formatted();
        node.retentionBytes = 1_000;
        node.segmentBytes = 600;
        node.start();
        var results = new ArrayList<Boolean>();
        for (int i = 0; i < 20; i++) {
            node.quorum.append(1, List.of(TestQuorum.config("k" + i, "v".repeat(100))));
            node.tasks.runDue();
        }
        var kept = TestQuorum.config("kept", "1");
        snapshot(node, new OffsetAndEpoch(10, 1), kept, results);
        snapshot(node, new OffsetAndEpoch(20, 1), kept, results);
        snapshot(node, new OffsetAndEpoch(20, 1), kept, results);
        assertThat(results).containsExactly(true, true, false);

        node.tasks.runForMs(120_000);
        node.stop();

        assertThat(node.store.startOffset()).isEqualTo(20);
        assertThat(node.directory().resolve("00000000000000000010-0000000001.checkpoint"))
                .doesNotExist();
        node.start();
        assertThat(node.recorder.events).startsWith("leader -1 in 1", "snapshot 20-1");
        assertThat(node.recorder.records).hasSize(1 + 3).startsWith(kept);
        assertThat(node.quorum.voters()).isEqualTo(TestQuorum.singleVoter());
        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(1, 2));
        assertThat(node.failures).isEmpty();
        node.stop();
    }

    private static void snapshot(
            TestQuorum node, OffsetAndEpoch id, VersionedRecord record, List<Boolean> results) {
        node.quorum.writeSnapshot(id, node.clock.wallMs(), List.of(List.of(record)), results::add);
        node.tasks.runDue();
    }

    @Test
    void recoversEpochFromLogWithoutQuorumState() throws IOException {
        var node = formatted().start();
        node.stop();
        node.start();
        node.stop();
        Files.delete(node.directory().resolve("quorum-state"));

        node.start();

        assertThat(node.quorum.leader()).isEqualTo(new LeaderAndEpoch(1, 3));
        node.stop();
    }

    @Test
    void truncatesTornBatchAtEndOfLog() throws IOException {
        var node = formatted().start();
        var kept = TestQuorum.config("kept", "1");
        node.quorum.append(1, List.of(kept));
        node.tasks.runDue();
        Path mark = node.directory().resolve(".odradek-flushed");
        byte[] beforeLastFlush = Files.readAllBytes(mark);
        node.quorum.append(1, List.of(TestQuorum.config("torn", "2")));
        node.tasks.runDue();
        node.stop();
        Files.write(mark, beforeLastFlush);
        Path log = node.directory().resolve("00000000000000000000.log");
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, java.util.Arrays.copyOf(bytes, bytes.length - 1));

        node.start();

        assertThat(node.recorder.records).containsExactly(kept);
        assertThat(node.recorder.events).endsWith("batch 3-3", "batch 4-4", "leader 1 in 2");
        node.stop();
    }

    @Test
    void writeFailureStopsReplicaWithoutCommitting() throws IOException {
        var node = formatted().start();
        node.recorder.clear();
        node.store.log().close();

        node.quorum.append(1, List.of(TestQuorum.config("a", "1")));
        node.tasks.runDue();

        assertThat(node.failures).hasSize(1);
        assertThat(node.recorder.events).isEmpty();
        assertThatThrownBy(() -> node.quorum.append(1, List.of(TestQuorum.config("b", "1"))))
                .isInstanceOf(NotLeaderException.class);
    }

    @Test
    void listenerFailureStopsReplica() throws IOException {
        var node = formatted().start();
        var bug = new IllegalStateException("cannot be replayed");
        node.quorum.register(
                new QuorumListener() {
                    @Override
                    public void onCommitted(CommittedBatch batch) {
                        if (batch.baseOffset() >= 3) {
                            throw bug;
                        }
                    }

                    @Override
                    public void onSnapshot(SnapshotContents snapshot) {}

                    @Override
                    public void onLeaderChange(LeaderAndEpoch leader) {}
                });
        node.tasks.runDue();
        assertThat(node.failures).isEmpty();

        node.quorum.append(1, List.of(TestQuorum.config("a", "1")));
        node.tasks.runDue();

        assertThat(node.failures).containsExactly(bug);
        assertThatThrownBy(() -> node.quorum.append(1, List.of(TestQuorum.config("b", "1"))))
                .isInstanceOf(NotLeaderException.class);
    }

    @Test
    void resigningStopsAppendsUntilNewEpoch() throws IOException {
        var node = formatted().start();
        node.quorum.resign(1);
        node.tasks.runDue();
        assertThatThrownBy(() -> node.quorum.append(1, List.of(TestQuorum.config("a", "1"))))
                .isInstanceOf(NotLeaderException.class);

        node.tasks.runForMs(5_000);

        assertThat(node.quorum.leader().leaderId()).isEqualTo(1);
        assertThat(node.quorum.leader().epoch()).isGreaterThan(1);
        assertThat(node.recorder.leader).isEqualTo(node.quorum.leader());
        node.stop();
    }

    @Test
    void observerFetchesRecordsAndWaitsForMore() throws IOException {
        var node = formatted().start();
        var responses = new ArrayList<FetchResponse>();
        var origin = new RequestOrigin((short) 17, "CONTROLLER");

        node.quorum.requests().fetch(fetch(0, 0), origin, responses::add);
        node.tasks.runDue();
        FetchResponse.PartitionData data = partition(responses.getFirst());
        assertThat(data.errorCode()).isEqualTo(ErrorCode.NONE.code());
        assertThat(data.highWatermark()).isEqualTo(3);
        assertThat(data.records()).isNotNull();
        assertThat(data.currentLeader().leaderId()).isEqualTo(1);
        assertThat(responses.getFirst().nodeEndpoints().getFirst().port()).isEqualTo(19393);

        node.quorum.requests().fetch(fetch(3, 3), origin, responses::add);
        node.tasks.runDue();
        assertThat(responses).hasSize(1);
        node.quorum.append(1, List.of(TestQuorum.config("a", "1")));
        node.tasks.runDue();
        assertThat(responses).hasSize(2);

        node.quorum.requests().fetch(fetch(4, 4), origin, responses::add);
        node.tasks.runForMs(499);
        assertThat(responses).hasSize(2);
        node.tasks.runForMs(1);
        assertThat(responses).hasSize(3);

        var described = new ArrayList<DescribeQuorumResponse>();
        node.quorum
                .requests()
                .describeQuorum(
                        describe(), new RequestOrigin((short) 2, "CONTROLLER"), described::add);
        node.tasks.runDue();
        DescribeQuorumResponse.PartitionData quorum =
                described.getFirst().topics().getFirst().partitions().getFirst();
        assertThat(quorum.leaderId()).isEqualTo(1);
        assertThat(quorum.highWatermark()).isEqualTo(4);
        assertThat(quorum.currentVoters())
                .singleElement()
                .returns(4L, DescribeQuorumResponse.ReplicaState::logEndOffset)
                .returns(TestQuorum.DIRECTORY_ID, s -> s.replicaDirectoryId());
        assertThat(quorum.observers())
                .singleElement()
                .returns(9, DescribeQuorumResponse.ReplicaState::replicaId)
                .returns(4L, DescribeQuorumResponse.ReplicaState::logEndOffset);
        assertThat(described.getFirst().nodes().getFirst().listeners().getFirst().host())
                .isEqualTo("127.0.0.1");
        node.stop();
    }

    @Test
    void emptyObserverFetchesSnapshotInChunks() throws IOException {
        var node = formatted().start();
        node.quorum.append(1, List.of(TestQuorum.config("a", "1")));
        node.tasks.runDue();
        snapshot(node, new OffsetAndEpoch(4, 1), TestQuorum.config("a", "1"), new ArrayList<>());
        var responses = new ArrayList<FetchResponse>();
        var origin = new RequestOrigin((short) 17, "CONTROLLER");

        node.quorum.requests().fetch(fetch(0, 0), origin, responses::add);
        node.tasks.runDue();
        assertThat(partition(responses.getFirst()).snapshotId().endOffset()).isEqualTo(4);

        byte[] file =
                Files.readAllBytes(
                        node.directory().resolve("00000000000000000004-0000000001.checkpoint"));
        var fetched = new java.io.ByteArrayOutputStream();
        while (fetched.size() < file.length) {
            var chunks = new ArrayList<FetchSnapshotResponse>();
            node.quorum
                    .requests()
                    .fetchSnapshot(
                            fetchSnapshot(4, fetched.size(), 100),
                            new RequestOrigin((short) 1, "CONTROLLER"),
                            chunks::add);
            node.tasks.runDue();
            var chunk = chunks.getFirst().topics().getFirst().partitions().getFirst();
            assertThat(chunk.size()).isEqualTo(file.length);
            var bytes =
                    ((dev.odradek.wire.codec.BufferedRecords) chunk.unalignedRecords()).buffer();
            assertThat(bytes.readableBytes()).isBetween(1, 100);
            bytes.readBytes(fetched, bytes.readableBytes());
        }
        assertThat(fetched.toByteArray()).isEqualTo(file);

        assertThat(snapshotError(node, 5, 0)).isEqualTo(ErrorCode.SNAPSHOT_NOT_FOUND);
        assertThat(snapshotError(node, 4, file.length)).isEqualTo(ErrorCode.POSITION_OUT_OF_RANGE);
        node.stop();
    }

    private static ErrorCode snapshotError(TestQuorum node, long offset, long position) {
        var responses = new ArrayList<FetchSnapshotResponse>();
        node.quorum
                .requests()
                .fetchSnapshot(
                        fetchSnapshot(offset, position, 100),
                        new RequestOrigin((short) 1, "CONTROLLER"),
                        responses::add);
        node.tasks.runDue();
        return ErrorCode.of(
                responses.getFirst().topics().getFirst().partitions().getFirst().errorCode());
    }

    @Test
    void rejectsRequestsForOtherClusterOrPartition() throws IOException {
        var node = formatted().start();
        var fetches = new ArrayList<FetchResponse>();
        var votes = new ArrayList<VoteResponse>();
        var origin = new RequestOrigin((short) 17, "CONTROLLER");

        node.quorum.requests().fetch(fetch(0, 0).clusterId("other"), origin, fetches::add);
        node.quorum.requests().fetch(new FetchRequest(), origin, fetches::add);
        node.quorum
                .requests()
                .vote(new VoteRequest(), new RequestOrigin((short) 2, "CONTROLLER"), votes::add);
        node.tasks.runDue();

        assertThat(fetches.get(0).errorCode()).isEqualTo(ErrorCode.INCONSISTENT_CLUSTER_ID.code());
        assertThat(fetches.get(1).errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(votes.getFirst().errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        node.stop();
    }

    private static FetchResponse.PartitionData partition(FetchResponse response) {
        return response.responses().getFirst().partitions().getFirst();
    }

    private static FetchRequest fetch(long offset, long highWatermark) {
        return new FetchRequest()
                .clusterId(TestQuorum.CLUSTER_ID)
                .replicaState(new FetchRequest.ReplicaState().replicaId(9))
                .maxWaitMs(500)
                .maxBytes(1_000_000)
                .topics(
                        List.of(
                                new FetchRequest.FetchTopic()
                                        .topicId(Uuid.METADATA_TOPIC)
                                        .partitions(
                                                List.of(
                                                        new FetchRequest.FetchPartition()
                                                                .currentLeaderEpoch(1)
                                                                .fetchOffset(offset)
                                                                .lastFetchedEpoch(
                                                                        offset == 0 ? 0 : 1)
                                                                .highWatermark(highWatermark)))));
    }

    private static FetchSnapshotRequest fetchSnapshot(long offset, long position, int maxBytes) {
        return new FetchSnapshotRequest()
                .replicaId(9)
                .maxBytes(maxBytes)
                .topics(
                        List.of(
                                new FetchSnapshotRequest.TopicSnapshot()
                                        .name("__cluster_metadata")
                                        .partitions(
                                                List.of(
                                                        new FetchSnapshotRequest.PartitionSnapshot()
                                                                .currentLeaderEpoch(1)
                                                                .snapshotId(
                                                                        new FetchSnapshotRequest
                                                                                        .SnapshotId()
                                                                                .endOffset(offset)
                                                                                .epoch(1))
                                                                .position(position)))));
    }

    private static DescribeQuorumRequest describe() {
        return new DescribeQuorumRequest()
                .topics(
                        List.of(
                                new DescribeQuorumRequest.TopicData()
                                        .topicName("__cluster_metadata")
                                        .partitions(
                                                List.of(
                                                        new DescribeQuorumRequest
                                                                .PartitionData()))));
    }

    @Test
    void rejectsSnapshotThatEndsWithinBatch() throws IOException {
        var node = formatted().start();

        assertThat(node.store.mayWriteSnapshot(new OffsetAndEpoch(3, 1), 3)).isTrue();
        assertThatThrownBy(() -> node.store.mayWriteSnapshot(new OffsetAndEpoch(2, 1), 3))
                .hasMessageContaining("does not end at a batch boundary");
        node.stop();
    }

    @Test
    void ignoresTheLastCallsOfAControllerThatClosesLater() throws IOException {
        var node = formatted().start();
        MetadataQuorum closed = node.quorum;
        node.stop();
        List<Boolean> snapshots = new ArrayList<>();

        closed.writeSnapshot(new OffsetAndEpoch(3, 1), 0, List.of(), snapshots::add);
        closed.resign(1);

        assertThat(snapshots).isEmpty();
    }

    @Test
    void dropsASnapshotThatIsStillQueuedAtShutdown() throws IOException {
        var node = formatted().start();
        List<Boolean> snapshots = new ArrayList<>();

        node.quorum.writeSnapshot(new OffsetAndEpoch(3, 1), 0, List.of(), snapshots::add);
        node.quorum.close();

        assertThat(snapshots).isEmpty();
        assertThat(node.failures).isEmpty();
    }
}
