package dev.odradek.broker.simulation.settings;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.sim.LinkQuality;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of replication and of leader elections do.
class ReplicationSettingsTest extends SettingsFixture {
    /// Returns the fetches that the leader has received from its follower.
    private List<Received<FetchRequest>> fetches(long sinceMs) {
        return received(Apis.FETCH, sinceMs).stream().filter(each -> each.nodeId() == 2).toList();
    }

    @Test
    void followerRequestsConfiguredLimits() {
        startReplicated(
                "replica.fetch.wait.max.ms=700 replica.fetch.min.bytes=11 replica.fetch.max.bytes=2222"
                        + " replica.fetch.response.max.bytes=33333");
        write(1, 1);
        run(2_000);
        assertThat(fetches(0))
                .extracting(Received::request)
                .anySatisfy(request -> {
                    assertThat(request.maxWaitMs()).isEqualTo(700);
                    assertThat(request.minBytes()).isEqualTo(11);
                    assertThat(request.maxBytes()).isEqualTo(33_333);
                    assertThat(request.topics())
                            .flatMap(FetchTopic::partitions)
                            .anyMatch(each -> each.partitionMaxBytes() == 2_222);
                });
    }

    @Test
    void followerOpensOneSessionForEachFetcher() {
        startReplicated("num.replica.fetchers=3");
        createTopic("other", 12, 2, 3);
        run(2_000);
        assertThat(
                        fetches(nowMs() - 1_000).stream()
                                .map(each -> each.request().sessionId())
                                .distinct())
                .hasSize(3);
    }

    @Test
    void followerRetriesAfterTimeout() {
        startReplicated("replica.socket.timeout.ms=2000");
        run(1_000);
        long startMs = nowMs();
        delayResponses(2, 3);
        write(1, 1);
        assertThat(nowMs() - startMs).isBetween(1_500L, 3_000L);
    }

    @Test
    void followerLearnsHighWatermarkIfTimeoutEqualsWait() {
        launch(
                setup(
                        1,
                        3,
                        "replica.socket.timeout.ms=500 replica.fetch.wait.max.ms=500 max.incremental.fetch.session.cache.slots=0"));
        cluster.network.quality(
                node(2).machine.host(),
                node(3).machine.host(),
                new LinkQuality(20_000_000, 0, 0, 0));
        createTopic(TOPIC, 1, 2, 3, 1);
        write(1, 1);
        run(2_000);

        assertThat(cluster.state.nodes().stream().flatMap(node -> node.partitions().stream()))
                .hasSizeGreaterThan(1)
                .allSatisfy(replica -> assertThat(replica.log().highWatermark()).isOne());
    }

    /// The backoff doubles up to the setting.
    @Test
    void followerBacksOffLongerAfterRepeatedFailures() {
        startReplicated(
                "replica.fetch.backoff.ms=60000 replica.socket.timeout.ms=1000 replica.lag.time.max.ms=600000");
        cluster.cut(2, 3);
        run(35_000);
        cluster.reconnect(2, 3);
        assertThat(msOf(() -> write(1, 1))).isGreaterThan(5_000);
    }

    /// Each response takes a round trip, unless the leader may send ahead.
    @Test
    void replicatesOneResponseAtATimeWithoutPipeline() {
        assertThat(catchUpMs("odradek.replica.pipeline.max.bytes=0"))
                .isGreaterThan(2 * catchUpMs(""));
    }

    private long catchUpMs(String settings) {
        launch(setup(1, 3, settings));
        cluster.network.quality(
                node(2).machine.host(),
                node(3).machine.host(),
                new LinkQuality(200_000_000, 0, 0, 0));
        createTopic(TOPIC, 1, 2, 3);
        write(1, 1);
        run(2_000);
        for (int i = 0; i < 200; i++) {
            produce(produceRequest(0, batch("key", new byte[50_000])).acks((short) 1), 12);
        }
        return msUntil(() -> log().highWatermark() == 201);
    }

    @Test
    void waitsForSlowFollowerIfHoldsAreOff() {
        assertThat(writeWithoutFollowerMs("")).isLessThan(3_000);
        assertThat(writeWithoutFollowerMs("odradek.slow.follower.ms=0")).isGreaterThan(5_000);
    }

    private long writeWithoutFollowerMs(String settings) {
        launch(setup(1, 3, "replica.lag.time.max.ms=6000 " + settings));
        createTopic(TOPIC, 1, 2, 3, 1);
        write(1, 1);
        cluster.cut(2, 3);
        return msOf(() -> write(1, 1));
    }

