package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.link.Links;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Consumers and producers with `acks=all` see only records that the follower has acknowledged,
/// although Odradek's `FetchPipeline` sends it further ones.
@Tag("long")
class ReplicationAgreesWithKafkaIT {
    private static final Await.Wait WAIT = Await.within(Side.TIMEOUT);
    private static final String TOPIC = "replicated";
    private static final int VALUE_BYTES = 100;

    /// A pipeline deepens only for a distant follower, and with each response that has records.
    private static final Duration LINK_DELAY = Duration.ofMillis(10);

    private static final int WARM_UP_RECORDS = 20;

    private static final int STALLED_RECORDS = 3;

    /// No fetch expires, and the follower stays in the ISR, however slow the machine is.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "broker.session.timeout.ms", "600000",
                    "replica.fetch.wait.max.ms", "300000",
                    "replica.lag.time.max.ms", "600000",
                    "replica.socket.timeout.ms", "600000");

    @ParameterizedTest
    @EnumSource
    void clientsSeeOnlyReplicatedRecords(Node.Kind kind) throws Exception {
        try (var links = new Links();
                var cluster =
                        Cluster.create(
                                "replication/" + kind, Side.SHAPE, _ -> SETTINGS, links::proxyTo)) {
            links.join(cluster);
            cluster.of(Node.Kind.ODRADEK).format().of(kind).start();
            links.delay(LINK_DELAY);
            Member leader = cluster.member(Side.LEADER);
            Member follower = cluster.member(Side.FOLLOWER);
            try (var admin = new ClusterAdmin(cluster.bootstrap())) {
                admin.create(TOPIC, 1, List.of(List.of(Side.LEADER, Side.FOLLOWER)));
            }

            long committed = warmUp(leader);
            follower.pause();
            try (var stall = new Stall(leader, committed)) {
                for (int i = 0; i < STALLED_RECORDS; i++) {
                    stall.append();
                }
                stall.assertNothingIsVisible();
                follower.resume();
                stall.assertEverythingBecomesVisible();
            }

            committed = warmUp(leader);
            links.cut(follower, leader);
            try (var stall = new Stall(leader, committed)) {
                for (int i = 0; i < STALLED_RECORDS; i++) {
                    long end = stall.append();
                    if (kind == Node.Kind.ODRADEK) {
                        // Each record arrives, although the one before it is not acknowledged.
                        awaitLogEnd(follower, end);
                    }
                }
                stall.assertNothingIsVisible();
                links.heal();
                stall.assertEverythingBecomesVisible();
            }

            List<FetchedBatch> acknowledged = readAll(leader);
            assertThat(acknowledged).hasSize(2 * (WARM_UP_RECORDS + STALLED_RECORDS));
            new Topics(cluster.bootstrap()).moveLeadersFrom(TOPIC, Side.LEADER);
            WAIT.until(
                    "the same records on the new leader",
                    () -> readAll(follower),
                    acknowledged::equals);
        }
    }

    /// Returns the high watermark.
    private static long warmUp(Member leader) throws IOException {
        try (var client = new RawClient(leader.node())) {
            for (int i = 0; i < WARM_UP_RECORDS; i++) {
                client.awaitSuccess(Requests.produce(TOPIC, VALUE_BYTES));
            }
            return client.call(Requests.endOffset(TOPIC)).findPath("offset").asLong();
        }
    }

    private static void awaitLogEnd(Member broker, long offset) throws IOException {
        // This replica ID asks any replica for the end of its log.
        Request logEnd = Requests.endOffset(TOPIC).with("replicaId", -2);
        try (var client = new RawClient(broker.node())) {
            WAIT.until(
                    "offset %d on %s".formatted(offset, broker),
                    () -> client.call(logEnd).findPath("offset").asLong(),
                    end -> end == offset);
        }
    }

    private static List<FetchedBatch> readAll(Member broker) throws IOException {
        try (var client = new RawClient(broker.node())) {
            return read(client, 0);
        }
    }

    private static List<FetchedBatch> read(RawClient client, long offset) throws IOException {
        return FetchedBatch.of(client.call(Requests.fetch(TOPIC, offset, 0)).findPath("records"));
    }

    /// The clients of a leader that gets no acknowledgements. Each record has its own connection,
    /// because Kafka starts a connection's next request only after the response.
    private static final class Stall implements AutoCloseable {
        private final Member leader;
        private final long committed;
        private final Request produce = Requests.produce(TOPIC, VALUE_BYTES);
        private final Request fetch;
        private final RawClient consumer;
        private final List<RawClient> producers = new ArrayList<>();

        Stall(Member leader, long committed) throws IOException {
            this.leader = leader;
            this.committed = committed;
            this.fetch = Requests.fetch(TOPIC, committed, 1);
            this.consumer = new RawClient(leader.node());
            consumer.send(fetch);
        }

        /// Returns the end of the leader's log.
        long append() throws IOException {
            producers.add(new RawClient(leader.node()));
            producers.getLast().send(produce);
            long end = committed + producers.size();
            awaitLogEnd(leader, end);
            return end;
        }

        void assertNothingIsVisible() throws IOException {
            for (RawClient producer : producers) {
                producer.assertNoResponse();
            }
            consumer.assertNoResponse();
            try (var client = new RawClient(leader.node())) {
                assertThat(client.call(Requests.endOffset(TOPIC)).findPath("offset").asLong())
                        .isEqualTo(committed);
                assertThat(read(client, 0).getLast().lastOffset()).isEqualTo(committed - 1);
            }
        }

        void assertEverythingBecomesVisible() throws IOException {
            var offsets = new ArrayList<Long>();
            for (RawClient producer : producers) {
                offsets.add(producer.receive(produce).findPath("baseOffset").asLong());
            }
            assertThat(offsets)
                    .isEqualTo(
                            LongStream.range(committed, committed + producers.size())
                                    .boxed()
                                    .toList());
            assertThat(FetchedBatch.of(consumer.receive(fetch).findPath("records"))).isNotEmpty();
            assertThat(read(consumer, committed))
                    .extracting(FetchedBatch::lastOffset)
                    .isEqualTo(offsets);
        }

        @Override
        public void close() throws IOException {
            consumer.close();
            for (RawClient producer : producers) {
                producer.close();
            }
        }
    }
}
