package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.compat.comparison.Clusters.Both;
import dev.odradek.compat.harness.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Compares whether the real follower pauses while it copies a backlog. It follows nothing else
/// meanwhile, so each follower fetch that expires in the middle of the backlog is a pause.
final class BacklogSteps {
    private static final String BYTES_OUT =
            "kafka.server:type=BrokerTopicMetrics,name=ReplicationBytesOutPerSec";

    /// The number of responses that the backlog takes, if its size allows.
    private static final int RESPONSES = 10;

    private static final int BACKLOG_BYTES_MAX = 12 << 20;

    /// A fetch can also expire in a queue while the machine stalls, but not again and again.
    private static final int PAUSES_MAX = 4;

    /// Pipelined fetches with a shorter wait can expire each time the follower rolls a segment. The
    /// leader's meters cannot tell that from a pause.
    private static final int ROLL_WAIT_MS_MIN = 250;

    private final Clusters clusters;
    private final Comparison comparison;
    private final Dice dice;
    private final Configs broker;
    private final String topic;

    BacklogSteps(
            Clusters clusters, Comparison comparison, Dice dice, Configs broker, String topic) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.dice = dice;
        this.broker = broker;
        this.topic = topic;
    }

    void copy() {
        long responseBytes =
                Math.min(
                        broker.number("replica.fetch.max.bytes"),
                        Math.min(
                                broker.number("replica.fetch.response.max.bytes"),
                                broker.number("fetch.max.bytes")));
        // With a small minimum, any batch ends a wait.
        long bytesMin = broker.number("replica.fetch.min.bytes");
        if (!clusters.isFollowerUp() || !dice.oneIn(bytesMin > 1_000 ? 2 : 12)) {
            return;
        }
        int batchBytes = Math.clamp(responseBytes / dice.number(1, 3, 4), 1_000, 400_000);
        long backlogBytes =
                Math.min(RESPONSES * Math.max(responseBytes, batchBytes), BACKLOG_BYTES_MAX);
        boolean rolls =
                dice.oneIn(2) && broker.number("replica.fetch.wait.max.ms") >= ROLL_WAIT_MS_MIN;
        fill(batchBytes, (int) (backlogBytes / batchBytes), rolls);

        Map<String, ?> target = Map.of("replicas", List.of(Side.LEADER, Side.FOLLOWER));
        Request reassign =
                clusters.latest(
                        "AlterPartitionReassignments", Map.of("topics", log().inTopics(target)));
        // The last response may have less than the minimum.
        Both<Boolean> pauses = clusters.both(side -> pauses(side, reassign, backlogBytes * 9 / 10));
        String subject =
                "The copy of %d bytes in batches of %d".formatted(backlogBytes, batchBytes);
        if (!comparison.exempts(
                Exemption.RESPONSE_CANNOT_GROW, pauses.kafka() && !pauses.odradek())) {
            comparison.compare(subject, pauses.map(each -> each ? "paused" : "did not pause"));
        }
    }

    private Log log() {
        return new Log(topic, 0, true, new Configs(Map.of()));
    }

    /// @param rolls whether every second batch begins a segment
    private void fill(int batchBytes, int batches, boolean rolls) {
        Map<String, String> settings = new HashMap<>(Clusters.PLAIN_TOPIC);
        settings.put("segment.ms", Long.toString(Duration.ofMinutes(90).toMillis()));
        clusters.require(Topics.create(clusters, topic, List.of(List.of(Side.LEADER)), settings));
        clusters.awaitMetadata();
        Request latest = log().listOffsets(clusters, -1);
        clusters.each(side -> side.await("the leader of " + topic, latest, Side::succeeded));
        long nowMs = System.currentTimeMillis();
        for (int left = batches; left > 0; left--) {
            long timestamp = rolls ? nowMs - Duration.ofHours(left).toMillis() : nowMs;
            clusters.require(WriteSteps.plainProduce(clusters, topic, timestamp, batchBytes));
        }
    }

    /// Starts the copy, and watches the leader's meters until it has sent so many bytes.
    private static boolean pauses(Side side, Request reassign, long untilBytes) {
        long startBytes = side.count(BYTES_OUT);
        JsonNode response = side.call(reassign);
        var progress = new Progress();
        Await.within(Side.TIMEOUT)
                .everyMs(10)
                .showing(() -> response)
                .until(
                        side + ": the copy of the backlog",
                        () -> {
                            long expired = side.count(Waits.FOLLOWER);
                            long sentBytes = side.count(BYTES_OUT) - startBytes;
                            progress.add(sentBytes, expired);
                            return sentBytes >= untilBytes || progress.pauses >= PAUSES_MAX;
                        });
        return progress.pauses >= PAUSES_MAX;
    }

    /// Counts the amounts of sent bytes at which another fetch had expired.
    private static final class Progress {
        private long sentBytes;
        private long expired;
        private int pauses;

        void add(long nowSentBytes, long nowExpired) {
            if (sentBytes == 0 || (nowSentBytes > sentBytes && nowExpired > expired)) {
                pauses += sentBytes == 0 ? 0 : 1;
                sentBytes = nowSentBytes;
                expired = nowExpired;
            }
        }
    }
}
