package dev.odradek.broker.plugin.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin.Replica;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.plugin.PluginClass;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.logging.Level;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaReplicaSelectorTest {
    private static final int LEADER = 1;

    /// Misbehaves as the client ID says.
    public static final class Faulty implements ReplicaSelector {
        @Override
        @SuppressWarnings({"NullAway", "NullableOptional"}) // Returning null is one of the faults.
        public Optional<ReplicaView> select(
                TopicPartition partition, ClientMetadata client, PartitionView view) {
            return switch (client.clientId()) {
                case "null" -> null;
                case "stranger" ->
                        Optional.of(new ReplicaView.DefaultReplicaView(new Node(9, "h", 1), 0, 0));
                default ->
                        throw new AssertionError(
                                partition
                                        + " for "
                                        + client.principal()
                                        + " on "
                                        + client.listenerName());
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"rack-1, 1", "rack-2, 2", "rack-3, 3", "rack-9, 1", "'', 1"})
    void selectorSeesRacksOfClientAndReplicas(String rack, int expected) {
        assertThat(select(RackAwareReplicaSelector.class, "app", rack)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "null, NullPointerException",
        "stranger, selected broker 9",
        "throws, t-0 for User:ANONYMOUS on CLIENTS"
    })
    void faultIsLoggedAndConsumerStaysOnLeader(String fault, String logged) {
        try (var log = new CapturedLog(Plugin.class.getName(), Level.SEVERE)) {
            assertThat(select(Faulty.class, fault, "rack-2")).isEqualTo(LEADER);
            assertThat(log.lines()).singleElement().asString().contains(logged);
        }
    }

    private static int select(Class<?> type, String clientId, String rack) {
        var selector =
                new KafkaReplicaSelector(
                        Plugin.create(
                                new PluginClass("replica.selector.class", type.getName()),
                                ReplicaSelector.class,
                                Map.of()));
        var loop = new SimTasks(new SimClock(), new Random(1)).queue("loop", 1);
        var connection =
                new ConnectionState(
                        "id",
                        "CLIENTS",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        loop);
        var context = new RequestContext((short) 12, 1, clientId, 0, connection);
        return selector.select(
                context, rack, "t", 0, replica(LEADER), List.of(replica(2), replica(3)));
    }

    private static Replica replica(int id) {
        return new Replica(id, new PeerAddress("broker-" + id, 9092), "rack-" + id, 10, 0);
    }
}
