package dev.odradek.log.remote;

import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The remote segments of one partition that are not completely deleted. They may overlap, and may
/// hold records of a leader whose log was later truncated; see [CountedSegment].
///
/// Immutable. A change costs O(log n), and so does a query, for each segment that it examines.
public final class RemoteSegments {
    private static final Comparator<RemoteSegment> BY_START =
            Comparator.comparingLong(RemoteSegment::startOffset).thenComparing(RemoteSegment::id);

    public static final RemoteSegments EMPTY =
            new RemoteSegments(
                    TreePMap.empty(),
                    TreePSet.empty(BY_START),
                    TreePSet.empty(BY_START),
                    TreePMap.empty(),
                    0,
                    0,
                    false,
                    0);

    private final PMap<Uuid, RemoteSegment> byId;
    private final TreePSet<RemoteSegment> all;
    private final TreePSet<RemoteSegment> unfinished;
    private final TreePMap<End, RemoteSegment> finished;
    private final long sizeBytes;
    // No segment has a greater distance between its start and end offsets. This bounds searches.
    private final long maxSpan;
    private final boolean hasHistory;
    private final long deletedUntil;

    private record End(long offset, Uuid id) implements Comparable<End> {
        private static final Uuid LOWEST_ID = new Uuid(Long.MIN_VALUE, Long.MIN_VALUE);

        static End of(RemoteSegment segment) {
            return new End(segment.endOffset(), segment.id());
        }

        static End lowest(long offset) {
            return new End(offset, LOWEST_ID);
        }

        @Override
        public int compareTo(End other) {
            int byOffset = Long.compare(offset, other.offset);
            return byOffset != 0 ? byOffset : id.compareTo(other.id);
        }
    }

    private RemoteSegments(
            PMap<Uuid, RemoteSegment> byId,
            TreePSet<RemoteSegment> all,
            TreePSet<RemoteSegment> unfinished,
            TreePMap<End, RemoteSegment> finished,
            long sizeBytes,
            long maxSpan,
            boolean hasHistory,
            long deletedUntil) {
        this.byId = byId;
        this.all = all;
        this.unfinished = unfinished;
        this.finished = finished;
        this.sizeBytes = sizeBytes;
        this.maxSpan = maxSpan;
        this.hasHistory = hasHistory;
        this.deletedUntil = deletedUntil;
    }

    /// Returns the given segments, many times faster than [#with] would add them. The result [has a
    /// history][#hasHistory], because other segments may have preceded these.
    ///
    /// @param segments with distinct IDs, and none whose deletion has finished
    public static RemoteSegments of(Collection<RemoteSegment> segments) {
        var byId = new TreeMap<Uuid, RemoteSegment>();
        var all = new TreeSet<>(BY_START);
        var unfinished = new TreeSet<>(BY_START);
        var finished = new TreeMap<End, RemoteSegment>();
        long sizeBytes = 0;
        long maxSpan = 0;
        for (RemoteSegment segment : segments) {
            byId.put(segment.id(), segment);
            all.add(segment);
            if (segment.state() == SegmentState.COPY_FINISHED) {
                finished.put(End.of(segment), segment);
                sizeBytes += segment.sizeBytes();
            } else {
                unfinished.add(segment);
            }
            maxSpan = Math.max(maxSpan, segment.endOffset() - segment.startOffset());
        }
        return new RemoteSegments(
                TreePMap.fromSortedMap(byId),
                TreePSet.fromSortedSet(all),
                TreePSet.fromSortedSet(unfinished),
                TreePMap.fromSortedMap(finished),
                sizeBytes,
                maxSpan,
                true,
                0);
    }

    /// Returns these segments with a [#deletedUntil] of at least `offset`.
    public RemoteSegments withDeletedUntil(long offset) {
        return offset <= deletedUntil
                ? this
                : new RemoteSegments(
                        byId, all, unfinished, finished, sizeBytes, maxSpan, hasHistory, offset);
    }

    /// Adds or replaces a segment, or removes it if its deletion has finished.
    public RemoteSegments with(RemoteSegment segment) {
        RemoteSegment before = byId.get(segment.id());
        RemoteSegments others = before == null ? this : minus(before);
        if (before != null
                && before.state() == SegmentState.COPY_FINISHED
                && segment.state().compareTo(SegmentState.DELETE_STARTED) >= 0) {
            others = others.withDeletedUntil(segment.endOffset() + 1);
        }
        return segment.state() == SegmentState.DELETE_FINISHED ? others : others.plus(segment);
    }

    /// Removes a segment without counting its records as [deleted][#deletedUntil].
    public RemoteSegments without(Uuid id) {
        RemoteSegment listed = byId.get(id);
        return listed == null ? this : minus(listed);
    }

