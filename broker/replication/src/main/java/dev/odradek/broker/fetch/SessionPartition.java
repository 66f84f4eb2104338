package dev.odradek.broker.fetch;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.broker.partition.TopicMeters;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.LogOffsets;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A session's state for one partition: the fetch position, the offsets last sent to the fetcher,
/// and whether the partition is known to be unchanged since then.
@OwnedBy("its session's monitor; the volatile fields may be read by any thread")
final class SessionPartition {
    private static final long NEVER_SENT = -1;

    private final FetchKey key;
    // The topic name, for keys that have only the topic ID; null until the partition has been
    // found.
    private volatile @Nullable String name;
    // The topic meters from the last successful lookup.
    private volatile @Nullable TopicMeters meters;
    // The number of the session's fetches already counted in the topic meters.
    private int counted;
    // Read by the in-flight fetch without holding the session's monitor.
    private volatile FetchPosition position;
    private volatile @Nullable Quiet quiet;
    private volatile boolean isListed;
    private volatile boolean isForgotten;
    private boolean isUnknown;
    private long turn;
    private long sentHighWatermark = NEVER_SENT;
    private long sentLogStartOffset = NEVER_SENT;
    private @Nullable Partition watched;
    private @Nullable ReadBound watchedBound;
    private @Nullable PartitionListener watcher;

    /// A partition state in which a read would return nothing new to the fetcher.
    private record Quiet(
            Partition source,
            Leadership leadership,
            PartitionLog log,
            LogOffsets offsets,
            ReadBound bound) {

        /// Whether the partition is still in this state.
        @SuppressWarnings("ReferenceEquality") // Every change creates a new object,
        // and equals() is expensive.
        boolean isCurrent() {
            return source.leadership() == leadership
                    && source.log() == log
                    && log.highWatermark() == offsets.highWatermark()
                    && log.logStartOffset() == offsets.logStartOffset()
                    && end(log, bound) == bound.offset(offsets);
        }
    }

    SessionPartition(FetchKey key, FetchPosition position) {
        this.key = key;
        this.position = position;
    }

    FetchKey key() {
        return key;
    }

    /// The topic name from the first successful lookup, or null if there was none.
    @Nullable String name() {
        return name;
    }

    /// Records a successful lookup of the partition.
    @SuppressWarnings("ReferenceEquality") // A recreated topic has new meters.
    void onFound(Partition partition) {
        if (name == null) {
            name = partition.topicPartition().topic();
        }
        if (meters != partition.meters()) {
            meters = partition.meters();
        }
    }

    /// Marks all of the session's fetches as counted.
    ///
    /// @param fetches the number of fetches in the session so far
    /// @return the number of fetches that had not been counted yet
    int takeUncountedFetches(int fetches) {
        int more = fetches - counted;
        counted = fetches;
        return more;
    }

    /// Adds fetches to the topic meters, with one update for adjacent partitions of the same topic.
    ///
    /// @param fetches returns the number of fetches to add for a partition
    @SuppressWarnings("ReferenceEquality") // Compares identity on purpose.
    static void count(
            Iterable<SessionPartition> partitions, ToIntFunction<SessionPartition> fetches) {
        TopicMeters topic = null;
        long events = 0;
        for (SessionPartition partition : partitions) {
            TopicMeters next = partition.meters;
            if (next == null) {
                continue;
            }
            if (topic != null && next != topic) {
                topic.markNow(Traffic.FETCH_REQUESTS, events);
                events = 0;
            }
            topic = next;
            events += fetches.applyAsInt(partition);
        }
        if (topic != null) {
            topic.markNow(Traffic.FETCH_REQUESTS, events);
        }
    }

    /// See [FetchContext#capacityBytes]. Usually visits one partition.
    static int capacityBytes(Iterable<SessionPartition> partitions, int bytesMax) {
        long sumBytes = 0;
        for (SessionPartition partition : partitions) {
            // Even a limit of 0 admits a first batch.
            sumBytes += Math.max(1, partition.position.bytesMax());
            if (sumBytes >= bytesMax) {
                return bytesMax;
            }
        }
        return (int) sumBytes;
    }

