package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.batchAt;
import static dev.odradek.broker.partition.TestTiering.deleteLocally;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ScriptedLookups;
import dev.odradek.broker.partition.ScriptedLookups.Download;
import dev.odradek.broker.partition.TestTiering;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests followers whose leader has records only in remote storage. Broker 1 leads, and broker 2
/// follows once the test lets it. Broker 3 is cut off unless a test says otherwise.
@SuppressWarnings("NullAway.Init") // initialized in open()
class RemoteStartTest {
    private static final int SETTLE_MS = 8_000;
    private static final long PRODUCER = 7;

    private final ScriptedLookups remote = new ScriptedLookups();
    private final CapturedLog warnings =
            new CapturedLog(RemoteStarts.class.getName(), Level.WARNING);
    private ReplicaCluster cluster;

    @BeforeEach
    void open() throws IOException {
        open(TestTiering.tier(remote), TestTiering.CONFIG);
    }

    private void open(RemoteTier followerTier, LogConfig followerConfig) throws IOException {
        cluster = new ReplicaCluster(1, id -> id == 2 ? followerTier : TestTiering.tier(remote));
        cluster.nodes
                .values()
                .forEach(node -> node.config = node.id == 2 ? followerConfig : TestTiering.CONFIG);
        cluster.unreachable.addAll(Set.of(2, 3));
        cluster.create(0, 1, 1);
    }

    @AfterEach
    void close() {
        warnings.close();
    }

    private PartitionLog log(int broker) {
        return cluster.replica(broker, 0).log();
    }

    private void append(int leader, int partition, int records) {
        for (int i = 0; i < records; i++) {
            cluster.append(leader, partition, "a");
        }
    }

    private void copySegment(int leader, int partition, int records) {
        append(leader, partition, records);
        remote.copies.add(TestTiering.rollAndCopy(cluster.replica(leader, partition).log()));
    }

    /// Gives broker 1 the offsets 0 to 9 in remote storage, 10 to 14 in both tiers, and 15 to 16
    /// only locally.
    private void tierLog(int partition) {
        for (int segment = 0; segment < 3; segment++) {
            copySegment(1, partition, 5);
        }
        append(1, partition, 2);
        PartitionLog log = cluster.replica(1, partition).log();
        deleteLocally(log, 10);
        log.tiering().tieredUpTo(14);
    }

    private void connect(int broker) {
        cluster.unreachable.remove(broker);
        cluster.tasks.runForMs(SETTLE_MS);
    }

    private void elect(int leader) {
        cluster.elect(0, leader, leader);
        cluster.tasks.runDue();
    }

    private void assertInSync(int leader, int follower, long localStartOffset) {
        assertThat(log(follower).offsets()).isEqualTo(log(leader).offsets());
        assertThat(log(follower).localStartOffset()).isEqualTo(localStartOffset);
        long end = log(leader).logEndOffset();
        // A tiered log keeps earlier epochs until its start offset is checkpointed.
        long start = log(leader).logStartOffset();
        assertThat(log(follower).epochs().truncateFromStart(start).truncateFromEnd(end).entries())
                .isEqualTo(
                        log(leader)
                                .epochs()
                                .truncateFromStart(start)
                                .truncateFromEnd(end)
                                .entries());
        assertThat(cluster.registration(0).isr()).contains(follower);
    }

    private long count(Traffic kind) {
        return cluster.replica(2, 0).meters().broker().traffic(kind).count();
    }