    private RemoteSegments plus(RemoteSegment segment) {
        boolean isFinished = segment.state() == SegmentState.COPY_FINISHED;
        return new RemoteSegments(
                byId.plus(segment.id(), segment),
                all.plus(segment),
                isFinished ? unfinished : unfinished.plus(segment),
                isFinished ? finished.plus(End.of(segment), segment) : finished,
                isFinished ? sizeBytes + segment.sizeBytes() : sizeBytes,
                Math.max(maxSpan, segment.endOffset() - segment.startOffset()),
                hasHistory || segment.state() != SegmentState.COPY_STARTED,
                deletedUntil);
    }

    private RemoteSegments minus(RemoteSegment segment) {
        boolean isFinished = segment.state() == SegmentState.COPY_FINISHED;
        return new RemoteSegments(
                byId.minus(segment.id()),
                all.minus(segment),
                isFinished ? unfinished : unfinished.minus(segment),
                isFinished ? finished.minus(End.of(segment)) : finished,
                isFinished ? sizeBytes - segment.sizeBytes() : sizeBytes,
                maxSpan,
                hasHistory,
                deletedUntil);
    }

    public @Nullable RemoteSegment get(Uuid id) {
        return byId.get(id);
    }

    /// Returns null for a segment that is not listed. It was deleted, or the catalog has lost it.
    public @Nullable SegmentState stateOf(RemoteSegment segment) {
        RemoteSegment listed = get(segment.id());
        return listed == null ? null : listed.state();
    }

    /// Returns the segments in every state, ordered by start offset.
    public Collection<RemoteSegment> all() {
        return all;
    }

    /// Returns the segments whose copy or deletion has started but not finished, ordered by start
    /// offset.
    public Collection<RemoteSegment> unfinished() {
        return unfinished;
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /// Whether a copy is known to have finished, or a deletion to have started. This distinguishes
    /// a partition whose segments were all deleted from one whose metadata is missing.
    public boolean hasHistory() {
        return hasHistory;
    }

    /// Returns the offset after the last finished copy whose deletion is known to have been
    /// recorded, or 0. A segment that is absent from there on is missing, not deleted.
    public long deletedUntil() {
        return deletedUntil;
    }

    /// Returns the number of finished copies.
    public int finishedCount() {
        return finished.size();
    }

    /// Returns the total size of the finished copies, including those that overlap or do not count.
    public long sizeBytes() {
        return sizeBytes;
    }

    /// Returns the finished copies that contain `offset` or end just before it, whether or not they
    /// count, ordered by end offset.
    public List<RemoteSegment> finishedAt(long offset) {
        long untilOffset = Math.min(offset, Long.MAX_VALUE - maxSpan - 1) + maxSpan + 1;
        return finished.subMap(End.lowest(offset - 1), End.lowest(untilOffset)).values().stream()
                .filter(segment -> segment.startOffset() <= offset)
                .toList();
    }

    /// Returns the counted segment that has `offset`, preferably a complete one. If the offset is
    /// in a gap, returns the first counted segment after it.
    ///
    /// @param epochs the epochs of the log
    /// @return null if no counted segment has this or a later offset
    public @Nullable CountedSegment containing(long offset, LeaderEpochs epochs) {
        CountedSegment best = null;
        for (var entry = finished.ceilingEntry(End.lowest(offset));
                entry != null;
                entry = finished.higherEntry(entry.getKey())) {
            RemoteSegment segment = entry.getValue();
            if (best != null
                    && segment.endOffset() - maxSpan > Math.max(offset, best.startOffset())) {
                break;
            }
            CountedSegment counted = CountedSegment.of(segment, epochs);
            if (counted == null || counted.lastOffset() < offset) {
                continue;
            }
            if (counted.isComplete() && counted.startOffset() <= offset) {
                return counted;
            }
            if (best == null || isBetter(counted, best, offset)) {
                best = counted;
            }
        }
        return best;
    }

    private static boolean isBetter(CountedSegment one, CountedSegment other, long offset) {
        long oneStart = Math.max(offset, one.startOffset());
        long otherStart = Math.max(offset, other.startOffset());
        return oneStart != otherStart
                ? oneStart < otherStart
                : one.isComplete() && !other.isComplete();
    }

    /// Returns the counted segments that a reader passes through from `offset` on, lazily. Each
    /// ends after the previous one, but may overlap it or leave a gap.
    public Iterable<CountedSegment> from(long offset, LeaderEpochs epochs) {
        return () ->
                Stream.iterate(
                                containing(offset, epochs),
                                Objects::nonNull,
                                previous -> containing(previous.lastOffset() + 1, epochs))
                        .iterator();
    }

    /// Returns the highest end offset of a complete counted segment that ends before `offset`, or
    /// -1 if there is none.
    public long lastOffsetBefore(long offset, LeaderEpochs epochs) {
        for (var entry = finished.lowerEntry(End.lowest(offset));
                entry != null;
                entry = finished.lowerEntry(entry.getKey())) {
            CountedSegment counted = CountedSegment.of(entry.getValue(), epochs);
            if (counted != null && counted.isComplete()) {
                return counted.lastOffset();
            }
        }
        return -1;
    }
}
