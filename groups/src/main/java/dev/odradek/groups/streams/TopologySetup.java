package dev.odradek.groups.streams;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.streams.ConfiguredTopology.Problem;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.CopartitionGroup;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.Subtopology;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.TopicInfo;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Resolves a topology against the existing topics: computes the partition counts of its internal
/// topics, checks co-partitioning, and finds the missing internal topics.
///
/// ```
/// source topics -> repartition topics -> copartition groups -> changelog topics -> tasks
/// ```
///
/// Apache Kafka brokers may have created the internal topics, so every partition count must match
/// the count that Kafka computes. Source: Kafka 4.3.1 InternalTopicManager, RepartitionTopics,
/// CopartitionedTopicsEnforcer, ChangelogTopics.
final class TopologySetup {
    private static final int MAX_NAMES_LISTED = 3;
    private static final short DEFAULT_REPLICATION_FACTOR = -1;

    private final Topology topology;
    private final TopicsView topics;

    /// The partition counts of internal topics that have been determined so far.
    private final Map<String, Integer> partitionCounts = new HashMap<>();

    /// The repartition topics whose partition count the application set (`fixed`) and did not set
    /// (`flexible`).
    private final Set<String> fixed = new HashSet<>();

    private final Set<String> flexible = new HashSet<>();

