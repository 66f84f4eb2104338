package dev.odradek.broker.mirror.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.codec.Uuid;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The state in which a stop has left a partition of the target, as a
/// [dev.odradek.wire.MirrorNote#STOP]. Nothing else reveals where the copied records end once the
/// log is writable, or whether an offset without a leader epoch was copied or set by the operator.
///
/// ```text
/// <end offset>:<checksums, separated by commas>:<source topic ID>:<source cluster ID>
/// ```
///
/// @param checksums one for each offset that a group had there, up to [#CHECKSUMS_MAX]
record StopPoint(long end, Set<String> checksums, String sourceTopicId, String sourceClusterId) {
    /// Keeps the note below the default `offset.metadata.max.bytes`.
    private static final int CHECKSUMS_MAX = 400;

    private static final Pattern NOTE = Pattern.compile("(\\d{1,18}):([^:]*):([^:]+):(.*)");

    static StopPoint of(TopicMirror mirror, long end) {
        return new StopPoint(
                end,
                new LinkedHashSet<>(),
                mirror.sourceTopicId().toString(),
                mirror.sourceClusterId());
    }

    /// Parses the result of [#toString]. Returns null if the text is invalid.
    static @Nullable StopPoint parse(String text) {
        Matcher fields = NOTE.matcher(text);
        if (!fields.matches()) {
            return null;
        }
        var checksums = new LinkedHashSet<>(List.of(fields.group(2).split(",", -1)));
        checksums.remove("");
        return new StopPoint(
                Long.parseLong(fields.group(1)), checksums, fields.group(3), fields.group(4));
    }

    /// Whether the copy was made from the topic of this name that `source` has now.
    boolean isOf(RemoteMetadata source, String name) {
        return sourceClusterId.equals(source.clusterId())
                && source.topics().get(name) instanceof RemoteMetadata.Topic topic
                && List.of(topic.id().toString(), Uuid.ZERO.toString()).contains(sourceTopicId);
    }

    void addOffset(String group, long offset) {
        if (checksums.size() < CHECKSUMS_MAX) {
            checksums.add(checksum(group, offset));
        }
    }

    boolean hasOffset(String group, long offset) {
        return checksums.contains(checksum(group, offset));
    }

    /// Returns the CRC-32C of `<offset>:<group>` in hexadecimal.
    private static String checksum(String group, long offset) {
        var crc = new CRC32C();
        crc.update((offset + ":" + group).getBytes(UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    @Override
    public String toString() {
        return "%s:%s:%s:%s"
                .formatted(end, String.join(",", checksums), sourceTopicId, sourceClusterId);
    }
}
