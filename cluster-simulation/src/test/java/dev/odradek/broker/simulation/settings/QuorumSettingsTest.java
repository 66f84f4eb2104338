package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.message.Apis;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of the metadata quorum and of its log do.
class QuorumSettingsTest extends SettingsFixture {
    private static final Path FOLDER = DATA.resolve("__cluster_metadata-0");
    private static final String SNAPSHOTS =
            "metadata.log.max.record.bytes.between.snapshots=1000 internal.metadata.log.segment.bytes=4000 ";

    private long files(String suffix) {
        return disk().peekNames(FOLDER).stream().filter(name -> name.endsWith(suffix)).count();
    }

    private void writeMetadata(int records, int bytesEach) {
        for (int i = 0; i < records; i++) {
            alter(
                    new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "filler"),
                    "metrics",
                    "x".repeat(bytesEach) + nowMs());
        }
    }

    @Test
    void writesNoOpRecordsWhileIdle() {
        startReplicated("metadata.max.idle.interval.ms=2000");
        // A node that started alone checks less often at first.
        run(20_000);
        long before = node(1).image().provenance().offset();
        run(20_000);
        assertThat(node(1).image().provenance().offset() - before).isBetween(9L, 11L);
    }

    @Test
    void writesSnapshotAfterBytes() {
        start("metadata.log.max.record.bytes.between.snapshots=20000");
        long before = files(".checkpoint");
        writeMetadata(1, 10_000);
        assertThat(files(".checkpoint")).isEqualTo(before);
        writeMetadata(2, 10_000);
        assertThat(files(".checkpoint")).isEqualTo(before + 1);
    }

    @Test
    void writesSnapshotAfterTime() {
        startReplicated(
                "metadata.log.max.snapshot.interval.ms=9000 metadata.max.idle.interval.ms=200");
        long before = files(".checkpoint");
        assertAbout(msUntil(() -> files(".checkpoint") > before), 9_000);
    }

    @ParameterizedTest
    @CsvSource({
        "metadata.log.segment.bytes=8388608, 300",
        "internal.metadata.log.segment.bytes=100000, 4"
    })
    void rollsBySize(String settings, int records) {
        start(settings);
        writeMetadata(records, 30_000);
        assertThat(files(".log")).isEqualTo(2);
    }

    @Test
    void rollsByAge() {
        startReplicated("metadata.log.segment.ms=9000 metadata.max.idle.interval.ms=200");
        assertAbout(msUntil(() -> files(".log") > 1), 9_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"metadata.max.retention.bytes=5000", "metadata.max.retention.ms=5000"})
    void deletesOldSegments(String settings) {
        start(SNAPSHOTS + settings);
        writeMetadata(10, 2_000);
        run(130_000);
        assertThat(disk().peekNames(FOLDER)).doesNotContain("00000000000000000000.log");
    }

    @Test
    void fetchesLogAndSnapshotInConfiguredParts() {
        ClusterSetup setup =
                setup(
                        1,
                        2,
                        SNAPSHOTS
                                + "metadata.max.retention.bytes=1"
                                + " controller.quorum.fetch.max.bytes=3333 controller.quorum.fetch.snapshot.max.bytes=222");
        setup.spares = 1;
        launch(setup);
        writeMetadata(10, 2_000);
        run(70_000);
        startSpare(2);
        assertThat(received(Apis.FETCH, 0))
                .isNotEmpty()
                .allMatch(each -> each.request().maxBytes() == 3_333);
        assertThat(received(Apis.FETCH_SNAPSHOT, 0))
                .hasSizeGreaterThan(5)
                .allMatch(each -> each.request().maxBytes() == 222);
    }

    @Test
    void startsElectionAfterFetchTimeout() {
        launch(setup(3, 3, "controller.quorum.fetch.timeout.ms=8000"));
        long startMs = nowMs();
        activeController().machine.process().pause();
        run(12_000);
        assertThat(received(Apis.VOTE, startMs).getFirst().atMs() - startMs)
                .isBetween(7_000L, 10_000L);
    }

    /// Two of five voters remain, and cannot win an election.
    @Test
    void repeatsElectionAfterTimeout() {
        assertThat(votesWithoutMajority("controller.quorum.election.timeout.ms=10000"))
                .isPositive()
                .isLessThan(votesWithoutMajority("") / 2);
    }

    private int votesWithoutMajority(String settings) {
        launch(setup(5, 5, settings));
        int leader = activeController().id;
        IntStream.range(0, 3)
                .forEach(i -> node((leader - 1 + i) % 5 + 1).machine.process().pause());
        long startMs = nowMs();
        run(60_000);
        return received(Apis.VOTE, startMs).size();
    }

    /// The preferred successor is gone too, so the next one starts its election after a backoff.
    @Test
    void backsOffBeforeCandidacy() {
        assertThat(msUntilCandidacy("controller.quorum.election.backoff.max.ms=30000"))
                .isGreaterThan(msUntilCandidacy("") + 500);
    }

    private long msUntilCandidacy(String settings) {
        launch(setup(5, 5, "controller.quorum.fetch.timeout.ms=30000 " + settings));
        ClusterNode leader = activeController();
        node(leader.id == 1 ? 2 : 1).machine.kill();
        leader.machine.kill();
        long startMs = nowMs();
        return msUntil(() -> !received(Apis.VOTE, startMs).isEmpty());
    }

    /// An observer's fetch is lost, and the next one succeeds.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "controller.quorum.request.timeout.ms=8000",
                "controller.quorum.retry.backoff.ms=6000"
            })
    void retriesFetchAfterTimeoutAndBackoff(String settings) {
        launch(setup(1, 2, "controller.quorum.fetch.timeout.ms=60000 " + settings));
        run(1_000);
        long startMs = nowMs();
        delayResponses(1, 2);
        long lostMs = nowMs();
        run(12_000);
        assertThat(received(Apis.FETCH, lostMs).getFirst().atMs() - startMs)
                .isBetween(7_000L, 10_000L);
    }

    @Test
    void soleVoterStartsWithoutElectionTimeout() {
        start("controller.quorum.election.timeout.ms=0");
        write(1, 1);
    }

    @Test
    void brokerFindsQuorumThroughBootstrapServers() {
        ClusterSetup setup = setup(1, 2, "");
        setup.nodeSettings.put(
                2,
                Map.of(
                        "controller.quorum.voters",
                        "",
                        "controller.quorum.bootstrap.servers",
                        "node1:9093"));
        launch(setup);
        assertThat(node(2).image().brokers()).containsOnlyKeys(1, 2);
    }
}
