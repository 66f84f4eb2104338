package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The progress of a topic that is being restored from remote storage, as the value of the topic
/// config [#CONFIG]. The restore tool creates the topic with this config, and finally deletes it.
/// Kafka's controller rejects the config, so it can never create such a topic wrongly.
///
/// | stage | meaning |
/// | --- | --- |
/// | `recording` | The tool writes the metadata of the segments. The partitions are not served. |
/// | `recorded` | Each leader restarts its log after the remote segments, and then serves it. |
///
/// @param topicId the ID under which the segments are stored
/// @param leaderEpoch the first leader epoch of all partitions, above the epochs of the segments
/// @param nextProducerId no lower producer ID may be issued, because a new producer would be taken
///   for the one that the restored state knows by this ID
public record TopicRestore(boolean isRecorded, Uuid topicId, int leaderEpoch, long nextProducerId) {
    public static final String CONFIG = "odradek.restore";

    // These limits leave room for all future leader changes and producers.
    static final int LEADER_EPOCH_MAX = Integer.MAX_VALUE / 2;
    private static final long PRODUCER_ID_MAX = Long.MAX_VALUE / 2;

    private static final String RECORDING = "recording";
    private static final String RECORDED = "recorded";

    /// Returns the restore of a topic, or null if none is in progress.
    public static @Nullable TopicRestore of(ClusterImage image, String topic) {
        return parse(image.configs().value(ConfigResource.topic(topic), CONFIG));
    }

    /// Parses the result of [#toString]. Returns null if the text is null or invalid.
    public static @Nullable TopicRestore parse(@Nullable String text) {
        String[] fields = text == null ? new String[0] : text.split(":", -1);
        if (fields.length != 4 || !(fields[0].equals(RECORDING) || fields[0].equals(RECORDED))) {
            return null;
        }
        try {
            var restore =
                    new TopicRestore(
                            fields[0].equals(RECORDED),
                            Uuid.parse(fields[1]),
                            Integer.parseInt(fields[2]),
                            Long.parseLong(fields[3]));
            return restore.isValid() ? restore : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    private boolean isValid() {
        return !topicId.isZero()
                && !topicId.equals(Uuid.METADATA_TOPIC)
                && leaderEpoch >= 0
                && leaderEpoch <= LEADER_EPOCH_MAX
                && nextProducerId >= 0
                && nextProducerId <= PRODUCER_ID_MAX;
    }

    /// Returns this restore in its second stage.
    public TopicRestore recorded() {
        return new TopicRestore(true, topicId, leaderEpoch, nextProducerId);
    }

    /// Whether the config of an existing topic may change from `before` to `after`. If it were
    /// deleted early, leaders would start empty and expire the segments recorded so far.
    public static boolean mayChange(@Nullable String before, @Nullable String after) {
        TopicRestore current = parse(before);
        if (after == null) {
            return current == null || current.isRecorded();
        }
        return after.equals(before) || (current != null && current.recorded().equals(parse(after)));
    }

    @Override
    public String toString() {
        return (isRecorded ? RECORDED : RECORDING)
                + ":"
                + topicId
                + ":"
                + leaderEpoch
                + ":"
                + nextProducerId;
    }
}
