package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;

/// Creates and queries topics with a stock admin client.
///
/// @param bootstrap the brokers' addresses
public record Topics(String bootstrap) {
    private static final int NODE = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// A call of the admin client.
    private interface AdminCall<T> {
        Future<T> invoke(Admin admin);
    }

    /// Creates a topic and waits until all its partitions have a leader. A producer that starts
    /// earlier can lose ordering, because the first batch that the leader accepts need not be the
    /// first one sent.
    public void create(String topic, int partitions, Map<String, String> configs) {
        var newTopic =
                new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(configs);
        execute(admin -> admin.createTopics(List.of(newTopic)).all());
        Await.within(TIMEOUT).until("the leaders of " + topic, () -> hasLeaders(topic, partitions));
    }

    /// Returns false while a broker has not yet learned of the new topic.
    private boolean hasLeaders(String topic, int partitions) {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            latest.put(new TopicPartition(topic, partition), OffsetSpec.latest());
        }
        try {
            return execute(admin -> admin.listOffsets(latest).all()).values().stream()
                    .allMatch(end -> end.offset() >= 0);
        } catch (AssertionError e) {
            if (e.getCause() instanceof ExecutionException failed
                    && failed.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    public void delete(String topic) {
        execute(admin -> admin.deleteTopics(List.of(topic)).all());
    }

    /// Returns the names of all topics, including internal ones.
    public Set<String> names() {
        var options = new ListTopicsOptions().listInternal(true);
        return execute(admin -> admin.listTopics(options).names());
    }

    /// Sets one topic config.
    public void set(String topic, String name, String value) {
        set(new ConfigResource(ConfigResource.Type.TOPIC, topic), name, value);
    }

    /// Configures a share group to start at the earliest offset of partitions that are new to it.
    public void readFromStart(String shareGroup) {
        var group = new ConfigResource(ConfigResource.Type.GROUP, shareGroup);
        set(group, "share.auto.offset.reset", "earliest");
    }

    private void set(ConfigResource resource, String name, String value) {
        execute(admin -> ConfigChanges.set(admin, resource, Map.of(name, value)));
    }

    /// Waits until all replicas of the topic are in sync.
    public void awaitInSync(String topic, Duration within) {
        awaitInSync(Set.of(topic), within);
    }

    /// Waits until all replicas of the topics are in sync.
    public void awaitInSync(Set<String> topics, Duration within) {
        Await.within(within)
                .until(
                        "all replicas are in sync",
                        () -> partitions(topics),
                        all ->
                                all.stream()
                                        .allMatch(
                                                one -> one.isr().size() == one.replicas().size()));
    }

    /// Waits as an operator does between two restarts: replicas that a reassignment adds may lag.
    public void awaitNoneUnderReplicated(Duration within) {
        Await.within(within)
                .until("no under-replicated partition", this::underReplicated, List::isEmpty);
    }

    private List<TopicPartition> underReplicated() {
        var moves = execute(admin -> admin.listPartitionReassignments().reassignments());
        Set<String> names = names();
        var found = new ArrayList<TopicPartition>();
        for (var topic : execute(admin -> admin.describeTopics(names).allTopicNames()).values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partition());
                var missing = new ArrayList<>(partition.replicas());
                missing.removeAll(partition.isr());
                if (moves.get(id) instanceof PartitionReassignment move) {
                    missing.removeIf(replica -> move.addingReplicas().contains(replica.id()));
                }
                if (!missing.isEmpty()) {
                    found.add(id);
                }
            }
        }
        return found;
    }

    /// Elects the preferred leader of each partition of the topic.
    public void electPreferredLeaders(String topic) {
        var partitions =
                partitions(topic).stream()
                        .map(one -> new TopicPartition(topic, one.partition()))
                        .collect(Collectors.toSet());
        // A partition that already has its preferred leader returns an error, which is ignored.
        execute(admin -> admin.electLeaders(ElectionType.PREFERRED, partitions).partitions());
    }