    private TopologySetup(Topology topology, TopicsView topics) {
        this.topology = topology;
        this.topics = topics;
        for (Subtopology subtopology : topology.subtopologies().values()) {
            for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
                (topic.partitions() == 0 ? flexible : fixed).add(topic.name());
            }
        }
    }

    static ConfiguredTopology configure(Topology topology, TopicsView topics) {
        return new TopologySetup(topology, topics).configure();
    }

    private ConfiguredTopology configure() {
        Problem problem = checkSourceTopics();
        problem = problem == null ? countRepartitions() : problem;
        problem = problem == null ? copartition() : problem;
        if (problem != null) {
            return ConfiguredTopology.failed(problem);
        }
        countChangelogs();
        Map<String, CreatableTopic> missing = new HashMap<>();
        for (Subtopology subtopology : topology.subtopologies().values()) {
            internal(subtopology).forEach(topic -> missing.put(topic.name(), creatable(topic)));
        }
        for (String name : topology.requiredTopics()) {
            int found = existingPartitions(name);
            CreatableTopic expected = found == 0 ? null : missing.remove(name);
            if (expected != null && expected.numPartitions() != found) {
                return ConfiguredTopology.failed(
                        incorrectlyPartitioned(
                                "Existing topic "
                                        + name
                                        + " has different number of partitions: expected "
                                        + expected.numPartitions()
                                        + ", found "
                                        + found));
            }
        }
        var subtopologyTasks = new TreeMap<String, SubtopologyTasks>();
        topology.subtopologies()
                .forEach((id, each) ->
                        subtopologyTasks.put(
                                id,
                                new SubtopologyTasks(
                                        maxInputPartitions(each),
                                        !each.stateChangelogTopics().isEmpty())));
        return new ConfiguredTopology(
                subtopologyTasks,
                partitionCounts,
                missing,
                missing.isEmpty()
                        ? null
                        : new Problem(
                                StatusCode.MISSING_INTERNAL_TOPICS,
                                "Internal topics are missing: " + summarize(missing.keySet())));
    }

    // Steps, each of which returns null on success

    private @Nullable Problem checkSourceTopics() {
        var missing = new TreeSet<String>();
        for (Subtopology subtopology : topology.subtopologies().values()) {
            for (String name : subtopology.sourceTopics()) {
                if (existingPartitions(name) == 0) {
                    missing.add(name);
                }
            }
            if (Topology.sources(subtopology).isEmpty()) {
                return invalid(
                        "No source topics found for subtopology " + subtopology.subtopologyId());
            }
        }
        return missing.isEmpty()
                ? null
                : new Problem(
                        StatusCode.MISSING_SOURCE_TOPICS,
                        "Source topics " + summarize(missing) + " are missing.");
    }

    /// Determines the partition counts of the repartition topics. A topic gets the count that the
    /// application set. If none was set, it gets the largest partition count among the input topics
    /// of the subtopology that writes to it.
    private @Nullable Problem countRepartitions() {
        for (Subtopology subtopology : topology.subtopologies().values()) {
            for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
                if (topic.partitions() != 0) {
                    partitionCounts.put(topic.name(), topic.partitions());
                }
            }
        }
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = true;
            boolean hasNew = false;
            for (Subtopology subtopology : topology.subtopologies().values()) {
                for (String sink : subtopology.repartitionSinkTopics()) {
                    if (!partitionCounts.containsKey(sink)) {
                        int count = partitionsSoFar(subtopology);
                        if (count > 0) {
                            partitionCounts.put(sink, count);
                            hasNew = true;
                        } else {
                            isComplete = false;
                        }
                    }
                }
            }
            if (!isComplete && !hasNew) {
                return invalid(
                        "Failed to compute number of partitions for all repartition topics. There"
                                + " may be loops in the topology that cannot be resolved.");
            }
        }
        return partitionCounts.keySet().containsAll(flexible)
                ? null
                : invalid(
                        "Failed to compute number of partitions for all repartition topics, because"
                                + " a repartition source topic is never used as a sink topic.");
    }

    /// Returns the largest known partition count of a subtopology's input topics, or 0 if none is
    /// known.
    private int partitionsSoFar(Subtopology subtopology) {
        int most = 0;
        for (TopicInfo topic : subtopology.repartitionSourceTopics()) {
            most = Math.max(most, partitionCounts.getOrDefault(topic.name(), 0));
        }
        for (String name : subtopology.sourceTopics()) {
            most = Math.max(most, partitions(name));
        }
        return most;
    }

    private @Nullable Problem copartition() {
        Problem problem = null;
        for (Subtopology subtopology : topology.subtopologies().values()) {
            for (CopartitionGroup group : subtopology.copartitionGroups()) {
                Set<String> names = names(subtopology, group);
                if (names == null) {
                    return invalid(
                            "A copartition group of subtopology "
                                    + subtopology.subtopologyId()
                                    + " refers to a topic that the subtopology does not read.");
                }
                problem = problem == null ? copartition(names) : problem;
            }
        }
        return problem;
    }

    /// @return the topic names, or null if an index is out of range
    private static @Nullable Set<String> names(Subtopology subtopology, CopartitionGroup group) {
        List<String> sources = subtopology.sourceTopics();
        List<TopicInfo> repartitions = subtopology.repartitionSourceTopics();
        var names = new HashSet<String>();
        for (int index : group.sourceTopics()) {
            if (index < 0 || index >= sources.size()) {
                return null;
            }
            names.add(sources.get(index));
        }
        for (int index : group.repartitionSourceTopics()) {
            if (index < 0 || index >= repartitions.size()) {
                return null;
            }
            names.add(repartitions.get(index).name());
        }
        return names;
    }

    /// Enforces that co-partitioned topics have the same number of partitions.
    private @Nullable Problem copartition(Set<String> names) {
        if (names.isEmpty()) {
            return null;
        }
        var internal = new TreeMap<String, Integer>();
        var external = new TreeMap<String, Integer>();
        for (String name : names) {
            boolean isInternal = fixed.contains(name) || flexible.contains(name);
            (isInternal ? internal : external).put(name, partitions(name));
        }
        // If the copartition group has only repartition topics, the partition counts that the
        // application set decide. They must be equal across the whole topology, not only within
        // this group.
        var deciding = new HashMap<String, Integer>(external);
        if (external.isEmpty()) {
            fixed.forEach(name -> deciding.put(name, partitions(name)));
        }
        if (new HashSet<>(deciding.values()).size() > 1) {
            return incorrectlyPartitioned(
                    "Following topics do not have the same number of partitions: ["
                            + (external.isEmpty() ? internal : external)
                            + "]");
        }
        Collection<Integer> counts = deciding.isEmpty() ? internal.values() : deciding.values();
        int count = counts.stream().mapToInt(each -> each).max().orElse(0);
        for (Map.Entry<String, Integer> topic : internal.entrySet()) {
            if (fixed.contains(topic.getKey()) && topic.getValue() != count) {
                return incorrectlyPartitioned(
                        "Number of partitions ["
                                + topic.getValue()
                                + "] of repartition topic ["
                                + topic.getKey()
                                + "] doesn't match number of partitions ["
                                + count
                                + "] of the source topic.");
            }
            partitionCounts.put(topic.getKey(), count);
        }
        return null;
    }

    private void countChangelogs() {
        var counts = new HashMap<String, Integer>();
        for (Subtopology subtopology : topology.subtopologies().values()) {
            int most = maxInputPartitions(subtopology);
            subtopology.stateChangelogTopics().forEach(topic -> counts.put(topic.name(), most));
        }
        partitionCounts.putAll(counts);
    }

    // Topics

    /// Returns the topic's partition count, or 0 if the topic does not exist.
    private int existingPartitions(String name) {
        Uuid id = topics.idOf(name);
        return id.isZero() ? 0 : topics.partitionCount(id);
    }

    /// Returns the partition count of an existing topic, or the count determined for a missing one.
    private int partitions(String name) {
        int existingPartitions = existingPartitions(name);
        return existingPartitions > 0 ? existingPartitions : partitionCounts.getOrDefault(name, 0);
    }

    private int maxInputPartitions(Subtopology subtopology) {
        int most = 0;
        for (String name : Topology.sources(subtopology)) {
            most = Math.max(most, partitions(name));
        }
        return most;
    }

    private static List<TopicInfo> internal(Subtopology subtopology) {
        var internal = new ArrayList<>(subtopology.repartitionSourceTopics());
        internal.addAll(subtopology.stateChangelogTopics());
        return internal;
    }

    private CreatableTopic creatable(TopicInfo topic) {
        var configs = new HashMap<String, String>();
        topic.topicConfigs().forEach(config -> configs.put(config.key(), config.value()));
        var creatable =
                new CreatableTopic()
                        .name(topic.name())
                        .numPartitions(
                                topic.partitions() == 0
                                        ? partitionCounts.getOrDefault(topic.name(), 0)
                                        : topic.partitions())
                        .replicationFactor(
                                topic.replicationFactor() == 0
                                        ? DEFAULT_REPLICATION_FACTOR
                                        : topic.replicationFactor());
        configs.forEach((name, value) ->
                creatable.configs().add(new CreatableTopicConfig().name(name).value(value)));
        return creatable;
    }

    // Error details

    private static Problem invalid(String detail) {
        return new Problem(null, detail);
    }

    private static Problem incorrectlyPartitioned(String detail) {
        return new Problem(StatusCode.INCORRECTLY_PARTITIONED_TOPICS, detail);
    }

    private static String summarize(Collection<String> names) {
        int more = names.size() - MAX_NAMES_LISTED;
        return names.stream().limit(MAX_NAMES_LISTED).collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + " additional topics" : "");
    }
}
