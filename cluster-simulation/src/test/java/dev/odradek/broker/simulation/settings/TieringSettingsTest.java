package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of tiered storage do.
class TieringSettingsTest extends SettingsFixture {
    private static final String TIERED =
            "remote.log.storage.system.enable=true topic:remote.storage.enable=true"
                    + " rlmm.config.remote.log.metadata.topic.num.partitions=1"
                    + " rlmm.config.remote.log.metadata.topic.replication.factor=1"
                    + " log.initial.task.delay.ms=0 log.retention.check.interval.ms=500 ";

    private final ScriptedBucket bucket = new ScriptedBucket();

    @Override
    void prepare(ClusterNode node) {
        bucket.connect(node);
    }

    private void startTiered(String settings) {
        start(TIERED + settings);
        run(2_000);
    }

    private void addSegments(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            write(1, bytes);
            log().roll();
        }
    }

    private long copies() {
        return log().tiering().lastTieredOffset() + 1;
    }

    /// Starts with segments that exist only in the bucket.
    private void startRemote(String settings, int count, int bytes) {
        startTiered("topic:local.retention.bytes=1 " + settings);
        addSegments(count, bytes);
        await(() -> log().localStartOffset() >= count - 1);
    }

    @Test
    void copiesUntilDisabled() {
        startTiered("");
        addSegments(1, 1);
        run(3_000);
        alter(ConfigResource.topic(TOPIC), "remote.log.copy.disable", true);
        addSegments(1, 1);
        run(3_000);
        assertThat(copies()).isEqualTo(1);
    }

    @Test
    void deletesCopiesWhenTieringIsDisabled() {
        startTiered("topic:remote.log.delete.on.disable=true");
        addSegments(1, 1);
        await(() -> copies() == 1);
        alter(ConfigResource.topic(TOPIC), "remote.storage.enable", false);
        run(10_000);
        assertThat(bucket.objects.keySet()).noneMatch(key -> key.endsWith(".log"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.remote.copy.lag.ms=9000", "topic:remote.copy.lag.ms=9000"})
    void copiesAfterLagInTime(String settings) {
        startTiered(settings);
        addSegments(1, 1);
        assertAbout(msUntil(() -> copies() == 1), 9_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.remote.copy.lag.bytes=2500", "topic:remote.copy.lag.bytes=2500"})
    void copiesAfterLagInBytes(String settings) {
        startTiered("log.remote.copy.lag.ms=3600000 " + settings);
        addSegments(5, 1_000);
        run(5_000);
        assertThat(copies()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.local.retention.ms=9000", "topic:local.retention.ms=9000"})
    void deletesLocalCopyByAge(String settings) {
        startTiered(settings);
        addSegments(1, 1);
        assertAbout(msUntil(() -> log().localStartOffset() == 1), 9_000);
        assertThat(offsets()).containsExactly(0L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log.local.retention.bytes=1500", "topic:local.retention.bytes=1500"})
    void deletesLocalCopyBySize(String settings) {
        startTiered(settings);
        addSegments(5, 1_000);
        run(5_000);
        assertThat(log().localStartOffset()).isEqualTo(3);
    }

    /// One window is the burst, and all windows together limit the wait.
    @ParameterizedTest
    @CsvSource({"1, 11, 11000", "1, 3, 3000", "8, 11, 12000"})
    void throttlesCopies(int windowSeconds, int windows, long expectedMs) {
        startTiered(
                "*.max.bytes.per.second=10000 *.quota.window.size.seconds=%d *.quota.window.num=%d"
                        .formatted(windowSeconds, windows)
                        .replace("*", "remote.log.manager.copy"));
        addSegments(2, 200_000);
        await(() -> copies() == 1);
        assertAbout(msUntil(() -> copies() == 2), expectedMs);
    }

    @ParameterizedTest
    @CsvSource({"1, 11, 11000", "1, 3, 3000", "8, 11, 12000"})
    void throttlesDownloads(int windowSeconds, int windows, long expectedMs) {
        startRemote(
                "*.max.bytes.per.second=10000 *.quota.window.size.seconds=%d *.quota.window.num=%d"
                        .formatted(windowSeconds, windows)
                        .replace("*", "remote.log.manager.fetch"),
                6,
                200_000);
        msUntil(() -> hasRecords(4));
        // Each fetch without records waits for half a second.
        assertThat(msUntil(() -> hasRecords(0))).isBetween(expectedMs - 500, expectedMs + 1_500);
    }

    private boolean hasRecords(long offset) {
        return fetch(fetchRequest(TOPIC, offset)).records() instanceof RecordBytes records
                && records.sizeBytes() > 0;
    }

    @Test
    void retriesFailedCopyWithBackoff() {
        startTiered(
                "*.backoff.ms=1000 *.backoff.max.ms=3000 *.jitter=0"
                        .replace("*", "remote.log.manager.task.retry"));
        bucket.failsPuts = true;
        addSegments(1, 1);
        await(() -> bucket.failedPutsMs.size() == 5);
        assertThat(
                        IntStream.range(1, 5)
                                .mapToObj(i ->
                                        (bucket.failedPutsMs.get(i)
                                                        - bucket.failedPutsMs.get(i - 1))
                                                / 50
                                                * 50))
                .containsExactly(1_000L, 2_000L, 3_000L, 3_000L);
    }

    @Test
    void boundsWaitsForSlowStore() {
        startRemote(
                "remote.fetch.max.wait.ms=3000 remote.list.offsets.request.timeout.ms=7000", 3, 1);
        bucket.downloadMs = 60_000;
        assertAbout(msOf(() -> hasRecords(0)), 3_000);
        var partition = new ListOffsetsPartition().timestamp(1);
        var request =
                new ListOffsetsRequest()
                        .replicaId(-1)
                        .topics(
                                List.of(
                                        new ListOffsetsTopic()
                                                .name(TOPIC)
                                                .partitions(List.of(partition))));
        assertAbout(msOf(() -> call(1, Apis.LIST_OFFSETS, 7, request)), 7_000);
    }

    @Test
    void downloadsExpiredIndexAgain() {
        assertThat(downloadsOfTwoSearches("remote.log.index.file.cache.ttl.ms=5000"))
                .isGreaterThan(downloadsOfTwoSearches(""));
    }

    private int downloadsOfTwoSearches(String settings) {
        startRemote(settings, 3, 1);
        bucket.downloads.clear();
        for (int i = 0; i < 2; i++) {
            var partition = new ListOffsetsPartition().timestamp(1);
            call(
                    1,
                    Apis.LIST_OFFSETS,
                    7,
                    new ListOffsetsRequest()
                            .replicaId(-1)
                            .topics(
                                    List.of(
                                            new ListOffsetsTopic()
                                                    .name(TOPIC)
                                                    .partitions(List.of(partition)))));
            run(20_000);
        }
        return bucket.downloads.size();
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 5"})
    void newFollowerSkipsTieredRecordsIfEnabled(boolean isEnabled, long localStartOffset) {
        launch(
                setup(
                        1,
                        2,
                        TIERED
                                + "topic:local.retention.bytes=3500 follower.fetch.last.tiered.offset.enable="
                                + isEnabled));
        createTopic(TOPIC, 1, 1);
        addSegments(5, 1_000);
        write(1, 1_000);
        await(() -> copies() == 5 && log().localStartOffset() == 2);
        var moved =
                new ReassignableTopic()
                        .name(TOPIC)
                        .partitions(List.of(new ReassignablePartition().replicas(List.of(1, 2))));
        call(
                1,
                Apis.ALTER_PARTITION_REASSIGNMENTS,
                new AlterPartitionReassignmentsRequest().topics(List.of(moved)));
        await(() -> partition(TOPIC).isr().size() == 2);
        assertThat(log(2, TOPIC).localStartOffset()).isEqualTo(localStartOffset);
    }

    /// The broker adds the wait of a poll of the remote log metadata to this timeout.
    @Test
    void copiesWithHighestRequestTimeout() {
        startTiered("request.timeout.ms=2147483647");
        addSegments(1, 1);
        await(() -> copies() == 1);
    }
}
