package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Clusters.Both;
import dev.odradek.compat.harness.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// Compares which records the share fetches of one member acquire, and whether they wait.
final class ShareSteps {
    private static final String MEMBER = Uuid.ONE_UUID.toString();
    private static final int FETCHES = 5;
    private static final int ACCEPT = 1;
    private static final int RELEASE = 2;
    private static final int REJECT = 3;

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;
    private final String group;
    private Both<Integer> memberEpochs = new Both<>(0, 0);
    private int sessionEpoch;

    ShareSteps(Clusters clusters, Comparison comparison, Dice dice, String group) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
        this.group = group;
    }

    /// Joins early, because the assignment may take an interval.
    void join(String topic) {
        if (!clusters.isLegacy()) {
            Request join = heartbeat(0).with("subscribedTopicNames", List.of(topic));
            Both<ObjectNode> responses = clusters.both(side -> side.call(join));
            comparison.compare(
                    join,
                    responses.map(each ->
                            Comparison.text(
                                    each, Comparison.without("memberEpoch", "assignment"))));
            memberEpochs = responses.map(response -> response.path("memberEpoch").asInt());
        }
    }

    private Request heartbeat(int epoch) {
        return clusters.latest(
                "ShareGroupHeartbeat",
                Map.of("groupId", group, "memberId", MEMBER, "memberEpoch", epoch));
    }

    /// Reads one partition without transactions. With several, their order is up to the broker.
    void consume(List<Log> logs) {
        List<Log> readable =
                logs.stream()
                        .filter(log -> !log.isReplicated() && !log.hasTransactions())
                        .filter(log -> log.hasSameLayout() && log.startOffset() < log.endOffset())
                        .toList();
        if (readable.isEmpty() || memberEpochs.kafka() <= 0) {
            return;
        }
        Log log = dice.pick(readable);
        clusters.each(this::awaitAssignment);
        int version = clusters.anyVersion(dice, "ShareFetch");
        for (int i = 0; i < FETCHES; i++) {
            JsonNode response = fetch(log, version, i == 0);
            List<Map<String, ?>> acknowledgements = new ArrayList<>();
            for (JsonNode range : response.findPath("acquiredRecords")) {
                acknowledgements.add(
                        Map.of(
                                "firstOffset", range.path("firstOffset").asLong(),
                                "lastOffset", range.path("lastOffset").asLong(),
                                "acknowledgeTypes",
                                        List.of(dice.number(ACCEPT, RELEASE, RELEASE, REJECT))));
            }
            if (!dice.oneIn(4)) {
                comparison.compare(inSession("ShareAcknowledge", version, log, acknowledgements));
            }
        }
        sessionEpoch = -1;
        comparison.compare(inSession("ShareAcknowledge", version, log, List.of()));
    }

    private void awaitAssignment(Side side) {
        int[] epoch = {clusters.of(side, memberEpochs)};
        Await.within(Side.TIMEOUT)
                .until(
                        side + ": an assignment for " + group,
                        () -> {
                            JsonNode response = side.call(heartbeat(epoch[0]));
                            epoch[0] = response.path("memberEpoch").asInt();
                            return response;
                        },
                        response -> !response.findPath("topicPartitions").isEmpty());
    }

    /// @param isFirst whether the leader must load the state, which may take any time
    private JsonNode fetch(Log log, int version, boolean isFirst) {
        List<FetchedBatch> batches = log.batchesFrom(log.startOffset());
        long bytesMax =
                dice.number(dice.near(dice.pick(batches).sizeBytes()), 1 << 20, Integer.MAX_VALUE);
        long allBytes = batches.stream().mapToLong(FetchedBatch::sizeBytes).sum();
        long recordsMax = dice.number(1, 3, 500, Integer.MAX_VALUE);
        Request request =
                inSession("ShareFetch", version, log, List.of())
                        .with("maxBytes", bytesMax)
                        .with("minBytes", isFirst ? 1 : dice.number(1, bytesMax, allBytes / 2 + 1))
                        .with("maxWaitMs", isFirst ? Side.TIMEOUT.toMillis() / 2 : 30)
                        .with("maxRecords", recordsMax)
                        .with("batchSize", dice.number(1, 3, 500))
                        .with("shareAcquireMode", dice.below(2));
        Both<ObjectNode> responses =
                Waits.compare(
                        clusters,
                        comparison,
                        _ -> request,
                        Waits.SHARE_CONSUMER,
                        bytesMax > allBytes && recordsMax > log.endOffset(),
                        false);
        comparison.compare(
                request,
                responses.map(each -> Comparison.text(each, Comparison.without("records"))));
        return responses.kafka();
    }

    private Request inSession(String api, int version, Log log, List<?> acknowledgements) {
        Map<String, ?> partition =
                Map.of(
                        "partitionIndex",
                        log.partition(),
                        "acknowledgementBatches",
                        acknowledgements);
        return new Request(
                api,
                version,
                Map.of(
                        "groupId", group,
                        "memberId", MEMBER,
                        "shareSessionEpoch", sessionEpoch++,
                        "topics", log.inTopics(partition)));
    }
}
