package dev.odradek.broker.tier.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// All [ReadStream]s of a broker, and the division of memory, threads and quota among them.
///
/// A stream whose reader has nothing to read joins a queue, and its download starts in arrival
/// order. Read-ahead runs only while that queue is empty. Unread records are evicted only after
/// their reader has stayed away while others were active, so streams that exceed the memory take
/// turns instead of evicting each other's downloads.
///
/// Thread-safe. Its monitor guards all streams, and is not held during a call to the store or a
/// scan.
final class ReadStreams {
    /// Clients choose the offsets, and with them the number of streams.
    private static final int STREAMS_MAX = 32 * 1024;

    private static final long REVIEW_MS = 1_000;

    /// A read evicts nothing itself, because its fetch may be about to read the streams that look
    /// stale. The eviction follows after this time.
    private static final long EVICTION_DELAY_MS = 20;

    /// A stream is evicted for another that was read this much later.
    static final long STALE_MS = 2_000;

    /// The time without a read after which a stream has no share of the memory and no place in the
    /// queue.
    private static final long ACTIVE_MS = 5_000;

    /// The time without a read after which a stream is closed.
    static final long IDLE_MS = 30_000;

    private final TaskQueue timers;
    private final Clock clock;
    private final FetchQuota quota;
    private final PagePool pages;
    private final StreamTasks tasks;

    @GuardedBy("this")
    private final Map<RemotePartitionId, List<ReadStream>> byPartition = new HashMap<>();

    /// In the order of their last read.
    @GuardedBy("this")
    private final LinkedHashSet<ReadStream> streams = new LinkedHashSet<>();

    /// The streams that wait to start a step, each with the memory that it holds meanwhile.
    @GuardedBy("this")
    private final LinkedHashMap<ReadStream, Long> queue = new LinkedHashMap<>();

    @GuardedBy("this")
    private long queuedBytes;

    @GuardedBy("this")
    private int activeCount;

    @GuardedBy("this")
    private boolean isReviewScheduled;

    @GuardedBy("this")
    private boolean closed;

    /// The result of a read.
    sealed interface Lookup {}

    /// @param upcoming the segment after that of the batches, if it has transactions in memory
    record Hit(ReadStream stream, BatchWindow.Batches batches, @Nullable CountedSegment upcoming)
            implements Lookup {}

    record Miss(RemoteWait arrival, ErrorCode error) implements Lookup {}

    /// No segment is known to have `offset`, the next one that the reader needs.
    record NoSegment(long offset) implements Lookup {}

    /// A read without a result, which no download would change.
    enum Nothing implements Lookup {
        /// The response has no room.
        NO_ROOM,
        /// The next batch is in the local log.
        LOCAL
    }

    ReadStreams(ReadContext context, FetchQuota quota, long memoryBytes) {
        this.timers = context.timers();
        this.clock = context.clock();
        this.quota = quota;
        this.pages = new PagePool(memoryBytes, () -> timers.tryExecute(this::dispatch));
        this.tasks = new StreamTasks(context, pages, this, this::afterStep);
    }

    PagePool pages() {
        return pages;
    }

    /// Returns the number of streams that wait for memory, a thread or the quota.
    synchronized int queued() {
        return queue.size();
    }

    /// Returns the batches from `offset` on that end below `untilOffset`, or requests them.
    synchronized Lookup read(
            RemoteLog log, long offset, long untilOffset, int bytesMax, boolean atLeastOneBatch) {
        long nowMs = clock.monotonicMs();
        ReadStream stream = find(log, offset);
        if (stream == null) {
            if (bytesMax <= 0 && !atLeastOneBatch) {
                return Nothing.NO_ROOM;
            }
            if (closed || streams.size() >= STREAMS_MAX) {
                return new Miss(new RemoteWait(), ErrorCode.NONE);
            }
            stream = open(log, offset);
        }
        streams.addLast(stream);
        stream.onRead(log, offset, bytesMax, nowMs);
        BatchWindow window = stream.window();
        BatchRun run = window.runAt(offset);
        Lookup result;
        if (run == null) {
            result = miss(stream);
        } else if (run.lastOffset(run.find(offset)) >= log.localStartOffset()) {
            result = Nothing.LOCAL;
        } else {
            BatchRun upcoming = window.runAt(run.segment().lastOffset() + 1);
            result =
                    new Hit(
                            stream,
                            window.select(run, offset, untilOffset, bytesMax, atLeastOneBatch),
                            upcoming != null && upcoming.hasTransactions()
                                    ? upcoming.segment()
                                    : null);
        }
        window.trimBehind(queue.isEmpty() ? plan(stream).behindBytes() : 0);
        if (stream.needsStep(nowMs)) {
            enqueue(stream, false);
        }
        readAhead(stream, nowMs, false);
        return result;
    }

