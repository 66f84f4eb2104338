package dev.odradek.compat.comparison;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Requests that create and delete topics.
final class Topics {
    private Topics() {}

    /// @param replicas the brokers of each partition, or empty for the broker's defaults
    static Request create(
            Clusters clusters,
            String name,
            List<List<Integer>> replicas,
            Map<String, String> settings) {
        var assignments =
                IntStream.range(0, replicas.size())
                        .mapToObj(i -> Map.of("partitionIndex", i, "brokerIds", replicas.get(i)))
                        .toList();
        var configs =
                settings.entrySet().stream()
                        .map(each -> Map.of("name", each.getKey(), "value", each.getValue()))
                        .toList();
        Map<String, ?> topic =
                Map.of(
                        "name", name,
                        "numPartitions", -1,
                        "replicationFactor", -1,
                        "assignments", assignments,
                        "configs", configs);
        return clusters.latest("CreateTopics", Map.of("topics", List.of(topic)));
    }

    static Request delete(Clusters clusters, List<String> names) {
        return clusters.latest(
                "DeleteTopics",
                Map.of(
                        "topics", names.stream().map(name -> Map.of("name", name)).toList(),
                        "topicNames", names,
                        "timeoutMs", Side.TIMEOUT.toMillis()));
    }
}
