package dev.odradek.broker.console.usage;

import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The software and the problems of the nodes, from one set of their reports. It includes topics
/// that the caller must hide from its user.
///
/// Not modified after it is built.
public final class ClusterHealth {
    /// Has no reports, for responses that do without them.
    public static final ClusterHealth UNKNOWN = new ClusterHealth(Map.of(), Map.of(), _ -> false);

    /// The number of replicas that are named for each kind of problem.
    private static final int LISTED_MAX = 20;

    private final Map<Integer, NodeStatus> nodes;
    private final Map<Integer, String> missing;
    private final Map<TopicPartition, List<Found>> byPartition = new TreeMap<>();
    private final List<Found> ofNodes = new ArrayList<>();
    private final Set<Integer> withFailingStore = new TreeSet<>();
    private final Predicate<String> isTiered;

    private record Found(int node, NodeProblem problem) {
        JsonObject toJson() {
            TopicPartition id = problem.partition();
            return new JsonObject()
                    .with("kind", problem.kind().name())
                    .with("node", node)
                    .with("topic", id == null ? null : id.topic())
                    .with("partition", id == null ? null : (Integer) id.partition())
                    .with("offset", problem.firstOffset() < 0 ? null : (Long) problem.firstOffset())
                    .with("detail", problem.detail());
        }
    }

    /// @param missing the reason for each node that has not responded
    ClusterHealth(
            Map<Integer, NodeStatus> nodes,
            Map<Integer, String> missing,
            Predicate<String> isTiered) {
        this.nodes = nodes;
        this.missing = missing;
        this.isTiered = isTiered;
        nodes.forEach((id, status) -> {
            if (status.report() instanceof NodeReport report) {
                report.problems().forEach(problem -> add(new Found(id, problem)));
            }
        });
    }

    private void add(Found found) {
        if (found.problem().partition() instanceof TopicPartition id) {
            byPartition.computeIfAbsent(id, _ -> new ArrayList<>()).add(found);
        } else {
            ofNodes.add(found);
        }
        if (found.problem().kind() == Kind.REMOTE_STORAGE_FAILING) {
            withFailingStore.add(found.node());
        }
    }

    private List<Found> in(TopicPartition id) {
        return byPartition.getOrDefault(id, List.of());
    }

