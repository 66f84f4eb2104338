package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Freezes a follower with SIGSTOP, and prints how long a Java producer with default settings
/// waits. The leader removes the follower from the ISR, and adds it again after SIGCONT. The
/// controller and the followers run Odradek or Kafka.
@Tag("long")
class FrozenFollowerIT {
    private static final String TOPIC = "frozen";
    private static final int LEADER = 2;
    private static final int FROZEN = 4;

    @ParameterizedTest
    @EnumSource(names = {"ODRADEK", "KAFKA"})
    void writesContinueWithoutFrozenFollower(Kind others) throws Exception {
        int httpPort = Ports.free();
        try (var cluster =
                Cluster.create(
                        "frozen-follower",
                        Shape.apart(1, 3),
                        id -> settings(id, httpPort),
                        IntUnaryOperator.identity())) {
            cluster.of(others).member(LEADER).become(Kind.ODRADEK);
            cluster.format().start();
            Member leader = cluster.member(LEADER);
            String bootstrap = leader.node().bootstrap();
            try (var admin = new ClusterAdmin(bootstrap);
                    var producer = Clients.of(bootstrap).producer();
                    var probe = new PartitionProbe(leader, TOPIC)) {
                admin.create(
                        TOPIC,
                        1,
                        List.of(List.of(LEADER, 3, FROZEN)),
                        Map.of("min.insync.replicas", "2"));
                writeMs(producer);

                cluster.member(FROZEN).pause();
                long pauseMs = writeMs(producer);
                long nextMs = writeMs(producer);
                probe.awaitOutOfSync(FROZEN);
                assertThat(leader.node().process().output())
                        .contains("Follower " + FROZEN + " is slow");
                assertThat(EarlyFenceGauges.scrape(httpPort))
                        .contains(
                                "odradek_server_replication_slowfollowerpartitions{follower=\"4\"} 1");
                cluster.member(FROZEN).resume();

                new Topics(bootstrap).awaitInSync(TOPIC, Duration.ofMinutes(2));
                Await.until(
                        "the end of the hold is logged",
                        () -> leader.node().process().output().contains("is no longer held out"));
                new Figures("frozen follower beside " + others + ", ms", "")
                        .row("first write", pauseMs)
                        .row("next write", nextMs)
                        .print();
            }
        }
    }

    /// Neither a fence nor the lag time can end the wait, however slow the machine is.
    private static Map<String, String> settings(int nodeId, int leaderHttpPort) {
        return Map.of(
                "broker.session.timeout.ms",
                "600000",
                "replica.lag.time.max.ms",
                "600000",
                "odradek.http.port",
                Integer.toString(nodeId == LEADER ? leaderHttpPort : -1));
    }

    private static long writeMs(KafkaProducer<byte[], byte[]> producer) throws Exception {
        long from = System.nanoTime();
        producer.send(new ProducerRecord<>(TOPIC, new byte[100])).get();
        return Duration.ofNanos(System.nanoTime() - from).toMillis();
    }
}