    /// Elects the preferred leader of every partition, including those of the coordinators.
    public void electPreferredLeaders() {
        execute(admin -> admin.electLeaders(ElectionType.PREFERRED, null).partitions());
    }

    /// Makes a broker the last replica of each partition of the topic, and elects the preferred
    /// leaders.
    public void moveLeadersFrom(String topic, int brokerId) {
        Map<TopicPartition, List<Integer>> reordered = new HashMap<>();
        for (TopicPartitionInfo partition : partitions(topic)) {
            List<Integer> replicas =
                    partition.replicas().stream()
                            .map(Node::id)
                            .sorted(Comparator.comparing(id -> id == brokerId))
                            .toList();
            reordered.put(new TopicPartition(topic, partition.partition()), replicas);
        }
        reassign(reordered);
        electPreferredLeaders(topic);
    }

    /// Starts reassignments, without waiting for them.
    public void reassign(Map<TopicPartition, List<Integer>> targets) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> requested = new HashMap<>();
        targets.forEach((partition, replicas) ->
                requested.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        execute(admin -> admin.alterPartitionReassignments(requested).all());
    }

    public boolean isReassigning() {
        return !execute(admin -> admin.listPartitionReassignments().reassignments()).isEmpty();
    }

    /// Returns the IDs of the brokers that lead a partition of the topic.
    public Set<Integer> leaders(String topic) {
        return partitions(topic).stream().map(one -> one.leader().id()).collect(Collectors.toSet());
    }

    private List<TopicPartitionInfo> partitions(String topic) {
        return partitions(Set.of(topic));
    }

    private List<TopicPartitionInfo> partitions(Set<String> topics) {
        return execute(admin -> admin.describeTopics(topics).allTopicNames()).values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /// Returns the ID of the active controller.
    public int activeController() {
        return execute(admin -> admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    /// Returns the IDs of the voters.
    public Set<Integer> voters() {
        return execute(admin -> admin.describeMetadataQuorum().quorumInfo()).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .collect(Collectors.toSet());
    }

    /// Whether a node is an observer of the metadata quorum and has caught up.
    public boolean isObserver(int nodeId) {
        return execute(admin -> admin.describeMetadataQuorum().quorumInfo()).observers().stream()
                .anyMatch(observer ->
                        observer.replicaId() == nodeId
                                && observer.lastCaughtUpTimestamp().isPresent());
    }

    /// Returns the total size of the topic's logs on node 1.
    public long sizeBytes(String topic) {
        return execute(admin -> admin.describeLogDirs(List.of(NODE)).allDescriptions())
                .values()
                .stream()
                .flatMap(directories -> directories.values().stream())
                .map(LogDirDescription::replicaInfos)
                .flatMap(replicas -> replicas.entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    /// Returns the earliest offset of a partition.
    public long start(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.earliest());
    }

    /// Returns the first offset of a partition on its leader's disk.
    public long localStart(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.earliestLocal());
    }

    /// Returns the last offset of a partition that is in remote storage, or -1.
    public long lastTiered(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.latestTiered());
    }

    /// Deletes the records of a partition below an offset.
    public void deleteRecords(String topic, int partition, long offset) {
        execute(admin ->
                admin.deleteRecords(
                                Map.of(
                                        new TopicPartition(topic, partition),
                                        RecordsToDelete.beforeOffset(offset)))
                        .all());
    }

    /// Returns the latest offset of a partition.
    public long end(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.latest());
    }

    private long offset(String topic, int partition, OffsetSpec spec) {
        var topicPartition = new TopicPartition(topic, partition);
        return execute(admin ->
                        admin.listOffsets(Map.of(topicPartition, spec))
                                .partitionResult(topicPartition))
                .offset();
    }

    private <T> T execute(AdminCall<T> call) {
        try (Admin admin = Clients.of(bootstrap).admin()) {
            return call.invoke(admin).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
