package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.dispatch.RequestContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.PartitionView;
import org.apache.kafka.common.replica.ReplicaSelector;
import org.apache.kafka.common.replica.ReplicaView;

/// Calls a custom ReplicaSelector. Source: KIP-392.
record KafkaReplicaSelector(Plugin<ReplicaSelector> plugin) implements ReplicaSelectorPlugin {
    @Override
    public int select(
            RequestContext consumer,
            String rack,
            String topic,
            int partition,
            Replica leader,
            List<Replica> followers) {
        var client =
                new ClientMetadata.DefaultClientMetadata(
                        rack,
                        consumer.clientId(),
                        consumer.clientAddress(),
                        KafkaPrincipals.of(
                                consumer.connection().customPrincipal(), consumer.principal()),
                        consumer.listener());
        ReplicaView leaderView = view(leader);
        Set<ReplicaView> replicas = new LinkedHashSet<>();
        replicas.add(leaderView);
        followers.forEach(follower -> replicas.add(view(follower)));
        var partitionView = new PartitionView.DefaultPartitionView(replicas, leaderView);
        try {
            int selected =
                    plugin.call(selector ->
                            selector.select(
                                            new TopicPartition(topic, partition),
                                            client,
                                            partitionView)
                                    .map(view -> view.endpoint().id())
                                    .orElse(leader.brokerId()));
            if (selected == leader.brokerId() || selected == Node.noNode().id()) {
                return leader.brokerId();
            }
            if (followers.stream().noneMatch(each -> each.brokerId() == selected)) {
                throw new IllegalStateException(
                        "it selected broker "
                                + selected
                                + ", which is not among the replicas offered for "
                                + topic
                                + "-"
                                + partition);
            }
            return selected;
        } catch (RuntimeException | Error e) {
            plugin.logFailure("select()", "the consumer reads from the leader", e);
            return leader.brokerId();
        }
    }

    private static ReplicaView view(Replica replica) {
        PeerAddress address = replica.address();
        Node node =
                address == null
                        ? Node.noNode()
                        : new Node(
                                replica.brokerId(), address.host(), address.port(), replica.rack());
        return new ReplicaView.DefaultReplicaView(
                node, replica.logEndOffset(), replica.sinceCaughtUpMs());
    }
}
