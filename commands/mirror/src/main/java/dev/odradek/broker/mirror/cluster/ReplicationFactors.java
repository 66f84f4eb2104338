package dev.odradek.broker.mirror.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.RemoteMetadata.Replicas;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import dev.odradek.wire.message.MetadataRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Finds the replication factors of topics. Metadata alone can overstate them, because a partition
/// lists both its old and its new replicas during a reassignment.
public final class ReplicationFactors {
    private ReplicationFactors() {}

    /// Returns a topic's factor as far as metadata shows it, or 0 if it lists no replicas.
    private static int estimate(RemoteMetadata view, String topic) {
        return settled(view, topic).orElseGet(() -> view.fewestReplicas(topic));
    }

    /// Returns the most replicas of a partition that is fully in sync, and so is not being
    /// reassigned.
    private static OptionalInt settled(RemoteMetadata view, String topic) {
        return view.replicas(topic).stream()
                .filter(each -> each.inSync() >= each.assigned())
                .mapToInt(Replicas::assigned)
                .max();
    }

    /// Returns the factors that the topics have after their reassignments. It falls back to
    /// [#estimate] if those cannot be listed, as before Kafka 2.4 or without Describe on the
    /// cluster.
    public static CompletableFuture<Map<String, Integer>> read(
            RemoteCluster cluster, Collection<String> topics) {
        RemoteMetadata view = cluster.view();
        var factors = new TreeMap<String, Integer>();
        topics.forEach(topic -> factors.put(topic, estimate(view, topic)));
        if (topics.stream().allMatch(topic -> isCertain(view, topic))) {
            return completedFuture(factors);
        }
        return listReassignments(cluster)
                .thenApply(response -> {
                    for (var topic : response.topics()) {
                        if (factors.containsKey(topic.name()) && !isCertain(view, topic.name())) {
                            topic.partitions().stream()
                                    .mapToInt(each ->
                                            each.replicas().size() - each.removingReplicas().size())
                                    .max()
                                    .ifPresent(factor -> factors.put(topic.name(), factor));
                        }
                    }
                    return factors;
                });
    }

    private static boolean isCertain(RemoteMetadata view, String topic) {
        return view.fewestReplicas(topic) <= 1 || settled(view, topic).isPresent();
    }

    /// Queries the broker that is named as the controller, because with ZooKeeper no other knows
    /// the reassignments.
    private static CompletableFuture<ListPartitionReassignmentsResponse> listReassignments(
            RemoteCluster cluster) {
        var none = new ListPartitionReassignmentsResponse();
        var all = RequestBuilder.of(new ListPartitionReassignmentsRequest().topics(null), true);
        return cluster.sendToAny(
                        Apis.METADATA,
                        _ -> new MetadataRequest().topics(List.of()).allowAutoTopicCreation(false))
                .thenCompose(metadata ->
                        RemoteMetadata.of(metadata).brokers().get(metadata.controllerId())
                                        instanceof PeerAddress controller
                                ? cluster.send(controller, Apis.LIST_PARTITION_REASSIGNMENTS, all)
                                : completedFuture(none))
                .exceptionallyCompose(failure ->
                        MirrorException.isRetriable(failure)
                                ? completedFuture(none)
                                : CompletableFuture.failedFuture(failure));
    }
}
