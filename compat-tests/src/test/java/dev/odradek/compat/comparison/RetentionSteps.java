package dev.odradek.compat.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Compares what retention deletes. Until this last step, the topics of a seed keep all records.
final class RetentionSteps {
    static final List<String> SETTINGS = List.of("retention.bytes", "retention.ms");

    private final Clusters clusters;
    private final Comparison comparison;

    RetentionSteps(Clusters clusters, Comparison comparison) {
        this.clusters = clusters;
        this.comparison = comparison;
    }

    /// @param drawn the settings of each topic; for the others, it inherits those of the brokers
    void expire(List<Log> logs, Map<String, Map<String, String>> drawn) {
        drawn.forEach((topic, settings) -> {
            var inherited = SETTINGS.stream().filter(name -> !settings.containsKey(name)).toList();
            comparison.compare(Configs.set(clusters, Configs.TOPIC, topic, settings));
            comparison.compare(Configs.delete(clusters, Configs.TOPIC, topic, inherited));
        });
        clusters.awaitMetadata();
        awaitCheck();
        awaitCheck();
        for (Log log : logs.stream().filter(Log::hasSameLayout).toList()) {
            if (comparison.exempts(
                    Exemption.RETENTION_WITHOUT_CLEANER,
                    List.of("compact,delete", "delete,compact")
                            .contains(log.configs().text("cleanup.policy")))) {
                continue;
            }
            // Only the deletion of the segments before this offset is compared.
            long until = new UntimedRecords(log).firstMixedSegment();
            comparison.exempts(Exemption.EXPIRED_WITHOUT_TIMESTAMPS, until < log.endOffset());
            Request earliest = log.listOffsets(clusters, -2);
            comparison.compareEventually(
                    "The start of %s with %s".formatted(log, drawn.get(log.topic())),
                    side -> {
                        long start = side.call(earliest).findPath("offset").asLong();
                        return Long.toString(Math.min(start, until));
                    });
        }
    }

    /// Waits until retention has deleted an expired record of the marker topic. After two of these,
    /// it has checked every log.
    private void awaitCheck() {
        var marker = new Log(Clusters.MARKER, 0, false, new Configs(Map.of()));
        long expired = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        Request produce = WriteSteps.plainProduce(clusters, Clusters.MARKER, expired, 0);
        Request earliest = marker.listOffsets(clusters, -2);
        clusters.each(side -> {
            long offset = side.call(produce).findPath("baseOffset").asLong();
            side.await(
                    "retention",
                    earliest,
                    response -> response.findPath("offset").asLong() > offset);
        });
    }
}