    @Test
    void removesLaggingFollowerFromIsr() {
        startReplicated("replica.lag.time.max.ms=6000");
        write(1, 1);
        cluster.cut(2, 3);
        assertThat(msOf(() -> write(1, 1))).isBetween(5_000L, 10_000L);
        assertThat(partition(TOPIC).isr()).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"min.insync.replicas=2", "topic:min.insync.replicas=2"})
    void rejectsWriteBelowMinimumIsr(String settings) {
        startReplicated(settings);
        write(1, 1);
        kill(3);
        assertError(produce(batch("key", new byte[1])).errorCode(), ErrorCode.NOT_ENOUGH_REPLICAS);
    }

    @ParameterizedTest
    @CsvSource({"leader, 2", "follower, 3"})
    void throttlesReplicaThatCatchesUp(String side, int broker) {
        startReplicated(
                "replica.fetch.max.bytes=100000 topic:"
                        + side
                        + ".replication.throttled.replicas=*");
        alter(ConfigResource.broker(broker), side + ".replication.throttled.rate", 100_000);
        kill(3);
        write(40, 50_000);
        node(3).start();
        assertThat(msUntil(() -> partition(TOPIC).isr().size() == 2)).isBetween(8_000L, 30_000L);
    }

    @Test
    void sendsConsumerToReplicaInItsRack() {
        ClusterSetup setup =
                setup(
                        1,
                        3,
                        "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector");
        setup.nodeSettings.put(3, Map.of("broker.rack", "east"));
        launch(setup);
        createTopic(TOPIC, 1, 2, 3);
        write(1, 1);
        run(1_000);
        assertThat(fetch(fetchRequest(TOPIC, 0).rackId("east")).preferredReadReplica())
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 3"})
    void restoresPreferredLeaderIfEnabled(boolean isEnabled, int leader) {
        startReplicated(
                "leader.imbalance.check.interval.seconds=5 auto.leader.rebalance.enable="
                        + isEnabled);
        restart(2);
        run(12_000);
        assertThat(partition(TOPIC).leader()).isEqualTo(leader);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "unclean.leader.election.enable=true",
                "topic:unclean.leader.election.enable=true"
            })
    void electsReplicaOutsideIsr(String settings) {
        startReplicated(settings);
        loseIsr();
        assertThat(partition(TOPIC).leader()).isEqualTo(3);
    }

    @Test
    void looksForUncleanElectionsAtInterval() {
        startReplicated("unclean.leader.election.interval.ms=60000");
        loseIsr();
        alter(ConfigResource.topic(TOPIC), "unclean.leader.election.enable", true);
        await(() -> partition(TOPIC).hasLeader());
        assertAbout(nowMs(), 60_000);
    }

    private void loseIsr() {
        kill(3);
        write(1, 1);
        kill(2);
        node(3).start();
        await(node(3)::isServing);
        run(1_000);
    }

    private void kill(int id) {
        node(id).machine.kill();
        await(() -> !requireNonNull(node(1).image().broker(id)).isActive());
        run(100);
    }

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 2"})
    void movesLeadershipBeforeShutdownIfEnabled(boolean isEnabled, int leader) {
        startReplicated("controlled.shutdown.enable=" + isEnabled);
        node(2).restart();
        await(() -> !node(2).machine.isRunning());
        assertThat(partition(TOPIC).leader()).isEqualTo(leader);
    }

    @Test
    void sendsHeartbeatsAndFencesAtConfiguredTimes() {
        startReplicated("broker.heartbeat.interval.ms=300 broker.session.timeout.ms=4000");
        run(3_000);
        assertThat(received(Apis.BROKER_HEARTBEAT, nowMs() - 3_000))
                .filteredOn(each -> each.request().brokerId() == 2)
                .hasSizeBetween(9, 11);
        node(2).machine.process().pause();
        assertAbout(msUntil(() -> partition(TOPIC).leader() == 3), 3_900);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "initial.broker.registration.timeout.ms=7000",
                "server.max.startup.time.ms=7000"
            })
    void failsStartupWithoutController(String settings) {
        ClusterSetup setup = setup(1, 2, settings);
        setup.spares = 1;
        launch(setup);
        node(1).machine.kill();
        node(2).expectFailures(_ -> true);
        node(2).start();
        assertAbout(msOf(() -> await(() -> !node(2).machine.isRunning())), 7_000);
    }
}
