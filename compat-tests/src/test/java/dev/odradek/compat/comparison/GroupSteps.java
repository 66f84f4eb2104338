package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Setting.Scope;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Compares the limits and intervals that the group coordinator applies. The `*AgreeWithKafkaTest`
/// classes of the coordinators compare what happens within a group.
final class GroupSteps {
    private static final int MEMBERS = 3;
    private static final int REBALANCE_TIMEOUT_MS = 60_000;
    private static final int FIRST_VERSION_THAT_REQUIRES_MEMBER_ID = 4;

    /// Assignments are computed in the background, so they and the epochs are not compared.
    private static final Consumer<ObjectNode> SETTINGS_ONLY =
            response ->
                    response.retain(
                            "errorCode",
                            "heartbeatIntervalMs",
                            "taskOffsetIntervalMs",
                            "acceptableRecoveryLag");

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;
    private final Configs broker;
    private final long seed;

    GroupSteps(Clusters clusters, Comparison comparison, Dice dice, Configs broker, long seed) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
        this.broker = broker;
        this.seed = seed;
    }

    /// Returns the seed's group of a type, such as `share`.
    String group(String type) {
        return type + "-" + seed;
    }

    /// Gives each group the drawn settings of its type.
    void configure() {
        if (clusters.isLegacy()) {
            return;
        }
        clusters.draw()
                .dynamic(dice, Scope.GROUP)
                .forEach((name, value) -> {
                    String group =
                            group(name.startsWith("errors.") ? "share" : name.split("\\.", -1)[0]);
                    comparison.compare(
                            Configs.set(clusters, Configs.GROUP, group, Map.of(name, value)));
                });
        var fromStart = Map.of("share.auto.offset.reset", "earliest");
        comparison.compare(Configs.set(clusters, Configs.GROUP, group("share"), fromStart));
    }

    void commitAndJoin(Log log) {
        commitOffset(log);
        joinClassicGroup();
        if (clusters.isLegacy()) {
            return;
        }
        var resources =
                Stream.of("consumer", "share", "streams")
                        .map(type ->
                                Map.of("resourceType", Configs.GROUP, "resourceName", group(type)))
                        .toList();
        comparison.compare(clusters.latest("DescribeConfigs", Map.of("resources", resources)));
        for (int member = 0; member < MEMBERS; member++) {
            var topics = List.of(log.topic());
            Request consumer =
                    heartbeat("ConsumerGroupHeartbeat", group("consumer"), member)
                            .with("subscribedTopicNames", topics)
                            .with("topicPartitions", List.of());
            comparison.compare(
                    dice.oneIn(2)
                            ? consumer
                            : consumer.with("serverAssignor", dice.pick(List.of("range", "other"))),
                    SETTINGS_ONLY);
            comparison.compare(
                    heartbeat("ShareGroupHeartbeat", group("idle"), member)
                            .with("subscribedTopicNames", List.of("absent")),
                    SETTINGS_ONLY);
            var subtopology = Map.of("subtopologyId", "0", "sourceTopics", topics);
            comparison.compare(
                    heartbeat("StreamsGroupHeartbeat", group("streams"), member)
                            .with("topology", Map.of("subtopologies", List.of(subtopology)))
                            .with("processId", "process-" + member)
                            .with("activeTasks", List.of())
                            .with("standbyTasks", List.of())
                            .with("warmupTasks", List.of()),
                    SETTINGS_ONLY);
        }
    }

    private Request heartbeat(String api, String group, int member) {
        return clusters.latest(
                api,
                Map.of(
                        "groupId", group,
                        "memberId", "member-" + member,
                        "rebalanceTimeoutMs", REBALANCE_TIMEOUT_MS));
    }

    private void commitOffset(Log log) {
        long limit = Math.min(broker.number("offset.metadata.max.bytes"), Short.MAX_VALUE - 1);
        Map<String, ?> offset =
                Map.of(
                        "partitionIndex", log.partition(),
                        "committedOffset", log.endOffset(),
                        "committedMetadata", "m".repeat(dice.oneIn(4) ? 0 : dice.near(limit)));
        comparison.compare(
                new Request(
                        "OffsetCommit",
                        clusters.anyVersion(dice, "OffsetCommit"),
                        Map.of("groupId", group("offsets"), "topics", log.inTopics(offset))));
        var topics =
                List.of(
                        Map.of(
                                "name", log.topic(),
                                "topicId", log.topic(),
                                "partitionIndexes", List.of(log.partition())));
        Map<String, ?> query = Map.of("groupId", group("offsets"), "topics", topics);
        comparison.compare(
                new Request("OffsetFetch", clusters.anyVersion(dice, "OffsetFetch"), query)
                        .with("groups", List.of(query)));
    }

    /// Probes the bounds of the session timeout, and the size of a group with one member.
    private void joinClassicGroup() {
        long maxMs = broker.number("group.max.session.timeout.ms");
        for (String bound : List.of("min", "max")) {
            long limit = broker.number("group." + bound + ".session.timeout.ms");
            join(group(bound), dice.near(limit), false);
        }
        if (maxMs >= REBALANCE_TIMEOUT_MS) {
            join(group("classic"), maxMs, true);
            join(group("classic"), maxMs, false);
        }
    }

    /// @param completes whether to use a version that joins without a second request
    private void join(String group, long sessionTimeoutMs, boolean completes) {
        int version =
                completes
                        ? dice.below(FIRST_VERSION_THAT_REQUIRES_MEMBER_ID)
                        : clusters.anyVersion(
                                dice, "JoinGroup", FIRST_VERSION_THAT_REQUIRES_MEMBER_ID, 99);
        comparison.compare(
                new Request(
                        "JoinGroup",
                        version,
                        Map.of(
                                "groupId", group,
                                "sessionTimeoutMs", sessionTimeoutMs,
                                "rebalanceTimeoutMs", REBALANCE_TIMEOUT_MS,
                                "protocolType", "test",
                                "protocols", List.of(Map.of("name", "any")))),
                Comparison.without("memberId", "leader"));
    }
}
