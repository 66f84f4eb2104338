package dev.odradek.compat.traffic;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;

/// Makes topics and asks about them.
///
/// @param bootstrap the brokers' addresses
public record Topics(String bootstrap) {
    private static final int NODE = 1;
    private static final Duration WAIT = Duration.ofSeconds(60);

    /// What is asked of a cluster.
    private interface Question<T> {
        Future<T> ask(Admin admin);
    }

    /// Makes a topic, and waits until its partitions are led. A producer that is there before loses
    /// its order at once: the first batch that a leader takes of it need not be its first.
    public void create(String topic, int partitions, Map<String, String> configs) {
        var made = new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(configs);
        answer(admin -> admin.createTopics(List.of(made)).all());
        long deadline = System.nanoTime() + WAIT.toNanos();
        for (int partition = 0; partition < partitions; partition++) {
            while (!isLed(topic, partition)) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError(topic + " is not led within " + WAIT);
                }
            }
        }
    }

    /// Not yet, while the broker does not know of what the controller has made.
    private boolean isLed(String topic, int partition) {
        try {
            return end(topic, partition) >= 0;
        } catch (AssertionError e) {
            if (e.getCause() instanceof ExecutionException failed
                    && failed.getCause() instanceof RetriableException) {
                return false;
            }
            throw e;
        }
    }

    public void delete(String topic) {
        answer(admin -> admin.deleteTopics(List.of(topic)).all());
    }

    /// The names of all topics, the internal ones too.
    public Set<String> names() {
        var options = new ListTopicsOptions().listInternal(true);
        return answer(admin -> admin.listTopics(options).names());
    }

    /// Sets one setting of a topic.
    public void set(String topic, String name, String value) {
        set(new ConfigResource(ConfigResource.Type.TOPIC, topic), name, value);
    }

    /// Has a share group begin at the start of partitions that it does not know yet.
    public void readFromStart(String shareGroup) {
        var group = new ConfigResource(ConfigResource.Type.GROUP, shareGroup);
        set(group, "share.auto.offset.reset", "earliest");
    }

    private void set(ConfigResource resource, String name, String value) {
        var operation = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        answer(admin -> admin.incrementalAlterConfigs(Map.of(resource, List.of(operation))).all());
    }

    /// Waits until all replicas of the topic are in sync.
    public void awaitInSync(String topic, Duration within) {
        long deadline = System.nanoTime() + within.toNanos();
        while (true) {
            List<TopicPartitionInfo> partitions = partitions(topic);
            if (partitions.stream().allMatch(one -> one.isr().size() == one.replicas().size())) {
                return;
            }
            if (System.nanoTime() > deadline) {
                throw new AssertionError("not in sync within " + within + ": " + partitions);
            }
            Writers.pauseMs(100);
        }
    }

    /// Has the first replica of each partition of the topic lead it again.
    public void leadByPreference(String topic) {
        var partitions =
                partitions(topic).stream()
                        .map(one -> new TopicPartition(topic, one.partition()))
                        .collect(Collectors.toSet());
        // What is led so already is an error of its partition, and fine.
        answer(admin -> admin.electLeaders(ElectionType.PREFERRED, partitions).partitions());
    }

    /// The ids of the brokers that lead a partition of the topic.
    public Set<Integer> leaders(String topic) {
        return partitions(topic).stream().map(one -> one.leader().id()).collect(Collectors.toSet());
    }

    private List<TopicPartitionInfo> partitions(String topic) {
        var described = answer(admin -> admin.describeTopics(List.of(topic)).allTopicNames());
        return Objects.requireNonNull(described.get(topic), topic).partitions();
    }

    /// The id of the active controller.
    public int activeController() {
        return answer(admin -> admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    /// The ids of the controllers that vote.
    public Set<Integer> voters() {
        return answer(admin -> admin.describeMetadataQuorum().quorumInfo()).voters().stream()
                .map(QuorumInfo.ReplicaState::replicaId)
                .collect(Collectors.toSet());
    }

    /// Whether a node follows the metadata quorum without being a voter, and has all of its log.
    public boolean isObserver(int nodeId) {
        return answer(admin -> admin.describeMetadataQuorum().quorumInfo()).observers().stream()
                .anyMatch(observer ->
                        observer.replicaId() == nodeId
                                && observer.lastCaughtUpTimestamp().isPresent());
    }

    /// Bytes of all its logs on node 1.
    public long sizeBytes(String topic) {
        return answer(admin -> admin.describeLogDirs(List.of(NODE)).allDescriptions())
                .values()
                .stream()
                .flatMap(directories -> directories.values().stream())
                .map(LogDirDescription::replicaInfos)
                .flatMap(replicas -> replicas.entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(topic))
                .mapToLong(replica -> replica.getValue().size())
                .sum();
    }

    /// Where the log of a partition starts.
    public long start(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.earliest());
    }

    /// Where the log of a partition ends.
    public long end(String topic, int partition) {
        return offset(topic, partition, OffsetSpec.latest());
    }

    private long offset(String topic, int partition, OffsetSpec spec) {
        var asked = new TopicPartition(topic, partition);
        return answer(admin -> admin.listOffsets(Map.of(asked, spec)).partitionResult(asked))
                .offset();
    }

    private <T> T answer(Question<T> question) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            return question.ask(admin).get(WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }
}
