package dev.odradek.broker.metrics.text;

import dev.odradek.groups.GroupProgress;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.OffsetsCopy;
import java.util.Map;
import java.util.TreeMap;

/// Writes when the group offsets of each mirror were last copied, if this broker coordinates the
/// group in which copiers record that.
final class MirrorText {
    private final ClusterImage image;
    private final TextWriter out;
    private final Map<String, OffsetsCopy> copies = new TreeMap<>();

    MirrorText(ClusterImage image, TextWriter out) {
        this.image = image;
        this.out = out;
    }

    void add(GroupProgress group) {
        if (!group.groupId().equals(MirrorNote.OFFSETS_COPY.groupId())) {
            return;
        }
        group.notes()
                .forEach((partition, note) -> {
                    if (TopicMirror.of(image, partition.topic()) != null
                            && OffsetsCopy.parse(note) instanceof OffsetsCopy copy) {
                        copies.put(partition.topic(), copy);
                    }
                });
    }

    void write() {
        var family =
                new MetricFamily(
                        out,
                        "odradek_mirror_offsets_copied_timestamp_seconds",
                        SeriesType.GAUGE,
                        "Time as of which the mirror has the group offsets of its source",
                        "topic");
        copies.forEach((topic, copy) -> family.add(copy.timeMs() / 1000, topic));
    }
}
