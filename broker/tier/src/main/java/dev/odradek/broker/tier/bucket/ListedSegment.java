package dev.odradek.broker.tier.bucket;

import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A segment of which a bucket has at least one object. Without a manifest, its copy or its
/// deletion has not finished.
public record ListedSegment(
        RemotePartitionId partition,
        long startOffset,
        Uuid id,
        boolean hasLog,
        boolean hasIndexes,
        boolean hasManifest) {
    private static final Pattern KEY =
            Pattern.compile(
                    "([\\w.-]+)-([\\w-]{22})/(0|[1-9]\\d{0,9})/(\\d{20})-([\\w-]{22})(\\.log|\\.indexes|\\.rsm-manifest|\\.odradek-start)");

    public boolean isComplete() {
        return hasLog && hasIndexes && hasManifest;
    }

    /// Returns the segment with only the given object, or null if the key is not in the layout.
    ///
    /// @param key without the prefix
    static @Nullable ListedSegment parse(String key) {
        Matcher parts = KEY.matcher(key);
        if (!parts.matches() || !TopicNames.isLegal(parts.group(1))) {
            return null;
        }
        try {
            return new ListedSegment(
                    new RemotePartitionId(
                            Uuid.parse(parts.group(2)),
                            new TopicPartition(parts.group(1), Integer.parseInt(parts.group(3)))),
                    Long.parseLong(parts.group(4)),
                    Uuid.parse(parts.group(5)),
                    parts.group(6).equals(SegmentKeys.LOG),
                    parts.group(6).equals(SegmentKeys.INDEXES),
                    parts.group(6).equals(SegmentKeys.MANIFEST));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    boolean is(RemotePartitionId otherPartition, long otherStartOffset, Uuid otherId) {
        return partition.equals(otherPartition)
                && startOffset == otherStartOffset
                && id.equals(otherId);
    }

    /// Returns this segment with the objects of `other` too.
    ListedSegment with(ListedSegment other) {
        return new ListedSegment(
                partition,
                startOffset,
                id,
                hasLog || other.hasLog,
                hasIndexes || other.hasIndexes,
                hasManifest || other.hasManifest);
    }
}
