package dev.odradek.compat.traffic;

import static java.util.stream.Collectors.toMap;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.TimeoutException;

/// The admin calls with which an operator steers and watches the balancer, on one stock client.
public final class ClusterAdmin implements AutoCloseable {
    public static final ConfigResource ALL_BROKERS =
            new ConfigResource(ConfigResource.Type.BROKER, "");

    /// Longer than the pause between two plans of an idle balancer.
    public static final Duration QUIET = Duration.ofSeconds(7);

    private final Admin admin;

    /// The replicas of all partitions.
    ///
    /// @param isInSync whether every replica is in its ISR
    public record Placement(Map<TopicPartition, List<Integer>> replicas, boolean isInSync) {
        public long replicasOn(int brokerId) {
            return replicas.values().stream().filter(each -> each.contains(brokerId)).count();
        }
    }

    public ClusterAdmin(String bootstrap) {
        admin = Clients.of(bootstrap).admin();
    }

    /// Creates a topic whose partitions take turns over the given replica lists.
    public void create(String topic, int partitions, List<List<Integer>> replicas) {
        create(topic, partitions, replicas, Map.of());
    }

    public void create(
            String topic,
            int partitions,
            List<List<Integer>> replicas,
            Map<String, String> configs) {
        Map<Integer, List<Integer>> assignment = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            assignment.put(partition, replicas.get(partition % replicas.size()));
        }
        get(admin.createTopics(List.of(new NewTopic(topic, assignment).configs(configs))).all());
    }

    /// Turns the balancer on, however full the disk of this machine is.
    public void enableBalancer(String mode, long bytesPerSecond) {
        setBalancer("disk.percent", 100);
        setBalancer("bytes.per.second", bytesPerSecond);
        setBalancer("mode", mode);
    }

    /// Sets `odradek.balancer.<name>` for the cluster.
    public void setBalancer(String name, Object value) {
        set(ALL_BROKERS, Map.of("odradek.balancer." + name, value.toString()));
    }

    public void set(ConfigResource resource, Map<String, String> values) {
        get(ConfigChanges.set(admin, resource, values));
    }

    /// Whether the resource is described with all of these values.
    public boolean has(ConfigResource resource, Map<String, String> values) {
        Config config = get(admin.describeConfigs(List.of(resource)).all()).get(resource);
        return config != null
                && values.entrySet().stream()
                        .allMatch(each ->
                                config.get(each.getKey()) instanceof ConfigEntry entry
                                        && each.getValue().equals(entry.value()));
    }

    public void reassign(Map<TopicPartition, List<Integer>> targets) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> reassignments = new HashMap<>();
        targets.forEach((partition, replicas) ->
                reassignments.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        get(admin.alterPartitionReassignments(reassignments).all());
    }

    public Map<TopicPartition, PartitionReassignment> reassignments() {
        return get(admin.listPartitionReassignments().reassignments());
    }

    public Placement placement() {
        Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
        boolean isInSync = true;
        for (TopicDescription topic :
                get(admin.describeTopics(topics()).allTopicNames()).values()) {
            for (TopicPartitionInfo partition : topic.partitions()) {
                replicas.put(
                        new TopicPartition(topic.name(), partition.partition()),
                        partition.replicas().stream().map(Node::id).toList());
                isInSync &= partition.isr().size() == partition.replicas().size();
            }
        }
        return new Placement(replicas, isInSync);
    }

    /// Waits until the condition holds, all replicas are in sync, and no reassignment is running.
    public Placement awaitPlacement(String description, Predicate<Placement> condition) {
        return Await.until(
                description,
                this::placement,
                now -> now.isInSync() && condition.test(now) && reassignments().isEmpty());
    }

    /// Waits until the placement has not changed for the given time, and is in sync.
    public Placement awaitRest(Duration quiet) {
        var last =
                new Object() {
                    Placement placement = placement();
                    long changedNanos = System.nanoTime();
                };
        return awaitPlacement(
                "the replicas come to rest",
                now -> {
                    if (!now.equals(last.placement)) {
                        last.placement = now;
                        last.changedNanos = System.nanoTime();
                    }
                    return System.nanoTime() - last.changedNanos >= quiet.toNanos();
                });
    }

    /// Returns the size of each of the topic's replicas on a broker.
    public Map<TopicPartition, Long> sizes(int brokerId, String topic) {
        return get(admin.describeLogDirs(List.of(brokerId)).allDescriptions()).values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .collect(toMap(Map.Entry::getKey, replica -> replica.getValue().size()));
    }

    /// Returns the throttle settings that are stored for any topic, live broker or the cluster.
    public List<ConfigEntry> storedThrottles() {
        List<ConfigResource> resources = new ArrayList<>(List.of(ALL_BROKERS));
        topics().forEach(topic ->
                resources.add(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
        get(admin.describeCluster().nodes())
                .forEach(broker ->
                        resources.add(
                                new ConfigResource(ConfigResource.Type.BROKER, broker.idString())));
        return get(admin.describeConfigs(resources).all()).values().stream()
                .flatMap(config -> config.entries().stream())
                .filter(entry -> entry.source().name().startsWith("DYNAMIC_"))
                .filter(entry -> entry.name().matches(".*(throttled|io\\.max\\.bytes).*"))
                .toList();
    }

    public QuorumInfo quorum() {
        return get(admin.describeMetadataQuorum().quorumInfo());
    }

    public void removeVoter(QuorumInfo.ReplicaState voter) {
        changeVoter(
                voter,
                false,
                () -> admin.removeRaftVoter(voter.replicaId(), voter.replicaDirectoryId()).all());
    }

    public void addVoter(QuorumInfo.ReplicaState voter, int port) {
        var endpoints = Set.of(new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", port));
        changeVoter(
                voter,
                true,
                () ->
                        admin.addRaftVoter(voter.replicaId(), voter.replicaDirectoryId(), endpoints)
                                .all());
    }

    /// A controller returns REQUEST_TIMED_OUT while an earlier change is uncommitted or the node
    /// has not caught up, and expects the request again (KIP-853). A Kafka broker also passes on
    /// the error of a controller that has just resigned.
    private void changeVoter(
            QuorumInfo.ReplicaState voter, boolean isVoter, Supplier<KafkaFuture<Void>> request) {
        Await.until(
                "node " + voter.replicaId() + (isVoter ? " is a voter" : " is no voter"),
                () -> {
                    if (quorum().voters().stream()
                                    .anyMatch(each -> each.replicaId() == voter.replicaId())
                            == isVoter) {
                        return true;
                    }
                    try {
                        request.get().get();
                        return true;
                    } catch (ExecutionException e) {
                        if (e.getCause() instanceof TimeoutException
                                || e.getCause() instanceof NotLeaderOrFollowerException) {
                            return false;
                        }
                        throw e;
                    }
                });
    }

    private Collection<String> topics() {
        return get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
    }

    /// The client's `default.api.timeout.ms` bounds the wait.
    private static <T> T get(KafkaFuture<T> result) {
        return result.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