    private void failDownloads() {
        remote.onDownload =
                download ->
                        download.result().completeExceptionally(new IOException("Access denied"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startsAtLocalStartWithEpochsAndProducersOfRemoteRecords(boolean leaderIsKafka) {
        cluster.oneRequestAtATime = leaderIsKafka;
        long startMs = cluster.clock.wallMs();
        cluster.replica(1, 0)
                .append(batchAt(startMs, PRODUCER, 0, "a"), AppendOrigin.CLIENT, false);
        elect(1);
        copySegment(1, 0, 4);
        elect(1);
        append(1, 0, 2);
        deleteLocally(log(1), 5);

        connect(2);

        assertInSync(1, 2, 5);
        assertThat(log(2).epochs().entries()).hasSize(3);
        assertThat(count(Traffic.REMOTE_STATE_BUILDS)).isOne();
        assertThat(count(Traffic.FAILED_REMOTE_STATE_BUILDS)).isZero();
        assertThat(warnings.lines()).isEmpty();
        elect(2);
        assertThat(
                        cluster.replica(2, 0)
                                .append(
                                        batchAt(startMs, PRODUCER, 0, "a"),
                                        AppendOrigin.CLIENT,
                                        false))
                .isInstanceOf(AppendOutcome.Duplicate.class);
    }

    @Test
    void replacesLogThatFellBehindLocalStart() {
        append(1, 0, 2);
        connect(2);
        cluster.unreachable.add(2);
        elect(1);
        copySegment(1, 0, 3);
        deleteLocally(log(1), 5);

        connect(2);

        assertInSync(1, 2, 5);
    }

    /// The first fetch is out of range, and the second finds the offset moved.
    @Test
    void keepsRemoteRecordsAboveRaisedLogStart() {
        tierLog(0);
        log(1).deleteRecordsBefore(3);

        connect(2);

        assertInSync(1, 2, 10);
        assertThat(log(2).logStartOffset()).isEqualTo(3);
    }

    @Test
    void followsLogStartThroughRemoteRecords() {
        tierLog(0);
        connect(2);

        log(1).deleteRecordsBefore(7);
        cluster.tasks.runForMs(SETTLE_MS);

        assertInSync(1, 2, 10);
        assertThat(log(2).logStartOffset()).isEqualTo(7);
    }

    /// Version 8 is that of Kafka 3.6 to 3.8, which cannot report the last tiered offset.
    @ParameterizedTest
    @CsvSource({
        "8, 0, 10",
        "9, 0, 15",
        "11, 0, 15",
        "11, 3, 15",
        "11, 10, 15",
        "8, 10, 10",
        "11, 16, 16"
    })
    void emptyFollowerSkipsAllTieredRecordsIfConfigured(
            short version, long logStart, long localStart) {
        remote.followsFromLastTieredOffset = true;
        cluster.listOffsetsVersion = version;
        tierLog(0);
        log(1).deleteRecordsBefore(logStart);

        connect(2);

        assertInSync(1, 2, localStart);
        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void followerWithRecordsStartsAtLocalStartDespiteSetting() {
        remote.followsFromLastTieredOffset = true;
        append(1, 0, 1);
        connect(2);
        cluster.unreachable.add(2);
        elect(1);
        copySegment(1, 0, 4);
        copySegment(1, 0, 5);
        deleteLocally(log(1), 5);
        log(1).tiering().tieredUpTo(9);

        connect(2);

        assertInSync(1, 2, 5);
    }

    @Test
    void replicatesLocalRecordsIfSkippingThemFails() {
        remote.followsFromLastTieredOffset = true;
        tierLog(0);
        log(1).deleteRecordsBefore(10);
        failDownloads();

        connect(2);

        assertInSync(1, 2, 10);
    }

    /// Broker 3 has offsets 0 to 2 when broker 1 copies 0 to 4, and is then elected.
    private void electBrokerThatLacksTieredRecords() {
        append(1, 0, 3);
        connect(3);
        cluster.unreachable.add(3);
        append(1, 0, 2);
        cluster.tasks.runForMs(3 * ReplicaNode.LAG_MS);
        copySegment(1, 0, 0);
        elect(3);
        cluster.unreachable.remove(3);
        cluster.unreachable.add(1);
    }

    /// The former leader's segment ends just before the local start offset too.
    @Test
    void ignoresSegmentOfDivergedLog() {
        electBrokerThatLacksTieredRecords();
        copySegment(3, 0, 2);
        deleteLocally(log(3), 5);

        connect(2);

        assertThat(remote.downloads).map(Download::copy).containsExactly(remote.copies.get(1));
        assertInSync(3, 2, 5);
    }

    @Test
    void startsWithinSegmentWhoseEndHasDiverged() {
        electBrokerThatLacksTieredRecords();
        log(3).roll();
        append(3, 0, 4);
        deleteLocally(log(3), 3);

        connect(2);

        assertThat(remote.downloads).map(Download::nextOffset).containsExactly(3L);
        assertInSync(3, 2, 3);
    }

    /// Restarting at the point of divergence would raise the log start offset, and the remote
    /// records below it would expire once this replica leads.
    @Test
    void keepsLogStartWhenDivergingBelowLocalStart() {
        append(1, 0, 3);
        connect(3);
        cluster.unreachable.add(3);
        elect(1);
        copySegment(1, 0, 2);
        deleteLocally(log(1), 5);
        connect(2);
        cluster.unreachable.add(1);
        elect(3);
        append(3, 0, 1);

        connect(3);

        assertInSync(3, 2, 0);
        assertThat(cluster.contents(2, 0)).isEqualTo(cluster.contents(3, 0));
    }

    @Test
    void backsOffAndLogsOnceWhileStoreFails() {
        cluster.create(1, 1, 1);
        tierLog(0);
        tierLog(1);
        failDownloads();

        connect(2);
        cluster.tasks.runForMs(60_000);

        assertThat(log(2).logEndOffset()).isZero();
        assertThat(cluster.registration(0).isr()).containsExactly(1);
        assertThat(remote.downloads).hasSizeBetween(10, 40);
        assertThat(count(Traffic.FAILED_REMOTE_STATE_BUILDS)).isEqualTo(remote.downloads.size());
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("orders-", "Access denied", "Retrying");

        remote.onDownload = Download::succeed;
        cluster.tasks.runForMs(SETTLE_MS);
        assertInSync(1, 2, 10);
    }

    /// The connection fails during the query for offsets, or during that for epochs.
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void retriesAfterQueryToLeaderFails(int delayMs) {
        tierLog(0);
        cluster.unreachable.remove(2);
        cluster.tasks.runUntil(() -> !cluster.listOffsetsRequests.isEmpty(), SETTLE_MS);
        cluster.tasks.runForMs(delayMs);
        cluster.unreachable.add(2);
        cluster.tasks.runForMs(10);

        connect(2);

        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains(
                        (delayMs == 0 ? ApiKey.LIST_OFFSETS : ApiKey.OFFSET_FOR_LEADER_EPOCH)
                                + " request to the leader failed");
        assertInSync(1, 2, 10);
    }

    @Test
    void waitsForMetadataThatListsNoSegment() {
        tierLog(0);
        remote.copies.clear();

        connect(2);

        assertThat(log(2).logEndOffset()).isZero();
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("no segment with the leader's offset 9");
    }

    @Test
    void replicatesOtherPartitionsWhileStoreHangsAndThenRetries() {
        cluster.create(1, 1, 1);
        tierLog(0);
        remote.onDownload = _ -> {};
        connect(2);

        append(1, 1, 1);
        cluster.tasks.runForMs(10);
        assertThat(cluster.replica(2, 1).log().logEndOffset()).isOne();
        assertThat(remote.downloads).hasSize(1);

        remote.onDownload = Download::succeed;
        cluster.tasks.runForMs(30_000);
        assertThat(remote.downloads.getFirst().result()).isCancelled();
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("timed out after 30000 ms");
        assertInSync(1, 2, 10);
    }

    @Test
    void completesDeleteRecordsWhileStoreFails() {
        append(1, 0, 4);
        connect(2);
        cluster.fence(3, 0);
        cluster.unreachable.add(2);
        elect(1);
        copySegment(1, 0, 1);
        deleteLocally(log(1), 5);
        failDownloads();
        connect(2);
        List<ErrorCode> results = new ArrayList<>();

        cluster.replica(1, 0).deleteRecordsBefore(2, results::add);
        cluster.tasks.runForMs(SETTLE_MS);

        assertThat(results).containsExactly(ErrorCode.NONE);
        assertThat(cluster.replica(1, 0).lowWatermark()).isEqualTo(2);
    }

    private Download startPendingDownload() {
        tierLog(0);
        remote.onDownload = _ -> {};
        connect(2);
        return remote.downloads.getFirst();
    }

    @Test
    void abandonsDownloadWhenElected() {
        Download download = startPendingDownload();

        elect(2);
        append(2, 0, 1);
        cluster.tasks.runForMs(SETTLE_MS);

        assertThat(download.result()).isCancelled();
        assertThat(log(2).logEndOffset()).isOne();
    }

    /// The download completes before the fetcher learns of the election.
    @Test
    void discardsStateThatArrivesAfterEpochHasEnded() {
        Download download = startPendingDownload();
        Partition follower = cluster.replica(2, 0);

        follower.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        download.succeed();
        cluster.tasks.runForMs(SETTLE_MS);

        assertThat(follower.log().logEndOffset()).isZero();
    }

    @Test
    void startsAgainInNewLeaderEpoch() {
        Download download = startPendingDownload();
        remote.onDownload = Download::succeed;

        elect(1);
        cluster.tasks.runForMs(SETTLE_MS);

        assertThat(download.result()).isCancelled();
        assertInSync(1, 2, 10);
    }

    @Test
    void abandonsDownloadWhenTopicIsDeleted() {
        Download download = startPendingDownload();

        cluster.recreate();
        cluster.tasks.runForMs(SETTLE_MS);

        assertThat(download.result()).isCancelled();
        assertThat(log(2).logEndOffset()).isZero();
        assertThat(warnings.lines()).isEmpty();
    }

    @Test
    void restartsTheLogThatReplacedTheOriginalDuringDownload() {
        Download download = startPendingDownload();
        PartitionLog original = log(2);
        PartitionLog moved = cluster.node(2).logInOtherDirectory(original);
        cluster.replica(2, 0).replaceLog(() -> moved);

        download.succeed();
        cluster.tasks.runForMs(SETTLE_MS);

        assertInSync(1, 2, 10);
        assertThat(original.logEndOffset()).isZero();
    }

    @Test
    void queriesOffsetsOfManyPartitionsTogether() {
        tierLog(0);
        for (int partition = 1; partition < 20; partition++) {
            cluster.create(partition, 1, 1);
            tierLog(partition);
        }

        connect(2);

        // Three for each fetch response. The first fetch was sent when only one partition existed.
        assertThat(cluster.listOffsetsRequests).hasSize(6);
        assertThat(cluster.node(2).partitions.all())
                .hasSize(20)
                .allMatch(each -> each.log().logEndOffset() == 17);
    }

    @Test
    void brokerWithoutTieringSaysWhatToDo() throws IOException {
        open(RemoteTier.NONE, LogConfig.defaults());
        tierLog(0);

        connect(2);

        assertThat(log(2).logEndOffset()).isZero();
        assertThat(cluster.registration(0).isr()).containsExactly(1);
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("orders-0", "remote.log.storage.system.enable=true", "reassign");
    }

    @Test
    void saysWhatToDoIfTopicStaysUntiered() throws IOException {
        open(TestTiering.tier(remote), LogConfig.defaults());
        tierLog(0);
        connect(2);

        cluster.tasks.runForMs(40_000);

        assertThat(cluster.registration(0).isr()).containsExactly(1);
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("orders-0", "offset 0", "remote.storage.enable=true");
    }

    @Test
    void waitsUntilTopicIsKnownToBeTiered() throws IOException {
        open(TestTiering.tier(remote), LogConfig.defaults());
        tierLog(0);
        connect(2);
        assertThat(log(2).logEndOffset()).isZero();

        cluster.replica(2, 0).reconfigure(TestTiering.CONFIG);
        cluster.tasks.runForMs(SETTLE_MS);

        assertInSync(1, 2, 10);
        assertThat(warnings.lines()).isEmpty();
    }
}