    /// Whether the partition is among the [ChangedPartitions] of its session.
    boolean isListed() {
        return isListed;
    }

    void setListed(boolean listed) {
        isListed = listed;
    }

    /// Partitions with a lower turn are served first.
    long turn() {
        return turn;
    }

    void setTurn(long next) {
        turn = next;
    }

    /// Whether the last read found the partition unknown, or hidden from the fetcher.
    boolean isUnknown() {
        return isUnknown;
    }

    void setUnknown(boolean unknown) {
        isUnknown = unknown;
    }

    boolean isForgotten() {
        return isForgotten;
    }

    /// Removes the partition from its session for good.
    void forget() {
        isForgotten = true;
        unwatch();
    }

    FetchPosition position() {
        return position;
    }

    void position(FetchPosition requested) {
        this.position = position.updatedBy(requested);
        this.quiet = null;
    }

    /// Whether an incremental response must include `data` because it has records, changes or an
    /// error.
    boolean mustInclude(PartitionData data, boolean hasRecords) {
        return hasRecords
                || data.errorCode() != 0
                || data.highWatermark() != sentHighWatermark
                || data.logStartOffset() != sentLogStartOffset
                || data.preferredReadReplica() >= 0
                || data.divergingEpoch().epoch() >= 0;
    }

    /// Records the offsets sent in a response. After an error or a diverging epoch, the next
    /// response includes the partition again, because the fetcher ignores the offsets of those.
    void markSent(PartitionData data) {
        if (SentRange.find(data) instanceof SentRange sent) {
            position = position.sentUntil(sent.nextOffset());
        }
        if (data.errorCode() != 0 || data.divergingEpoch().epoch() >= 0) {
            sentHighWatermark = NEVER_SENT;
            sentLogStartOffset = NEVER_SENT;
        } else {
            sentHighWatermark = data.highWatermark();
            sentLogStartOffset = data.logStartOffset();
        }
    }

    /// Whether a read up to `bound` would return nothing new to the fetcher. This costs a few
    /// memory reads, about a hundredth of a log read.
    boolean isQuiet(ReadBound bound) {
        Quiet state = quiet;
        return state != null && state.bound() == bound && state.isCurrent();
    }

    /// Called after an empty read. Marks the partition as quiet (see [#isQuiet]), unless it has
    /// changed since that read.
    void markQuietIfUnchanged(Partition source, ReadBound bound) {
        Leadership leadership = source.leadership();
        PartitionLog log = source.log();
        LogOffsets offsets = log.offsets();
        FetchPosition requested = position;
        var state = new Quiet(source, leadership, log, offsets, bound);
        boolean isUnchanged =
                requested.sendOffset() >= bound.offset(offsets)
                        && offsets.highWatermark() == sentHighWatermark
                        && offsets.logStartOffset() == sentLogStartOffset
                        && source.checkReplica(requested.currentLeaderEpoch(), true)
                                == ErrorCode.NONE;
        // Check again, because the values above were not read atomically.
        quiet = isUnchanged && state.isCurrent() ? state : null;
    }

    /// Forces the partition to be read again even if it is unchanged.
    void clearQuiet() {
        quiet = null;
    }

    private static long end(PartitionLog log, ReadBound bound) {
        return switch (bound) {
            case HIGH_WATERMARK -> log.highWatermark();
            case LAST_STABLE -> log.lastStableOffset();
            case LOG_END -> log.logEndOffset();
        };
    }

    /// Whether this exact partition instance is being watched for a reader up to `bound`.
    @SuppressWarnings("ReferenceEquality") // A recreated partition is a different instance.
    boolean isWatching(Partition source, ReadBound bound) {
        return watched == source && watchedBound == bound;
    }

    /// Notifies the listener of events on the partition until [#unwatch] is called.
    void watch(Partition source, PartitionListener listener, ReadBound bound) {
        unwatch();
        watched = source;
        watchedBound = bound;
        watcher = listener;
        source.watch(listener, bound);
    }

    void unwatch() {
        quiet = null;
        if (watched != null && watcher != null) {
            watched.unwatch(watcher);
            watched = null;
            watcher = null;
        }
    }
}
