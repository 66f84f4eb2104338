package dev.odradek.broker.simulation.node;

import dev.odradek.base.check.Invariant;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The segments whose objects are all in the simulated bucket, judged by their keys and manifests
/// alone. A segment stops counting as soon as a node requests the deletion of one of its objects.
public final class StoredSegments implements SimObjectStore.Listener {
    static final String MANIFEST = ".rsm-manifest";
    private static final int OBJECTS_PER_SEGMENT = 3;
    private static final int OFFSET_DIGITS = 20;
    private static final Pattern END_OFFSET = Pattern.compile("\"endOffset\"\\s*:\\s*(\\d+)");

    // By name, so the segments of a partition are ordered by start offset.
    private final TreeMap<String, Segment> segments = new TreeMap<>();
    private long deletions;

    private static final class Segment {
        final long startOffset;
        final Set<String> keys = new HashSet<>();
        // Zero until the manifest is stored.
        long nextOffset;
        boolean isDeleted;

        Segment(String name) {
            int at = name.lastIndexOf('/') + 1;
            this.startOffset = Long.parseLong(name.substring(at, at + OFFSET_DIGITS));
        }

        boolean isReadable() {
            return keys.size() == OBJECTS_PER_SEGMENT && !isDeleted;
        }
    }

    /// Returns the part that the keys of a segment's objects have in common.
    public static String nameOf(RemoteSegment segment) {
        return "%s%020d-%s"
                .formatted(prefixOf(segment.partition()), segment.startOffset(), segment.id());
    }

    /// Returns the name of the segment that an object belongs to.
    public static String nameOf(String key) {
        return key.substring(0, key.lastIndexOf('.'));
    }

    /// Whether the object has a log start offset, which readers of its segment do not need.
    public static boolean isLogStart(String key) {
        return key.endsWith(".odradek-start");
    }

    private static String prefixOf(RemotePartitionId partition) {
        return partition.topic() + "-" + partition.topicId() + "/" + partition.partition() + "/";
    }

    private Segment segmentOf(String key) {
        return segments.computeIfAbsent(nameOf(key), Segment::new);
    }

    private Collection<Segment> segmentsOf(RemotePartitionId partition) {
        String prefix = prefixOf(partition);
        return segments.subMap(prefix, prefix + Character.MAX_VALUE).values();
    }

    @Override
    public void onStored(String key, byte[] content) {
        if (isLogStart(key)) {
            return;
        }
        Segment segment = segmentOf(key);
        segment.keys.add(key);
        if (key.endsWith(MANIFEST)) {
            Matcher end = END_OFFSET.matcher(new String(content, StandardCharsets.UTF_8));
            Invariant.check(end.find(), "%s has no end offset", key);
            segment.nextOffset = Long.parseLong(end.group(1)) + 1;
        }
    }

    @Override
    public void onDeleting(String key) {
        Segment segment = segmentOf(key);
        if (!segment.isDeleted && !isLogStart(key)) {
            segment.isDeleted = true;
            deletions++;
        }
    }

    public boolean isDeleted(RemoteSegment copy) {
        return segments.get(nameOf(copy)) instanceof Segment segment && segment.isDeleted;
    }

    /// Returns the number of segments whose deletion has begun.
    public long deletions() {
        return deletions;
    }

    /// Returns the first offset from `offset` on that no readable segment has.
    public long firstMissing(RemotePartitionId partition, long offset) {
        long next = offset;
        for (Segment segment : segmentsOf(partition)) {
            if (segment.startOffset <= next && segment.isReadable()) {
                next = Math.max(next, segment.nextOffset);
            }
        }
        return next;
    }

    /// Returns the offset after the last one that was ever stored.
    public long end(RemotePartitionId partition) {
        return segmentsOf(partition).stream().mapToLong(each -> each.nextOffset).max().orElse(0);
    }

    /// Returns the number of segments of a partition that were ever stored completely.
    public long copies(RemotePartitionId partition) {
        return segmentsOf(partition).stream().filter(each -> each.nextOffset > 0).count();
    }
}
