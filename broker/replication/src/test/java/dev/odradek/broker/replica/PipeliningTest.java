package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.RemoteTier;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts what replication achieves per round trip, with and without pipelining, in virtual time.
class PipeliningTest {
    private static final int FETCH_BYTES = 20_000;
    private static final String LARGE = "x".repeat(FETCH_BYTES / 2 - 100);
    private static final Set<Integer> ALL = Set.of(1, 2, 3);

    /// Returns a cluster whose broker 1 leads partition 0.
    ///
    /// @param pipelining the brokers that have it enabled
    private static ReplicaCluster cluster(int roundTripMs, Set<Integer> pipelining)
            throws IOException {
        var cluster =
                new ReplicaCluster(
                        1,
                        _ -> RemoteTier.NONE,
                        id ->
                                new ReplicaNode.Fetching(
                                        FETCH_BYTES,
                                        pipelining.contains(id) ? 64_000_000 : 0,
                                        ReplicaNode.LAG_MS));
        cluster.delayMs = roundTripMs / 2;
        cluster.createWithOneRecord();
        return cluster;
    }

    private static void addBacklog(ReplicaCluster cluster, int partition, int fetches) {
        for (int i = 0; i < 2 * fetches; i++) {
            cluster.append(1, partition, LARGE);
        }
    }

    private static long steadyMedianMs(ReplicaCluster cluster) {
        SteadyWriter.write(cluster, 0, 1, 1_000);
        List<Long> latencies = SteadyWriter.write(cluster, 0, 1, 1_000);
        return latencies.get(latencies.size() / 2);
    }

    /// Returns the bytes that one follower gets per round trip of 60 ms, in fetch sizes.
    private static double fetchSizesPerRoundTrip(ReplicaCluster cluster) {
        addBacklog(cluster, 0, 250);
        cluster.tasks.runForMs(7 * 60);
        long before = cluster.traffic.sentBytes;
        cluster.tasks.runForMs(10 * 60);
        cluster.traffic.check();
        return (cluster.traffic.sentBytes - before) / 2.0 / 10 / FETCH_BYTES;
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 60})
    void commitsInOneRoundTrip(int roundTripMs) throws IOException {
        assertThat(steadyMedianMs(cluster(roundTripMs, ALL)))
                .isLessThanOrEqualTo(roundTripMs * 11L / 10);
        assertThat(steadyMedianMs(cluster(roundTripMs, Set.of())))
                .isGreaterThanOrEqualTo(roundTripMs * 14L / 10);
    }

    @Test
    void onePartitionMovesManyFetchSizesPerRoundTrip() throws IOException {
        assertThat(fetchSizesPerRoundTrip(cluster(60, ALL)))
                .isGreaterThan(0.9 * FetchWindow.DEPTH_MAX);
    }

    @Test
    void eitherSideTurnsPipeliningOff() throws IOException {
        assertThat(fetchSizesPerRoundTrip(cluster(60, Set.of(1)))).isBetween(0.9, 1.0);
        assertThat(fetchSizesPerRoundTrip(cluster(60, Set.of(2, 3)))).isBetween(0.9, 1.0);
    }

    @Test
    void nearbyLeaderGetsNoMoreRequests() throws IOException {
        ReplicaCluster with = cluster(0, ALL);
        ReplicaCluster without = cluster(0, Set.of());

        for (ReplicaCluster cluster : List.of(with, without)) {
            SteadyWriter.write(cluster, 0, 1, 1_000);
            cluster.tasks.runForMs(2_000);
        }

        assertThat(with.traffic.requests).isEqualTo(without.traffic.requests);
    }

    @Test
    void idleFollowerReturnsToOneRequestPerWait() throws IOException {
        ReplicaCluster cluster = cluster(60, ALL);
        SteadyWriter.write(cluster, 0, 1, 1_000);
        cluster.tasks.runForMs(1_000);
        long before = cluster.traffic.requests;

        cluster.tasks.runForMs(10 * 560);

        assertThat(cluster.traffic.requests - before).isEqualTo(2 * 10);
    }

    /// The link carries one fetch size in 10 ms, so all requests together would queue for 160 ms.
    @Test
    void backlogFillsASlowLinkWithoutQueuingInIt() throws IOException {
        ReplicaCluster cluster = cluster(10, ALL);
        cluster.bytesPerMs = FETCH_BYTES / 10 - 100;
        cluster.create(1, 1, 1, 2, 3);
        addBacklog(cluster, 1, 250);

        assertThat(steadyMedianMs(cluster)).isLessThan(60);
        assertThat(cluster.traffic.sentBytes / 2).isGreaterThan(cluster.bytesPerMs * 1_900);
    }

    /// A throttled follower pauses the partition, and would drop the records in flight.
    @Test
    void throttledReplicaWastesNoBandwidth() throws IOException {
        ReplicaCluster cluster = cluster(60, ALL);
        cluster.unreachable.addAll(Set.of(2, 3));
        cluster.create(1, 1, 1);
        addBacklog(cluster, 1, 100);
        cluster.throttle("follower.replication.throttled.replicas", "1:2,1:3");
        cluster.nodes.values().forEach(node -> node.followerBytesPerSecond = 7 * FETCH_BYTES);
        cluster.unreachable.clear();

        SteadyWriter.write(cluster, 0, 5, 5_000);

        long copiedBytes =
                Stream.of(2, 3)
                        .flatMap(id -> cluster.node(id).partitions.all().stream())
                        .mapToLong(each -> each.log().sizeBytes())
                        .sum();
        assertThat(cluster.logEndOffset(2, 1)).isBetween(40L, 100L);
        assertThat(cluster.traffic.sentBytes - copiedBytes).isLessThan(3L * FETCH_BYTES);
    }
}
