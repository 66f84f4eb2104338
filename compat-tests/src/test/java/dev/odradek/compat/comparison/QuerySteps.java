package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Clusters.Both;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Compares the lookups of offsets and metadata.
final class QuerySteps {
    private static final int OFFSET_QUERIES = 8;
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long MAX_TIMESTAMP = -3;
    private static final long EARLIEST_LOCAL = -4;

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;

    QuerySteps(Clusters clusters, Comparison comparison, Dice dice) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
    }

    void query(List<Log> logs) {
        for (int i = 0; i < OFFSET_QUERIES; i++) {
            listOffsets(dice.pick(logs));
        }
        Log log = dice.pick(logs);
        Map<String, ?> epoch = Map.of("partition", log.partition(), "leaderEpoch", dice.below(2));
        comparison.compare(
                new Request(
                        "OffsetForLeaderEpoch",
                        clusters.anyVersion(dice, "OffsetForLeaderEpoch"),
                        Map.of("topics", log.inTopics(epoch))));

        List<String> topics = new ArrayList<>(logs.stream().map(Log::topic).distinct().toList());
        topics.addAll(List.of("__consumer_offsets", "__transaction_state"));
        if (!clusters.isFollowerUp()) {
            topics.addAll(new TreeSet<>(Clusters.ABANDONED.keySet()));
        }
        var named = topics.stream().map(name -> Map.of("name", name)).toList();
        Stream.of(0, clusters.anyVersion(dice, "Metadata"))
                .forEach(version ->
                        comparison.compare(
                                new Request("Metadata", version, Map.of("topics", named)),
                                // Kafka names a random broker.
                                Comparison.without("controllerId")));
        comparison.compare(
                clusters.latest(
                        "DescribeTopicPartitions",
                        Map.of(
                                "topics",
                                named,
                                "responsePartitionLimit",
                                dice.number(1, 3, Integer.MAX_VALUE))),
                comparison.exempts(Exemption.ELIGIBLE_REPLICAS, !clusters.isFollowerUp())
                        ? Comparison.without("eligibleLeaderReplicas", "lastKnownElr")
                        : Comparison.without());
    }

    private void listOffsets(Log log) {
        int version = clusters.anyVersion(dice, "ListOffsets");
        // Version 0 searches by the modification times of files.
        boolean usesClock = log.hasAppendTimes() || log.hasTransactions() || version == 0;
        long timestamp = dice.number(LATEST, EARLIEST, EARLIEST_LOCAL, 0, Long.MAX_VALUE);
        List<FetchedBatch> batches = log.batchesFrom(0);
        if (!usesClock && !batches.isEmpty() && !dice.oneIn(3)) {
            long stored = Math.max(1, dice.pick(batches).maxTimestamp());
            timestamp = dice.number(MAX_TIMESTAMP, stored - 1, stored, stored + 1);
        }
        Request query = log.listOffsets(clusters, timestamp).with("isolationLevel", dice.below(2));
        var request = new Request(query.api(), version, query.fields());
        if (!exemptsSearch(log, request, timestamp)
                && !comparison.exempts(
                        Exemption.LATEST_RECORD_DELETED,
                        timestamp == MAX_TIMESTAMP && findsDeletedRecord(log, request))) {
            comparison.compare(request, QuerySteps::maskClock);
        }
    }

    private boolean findsDeletedRecord(Log log, Request request) {
        Both<Boolean> found =
                clusters.both(side -> side.call(request).findPath("offset").asLong())
                        .map(offset -> offset >= 0 && offset < log.startOffset());
        return found.kafka() || found.odradek();
    }

    /// Kafka searches only one segment, and can therefore miss the records of later ones.
    private boolean exemptsSearch(Log log, Request request, long timestamp) {
        if (timestamp < 0 && timestamp != MAX_TIMESTAMP) {
            return false;
        }
        boolean isUntimed = new UntimedRecords(log).fillSegment();
        boolean hasDeletedRecords =
                log.startOffset() > 0 && timestamp >= 0 && timestamp < Long.MAX_VALUE;
        return (isUntimed || hasDeletedRecords)
                && comparison.exempts(
                        isUntimed
                                ? Exemption.SEARCHED_WITHOUT_TIMESTAMPS
                                : Exemption.SEARCHED_DELETED_RECORDS,
                        clusters.sides().kafka().call(request).findPath("timestamp").asLong() < 0);
    }

    /// Masks append times and the timestamps of markers. No record's timestamp is that recent.
    private static void maskClock(ObjectNode response) {
        for (JsonNode result : response.findParents("timestamp")) {
            long ageMs = System.currentTimeMillis() - result.path("timestamp").asLong();
            if (Math.abs(ageMs) < Duration.ofMinutes(10).toMillis()) {
                ((ObjectNode) result).put("timestamp", "now");
            }
        }
    }
}