    @GuardedBy("this")
    private Lookup miss(ReadStream stream) {
        long offset = stream.window().nextOffset();
        if (offset >= stream.log().localStartOffset()) {
            stream.onEndReached();
            return Nothing.LOCAL;
        }
        if (!stream.isBusy() && stream.log().containing(offset) == null) {
            return new NoSegment(offset);
        }
        quota.recordThrottleTime();
        return new Miss(stream.arrival(), stream.error());
    }

    /// Lets other streams take the memory of one whose reader continues in the local log.
    synchronized void onEndReached(ReadStream stream) {
        stream.onEndReached();
        dispatch(false);
    }

    /// Returns the stream that has the batch at `offset`, or else one that will get it next.
    @GuardedBy("this")
    private @Nullable ReadStream find(RemoteLog log, long offset) {
        ReadStream found = null;
        for (ReadStream each : byPartition.getOrDefault(log.partition(), List.of())) {
            if (each.window().covers(offset)
                    && (found == null
                            || each.window().nextOffset() > found.window().nextOffset())) {
                found = each;
            }
        }
        if (found != null && !found.isValid(log, offset)) {
            close(found);
            return find(log, offset);
        }
        return found;
    }

    @GuardedBy("this")
    private ReadStream open(RemoteLog log, long offset) {
        var stream = new ReadStream(log, offset);
        byPartition.computeIfAbsent(log.partition(), _ -> new ArrayList<>()).add(stream);
        activeCount++;
        scheduleReview();
        return stream;
    }

    @GuardedBy("this")
    private void close(ReadStream stream) {
        dequeue(stream);
        streams.remove(stream);
        byPartition.computeIfPresent(
                stream.log().partition(),
                (_, others) -> others.remove(stream) && others.isEmpty() ? null : others);
        stream.close();
    }

    // --- Starting steps --------------------------------------------------------------------------

    /// @param isContinuation whether the stream has had its turn, but needs another step before its
    ///   reader gets anything
    @GuardedBy("this")
    private void enqueue(ReadStream stream, boolean isContinuation) {
        if (queue.containsKey(stream)) {
            return;
        }
        // Queued streams free nothing, so together they must leave room for the first of them.
        if (queuedBytes + stream.remainderFootprint() > pages.limitBytes() / 4) {
            stream.dropRemainder();
        }
        queuedBytes += stream.remainderFootprint();
        if (isContinuation) {
            queue.putFirst(stream, stream.remainderFootprint());
        } else {
            queue.putLast(stream, stream.remainderFootprint());
        }
        if (queue.size() == 1 && !dispatch(false)) {
            timers.schedule(EVICTION_DELAY_MS, this::dispatch);
        }
    }

    @GuardedBy("this")
    private void dequeue(ReadStream stream) {
        Long heldBytes = queue.remove(stream);
        queuedBytes -= heldBytes == null ? 0 : heldBytes;
    }

    private synchronized void dispatch() {
        dispatch(true);
    }

    /// Starts the steps of the queued streams, in order, and returns whether none is left.
    @GuardedBy("this")
    private boolean dispatch(boolean mayEvict) {
        long nowMs = clock.monotonicMs();
        while (!queue.isEmpty()) {
            ReadStream first = queue.firstEntry().getKey();
            boolean isWanted = first.needsStep(nowMs) && isActive(first, nowMs);
            if (isWanted && !(mayStart() && tryStart(first, nowMs, mayEvict))) {
                return false;
            }
            dequeue(first);
        }
        return true;
    }

    @GuardedBy("this")
    private boolean mayStart() {
        return tasks.hasRoom() && !quota.isExceeded();
    }