    /// Returns the names of the topics that a report mentions.
    public Set<String> topics() {
        return byPartition.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    public boolean hasProblem(TopicPartition id, List<Integer> replicas) {
        return byPartition.containsKey(id) || isStoreFailing(id.topic(), replicas);
    }

    /// Whether a topic is tiered, and remote storage fails on a broker with one of its replicas.
    public boolean isStoreFailing(TopicImage topic) {
        return !withFailingStore.isEmpty()
                && topic.partitions().values().stream()
                        .anyMatch(each -> isStoreFailing(topic.name(), each.replicas()));
    }

    private boolean isStoreFailing(String topic, List<Integer> replicas) {
        return !Collections.disjoint(withFailingStore, replicas) && isTiered.test(topic);
    }

    /// Whether a leader reports the transaction that begins at `offset` as hanging.
    public boolean isHanging(TopicPartition id, long offset) {
        var hanging = NodeProblem.of(Kind.TRANSACTION_HANGING, id, offset);
        return in(id).stream().anyMatch(each -> each.problem().equals(hanging));
    }

    /// Returns the worst state among some replicas of a partition.
    public Integrity integrity(TopicPartition id, List<Integer> replicas) {
        Integrity worst =
                isStoreFailing(id.topic(), replicas) ? Integrity.STORE_FAILING : Integrity.INTACT;
        for (int broker : replicas) {
            worst = worst.worse(ofUnlisted(broker));
        }
        for (Found each : in(id)) {
            if (replicas.contains(each.node())) {
                worst = worst.worse(Integrity.of(each.problem().kind()));
            }
        }
        return worst;
    }

    public Integrity integrity(TopicImage topic) {
        return topic.partitions().entrySet().stream()
                .map(each ->
                        integrity(
                                new TopicPartition(topic.name(), each.getKey()),
                                each.getValue().replicas()))
                .reduce(Integrity.INTACT, Integrity::worse);
    }

    /// Returns the state of the replicas that a node's report does not list.
    private Integrity ofUnlisted(int node) {
        NodeStatus status = nodes.get(node);
        if (status == null) {
            return Integrity.UNKNOWN;
        }
        if (status.report() instanceof NodeReport report) {
            return report.omitted() > 0 ? Integrity.UNKNOWN : Integrity.INTACT;
        }
        return Integrity.UNCHECKED;
    }

    /// Returns the problems of one partition.
    public List<JsonObject> problems(TopicPartition id) {
        return in(id).stream().map(Found::toJson).toList();
    }

    /// Returns an entry for each kind of problem, with the number of its partitions and its first
    /// occurrences.
    ///
    /// @param topics the topics that may be named
    /// @param seesAll whether to count other topics too, and to include the problems of whole nodes
    public List<JsonObject> problems(Set<String> topics, boolean seesAll) {
        Predicate<Found> isNamed =
                each ->
                        each.problem().partition() instanceof TopicPartition id
                                ? topics.contains(id.topic())
                                : seesAll;
        Map<Kind, List<Found>> byKind =
                Stream.concat(ofNodes.stream(), byPartition.values().stream().flatMap(List::stream))
                        .filter(each -> seesAll || isNamed.test(each))
                        .collect(
                                Collectors.groupingBy(
                                        each -> each.problem().kind(),
                                        TreeMap::new,
                                        Collectors.toList()));
        return byKind.values().stream().map(found -> summary(found, isNamed)).toList();
    }

    private static JsonObject summary(List<Found> found, Predicate<Found> isNamed) {
        Kind kind = found.getFirst().problem().kind();
        long partitions =
                found.stream()
                        .map(each -> each.problem().partition())
                        .filter(Objects::nonNull)
                        .distinct()
                        .count();
        return new JsonObject()
                .with("kind", kind.name())
                .with("critical", kind.severity() == NodeProblem.Severity.CRITICAL)
                .with("text", kind.describe(partitions))
                .with("total", found.size())
                .with("partitions", partitions)
                .with(
                        "items",
                        found.stream()
                                .filter(isNamed)
                                .limit(LISTED_MAX)
                                .map(Found::toJson)
                                .toList());
    }

    /// Lists the nodes whose problems are `unknown`, with the reasons, and the `unchecked` ones,
    /// whose software reports none.
    public JsonObject gaps() {
        var unknown = new TreeMap<>(missing);
        var unchecked = new ArrayList<Integer>();
        nodes.forEach((id, status) -> {
            NodeReport report = status.report();
            if (report == null) {
                unchecked.add(id);
            } else if (report.omitted() > 0) {
                unknown.put(id, "has more problems than are listed here");
            }
        });
        return new JsonObject()
                .with(
                        "unknown",
                        unknown.entrySet().stream()
                                .map(each ->
                                        new JsonObject()
                                                .with("node", each.getKey())
                                                .with("reason", each.getValue()))
                                .toList())
                .with("unchecked", unchecked);
    }

    /// Returns the IDs of the nodes that were queried or are down.
    public Set<Integer> nodeIds() {
        var ids = new TreeSet<>(nodes.keySet());
        ids.addAll(missing.keySet());
        return ids;
    }

    public boolean hasResponded(int node) {
        return nodes.containsKey(node);
    }

    public boolean isUnreachable(int node) {
        return PeerUsage.NO_RESPONSE.equals(missing.get(node));
    }

    /// Describes a node's metadata directory, or returns null if that is unknown or a log
    /// directory.
    public @Nullable JsonObject metadataDisk(int node) {
        return nodes.get(node) instanceof NodeStatus status
                        && status.report() instanceof NodeReport report
                        && report.metadataDisk() instanceof NodeReport.Space disk
                ? new JsonObject()
                        .with("path", disk.path())
                        .with("free", disk.usableBytes())
                        .with("total", disk.capacityBytes())
                : null;
    }

    /// Describes the software of a node, or returns null if it is unknown.
    public @Nullable JsonObject software(int node, ClusterImage image) {
        NodeStatus status = nodes.get(node);
        if (status == null) {
            return null;
        }
        if (image.broker(node) instanceof BrokerRegistration broker) {
            return status.describe(broker.supportedFeatures());
        }
        ControllerRegistration controller = image.controllers().get(node);
        return status.describe(controller == null ? Map.of() : controller.supportedFeatures());
    }
}
