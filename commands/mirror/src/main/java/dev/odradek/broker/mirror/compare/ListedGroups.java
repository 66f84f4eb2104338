package dev.odradek.broker.mirror.compare;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Results;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The groups that the brokers of one cluster list. FindCoordinator is avoided, because it would
/// create the offsets topic in a cluster that has none.
final class ListedGroups {
    private static final int BATCHED_SINCE = 8;

    /// @param leaderEpoch -1 if the commit had none
    record Commit(long offset, String metadata, int leaderEpoch) {}

    private final RemoteCluster cluster;
    private final Map<String, PeerAddress> coordinators = new TreeMap<>();
    private final Set<String> shareGroups = new TreeSet<>();

    private ListedGroups(RemoteCluster cluster) {
        this.cluster = cluster;
    }

    /// Fails unless every coordinator responds, because a group that is not listed counts as one
    /// without offsets.
    static CompletableFuture<ListedGroups> read(RemoteCluster cluster) {
        var groups = new ListedGroups(cluster);
        return cluster.refresh().thenCompose(groups::listAll).thenApply(_ -> groups);
    }

    private CompletableFuture<?> listAll(RemoteMetadata view) {
        for (TopicPartition partition : view.partitions(List.of(InternalTopics.GROUP_OFFSETS))) {
            if (view.leaderAddress(partition) == null) {
                throw cannotList(partition + " has no leader");
            }
        }
        return Futures.all(view.brokers().values(), this::list);
    }

    private CompletableFuture<?> list(PeerAddress broker) {
        return cluster.send(broker, Apis.LIST_GROUPS, _ -> new ListGroupsRequest())
                .thenAccept(response -> {
                    if (response.errorCode() != 0) {
                        throw cannotList(
                                broker + " returned " + ErrorCode.of(response.errorCode()));
                    }
                    for (var group : response.groups()) {
                        if (group.protocolType().equals("share")) {
                            shareGroups.add(group.groupId());
                        } else {
                            coordinators.put(group.groupId(), broker);
                        }
                    }
                });
    }

    private MirrorException cannotList(String reason) {
        return new MirrorException("Cannot list the groups of the " + cluster + ": " + reason);
    }

    /// Returns the groups that can have committed offsets.
    Set<String> ids() {
        return coordinators.keySet();
    }

    Set<String> shareGroups() {
        return shareGroups;
    }

    /// Reads the offsets of those of `groups` that are listed, with one request for each, as
    /// brokers before Kafka 3.0 require.
    CompletableFuture<Results<String, Map<TopicPartition, Commit>>> offsets(List<String> groups) {
        var results = new Results<String, Map<TopicPartition, Commit>>();
        return RemoteCluster.scatter(
                groups.stream().filter(coordinators::containsKey).toList(),
                coordinators::get,
                results,
                (broker, ids) -> Futures.all(ids, id -> fetch(broker, id, results)));
    }

    private CompletableFuture<?> fetch(
            PeerAddress broker, String id, Results<String, Map<TopicPartition, Commit>> results) {
        return cluster.send(broker, Apis.OFFSET_FETCH, version -> request(version, id))
                .thenAccept(response -> {
                    var offsets = new GroupOffsets();
                    offsets.addAll(response);
                    results.add(id, offsets.error, null, offsets.commits);
                });
    }

    private static OffsetFetchRequest request(short version, String id) {
        return version < BATCHED_SINCE
                ? new OffsetFetchRequest().groupId(id).topics(null)
                : new OffsetFetchRequest()
                        .groups(List.of(new OffsetFetchRequestGroup().groupId(id).topics(null)));
    }

    @Override
    public String toString() {
        return cluster.toString();
    }

    /// The response for one group, in either layout.
    private static final class GroupOffsets {
        final Map<TopicPartition, Commit> commits = new TreeMap<>();
        short error;

        void addAll(OffsetFetchResponse response) {
            onError(response.errorCode());
            for (var topic : response.topics()) {
                for (var each : topic.partitions()) {
                    onError(each.errorCode());
                    add(
                            new TopicPartition(topic.name(), each.partitionIndex()),
                            each.committedOffset(),
                            each.metadata(),
                            each.committedLeaderEpoch());
                }
            }
            for (var group : response.groups()) {
                onError(group.errorCode());
                for (var topic : group.topics()) {
                    for (var each : topic.partitions()) {
                        onError(each.errorCode());
                        add(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                each.committedOffset(),
                                each.metadata(),
                                each.committedLeaderEpoch());
                    }
                }
            }
        }

        private void onError(short code) {
            error = error == 0 ? code : error;
        }

        private void add(
                TopicPartition partition, long offset, @Nullable String metadata, int epoch) {
            if (offset >= 0) {
                commits.put(partition, new Commit(offset, requireNonNullElse(metadata, ""), epoch));
            }
        }
    }
}