    @GuardedBy("this")
    private boolean tryStart(ReadStream stream, long nowMs, boolean mayEvict) {
        Download next = stream.nextRange(plan(stream).rangeBytes(), alignmentBytesMax());
        if (next == null) {
            tasks.seek(stream, nowMs);
            return true;
        }
        while (!pages.tryReserve(next.sizeBytes())) {
            if (!freeConsumed() && !(mayEvict && evictStale(stream.wantedMs(nowMs), nowMs))) {
                return false;
            }
        }
        download(stream, next, nowMs);
        return true;
    }

    @GuardedBy("this")
    private void readAhead(ReadStream stream, long nowMs, boolean mayEvict) {
        while (queue.isEmpty() && mayStart()) {
            Download next = stream.nextRangeAhead(plan(stream), alignmentBytesMax(), nowMs);
            if (next == null) {
                return;
            }
            if (pages.tryReserveAhead(next.sizeBytes())) {
                download(stream, next, nowMs);
            } else if (!mayEvict || !evictStale(stream.wantedMs(nowMs) - ACTIVE_MS, nowMs)) {
                return;
            }
        }
    }

    @GuardedBy("this")
    private void download(ReadStream stream, Download range, long nowMs) {
        quota.count(range.sizeBytes());
        tasks.download(stream, range, nowMs);
    }

    /// Called when a task of the stream has ended.
    private synchronized void afterStep(ReadStream stream) {
        long nowMs = clock.monotonicMs();
        boolean isOpen = streams.contains(stream) && isActive(stream, nowMs);
        if (isOpen && stream.needsStep(nowMs)) {
            enqueue(stream, true);
        }
        dispatch();
        if (isOpen && streams.contains(stream)) {
            readAhead(stream, nowMs, true);
        }
    }

    @GuardedBy("this")
    private ReadAhead plan(ReadStream stream) {
        // With the quarter that each stream keeps behind its reader, the windows add up to the
        // three quarters of the pool that read-ahead may use.
        long totalBytes = Math.min(pages.limitBytes() / 5 * 3, quota.bytesPerSecond());
        return stream.readAhead(totalBytes / Math.max(1, activeCount));
    }

    private int alignmentBytesMax() {
        return Math.clamp(pages.limitBytes() / 4, 1, Integer.MAX_VALUE);
    }

    private static boolean isActive(ReadStream stream, long nowMs) {
        return nowMs - stream.wantedMs(nowMs) < ACTIVE_MS;
    }

    // --- Freeing memory --------------------------------------------------------------------------

    /// Frees the batches that readers have already received.
    ///
    /// @return whether that made room
    @GuardedBy("this")
    private boolean freeConsumed() {
        long before = pages.usedBytes();
        var ended = new ArrayList<ReadStream>();
        for (ReadStream stream : streams) {
            stream.window().trimBehind(0);
            if (stream.isAtEnd() && !queue.containsKey(stream)) {
                ended.add(stream);
            }
        }
        ended.forEach(this::close);
        return pages.usedBytes() < before;
    }

    /// Closes the least recently read stream that was already stale at `wantedMs`.
    ///
    /// @return false if there is none
    @GuardedBy("this")
    private boolean evictStale(long wantedMs, long nowMs) {
        for (ReadStream stream : streams) {
            boolean isWaiting = stream.isBusy() || queue.containsKey(stream);
            if (!isWaiting && stream.usedMs(nowMs) + STALE_MS < wantedMs) {
                close(stream);
                return true;
            }
        }
        return false;
    }

    @GuardedBy("this")
    private void scheduleReview() {
        if (!isReviewScheduled && !closed) {
            isReviewScheduled = true;
            timers.schedule(REVIEW_MS, this::review);
        }
    }

    /// Handles what only the passing of time changes. It stops running once all memory is freed.
    private void review() {
        pages.trim();
        synchronized (this) {
            isReviewScheduled = false;
            long nowMs = clock.monotonicMs();
            activeCount = 0;
            for (ReadStream stream : List.copyOf(streams)) {
                tasks.abandonIfStalled(stream, nowMs);
                activeCount += isActive(stream, nowMs) ? 1 : 0;
                if (!stream.isBusy() && nowMs - stream.usedMs(nowMs) >= IDLE_MS) {
                    close(stream);
                }
            }
            dispatch();
            if (!streams.isEmpty() || pages.heldBytes() > 0) {
                scheduleReview();
            }
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
            List.copyOf(streams).forEach(this::close);
        }
        pages.close();
    }
}
