package dev.odradek.metadata;

import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.codec.Uuid;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The state of a read-only copy of another cluster's topic, as the value of the topic config
/// [#CONFIG]. The copier creates the topic with this config and a [#SIZE_LIMIT] of 0, and repeats
/// the config in every change. The stop deletes it and restores the limit in one request.
///
/// @param sourceTopicId zero if the source has no topic IDs
/// @param maxMessageBytes the size limit after the stop, or [#DEFAULT_SIZE_LIMIT]
/// @param producerShift the non-negative distance by which [#shift] moves producer IDs
/// @param firstEpoch the first leader epoch of every partition, far above those of the source
/// @param createdMs a time before the first record was copied, or [#NEVER]
/// @param caughtUpMs a time up to which all records of the source are copied, or [#NEVER]
/// @param haltReason empty unless the topic has halted
public record TopicMirror(
        Stage stage,
        String sourceClusterId,
        Uuid sourceTopicId,
        int maxMessageBytes,
        long producerShift,
        int firstEpoch,
        long createdMs,
        long caughtUpMs,
        String haltReason) {
    public static final String CONFIG = "odradek.mirror";

    /// The config that keeps a mirror read-only on brokers that do not know [#CONFIG].
    public static final String SIZE_LIMIT = "max.message.bytes";

    public static final int DEFAULT_SIZE_LIMIT = -1;
    public static final long NEVER = -1;

    /// The lowest result of [#shift].
    public static final long PRODUCER_ID_MIN = CopyWrite.PRODUCER_ID_MIN;

    /// The distance between the source's highest leader epoch and the first one of a new mirror.
    public static final int EPOCH_DISTANCE = 1 << 20;

    private static final int FIELDS = 9;

    /// The stages in their order. A mirror can skip a stage, but never returns to an earlier one.
    public enum Stage {
        /// Leaders accept only copy writes.
        COPYING,
        /// The copy cannot continue without a gap or a contradiction. Leaders accept nothing.
        HALTED,
        /// The mirror is being stopped. Leaders accept only transaction markers.
        CLOSING;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Returns the state of a new mirror.
    public static TopicMirror copying(
            String sourceClusterId,
            Uuid sourceTopicId,
            int maxMessageBytes,
            long producerShift,
            int firstEpoch) {
        return new TopicMirror(
                Stage.COPYING,
                sourceClusterId,
                sourceTopicId,
                maxMessageBytes,
                producerShift,
                firstEpoch,
                NEVER,
                NEVER,
                "");
    }

    /// Returns the state of a topic, or null if it is not a mirror.
    public static @Nullable TopicMirror of(ClusterImage image, String topic) {
        return parse(image.configs().value(ConfigResource.topic(topic), CONFIG));
    }

    /// Parses the result of [#toString]. Returns null if the text is null or invalid.
    public static @Nullable TopicMirror parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        String[] fields = text.split(":", FIELDS);
        if (fields.length != FIELDS) {
            return null;
        }
        try {
            var mirror =
                    new TopicMirror(
                            Stage.valueOf(fields[0].toUpperCase(Locale.ROOT)),
                            fields[1].replace("%3A", ":").replace("%25", "%"),
                            Uuid.parse(fields[2]),
                            Integer.parseInt(fields[3]),
                            Long.parseLong(fields[4]),
                            Integer.parseInt(fields[5]),
                            Long.parseLong(fields[6]),
                            Long.parseLong(fields[7]),
                            fields[8]);
            return mirror.isValid() ? mirror : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private boolean isValid() {
        return maxMessageBytes >= DEFAULT_SIZE_LIMIT
                && producerShift >= 0
                && firstEpoch >= 0
                && firstEpoch <= TopicRestore.LEADER_EPOCH_MAX
                && createdMs >= NEVER
                && caughtUpMs >= NEVER;
    }

    /// Returns the ID that a producer of the source has in the copy. A negative ID means no
    /// producer.
    public long shift(long producerId) {
        return producerId < 0
                ? producerId
                : PRODUCER_ID_MIN + Math.floorMod(producerId + producerShift, PRODUCER_ID_MIN);
    }

    public TopicMirror created(long timeMs) {
        return new TopicMirror(
                stage,
                sourceClusterId,
                sourceTopicId,
                maxMessageBytes,
                producerShift,
                firstEpoch,
                timeMs,
                caughtUpMs,
                haltReason);
    }

    public TopicMirror halted(String reason) {
        return with(Stage.HALTED, maxMessageBytes, caughtUpMs, reason);
    }

    public TopicMirror closing() {
        return with(Stage.CLOSING, maxMessageBytes, caughtUpMs, haltReason);
    }

    public TopicMirror caughtUp(long timeMs) {
        return with(stage, maxMessageBytes, timeMs, haltReason);
    }

    public TopicMirror withMaxMessageBytes(int bytes) {
        return with(stage, bytes, caughtUpMs, haltReason);
    }

    private TopicMirror with(Stage next, int bytes, long timeMs, String reason) {
        return new TopicMirror(
                next,
                sourceClusterId,
                sourceTopicId,
                bytes,
                producerShift,
                firstEpoch,
                createdMs,
                timeMs,
                reason);
    }

    /// Whether `next` describes the same copy, in this stage or a later one, and erases no halt.
    public boolean mayBecome(TopicMirror next) {
        return next.stage.compareTo(stage) >= 0
                && (haltReason.isEmpty() || !next.haltReason.isEmpty())
                && next.equals(
                        with(next.stage, next.maxMessageBytes, next.caughtUpMs, next.haltReason));
    }

    /// Returns the error message for a client that tries to change the topic.
    public String readOnlyMessage(String topic) {
        return "Topic %s is a read-only mirror of cluster %s (stage: %s). Run 'odradek-mirror.sh stop' to make it writable."
                .formatted(topic, sourceClusterId, stage);
    }

    @Override
    public String toString() {
        return "%s:%s:%s:%s:%s:%s:%s:%s:%s"
                .formatted(
                        stage,
                        sourceClusterId.replace("%", "%25").replace(":", "%3A"),
                        sourceTopicId,
                        maxMessageBytes,
                        producerShift,
                        firstEpoch,
                        createdMs,
                        caughtUpMs,
                        haltReason);
    }
}
