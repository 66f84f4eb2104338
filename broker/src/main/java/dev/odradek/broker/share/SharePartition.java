package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.FailureLog;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionListener;
import dev.odradek.broker.share.InFlightRecords.Accepted;
import dev.odradek.broker.share.InFlightRecords.Refused;
import dev.odradek.broker.share.InFlightRecords.Wanted;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that is led here, as one share group reads it.
///
/// ```
///   loading ---------> active ---------> ended
///            state is          led elsewhere, deleted, fenced by
///            read              the share coordinator, or not used
/// ```
///
/// One fetch at a time has its turn to read. The others wait in the order in which they came, and
/// the one whose turn has ended wakes the next, if there is anything left: so an append wakes one
/// member of the group, not all.
///
/// One write of state is under way at a time. What changes meanwhile goes together with the next.
@OwnedBy("its own monitor; nobody is told anything with it held")
final class SharePartition implements PartitionListener {
    private static final Logger log = LoggerFactory.getLogger(SharePartition.class);
    private static final FailureLog failures = new FailureLog(log);

    /// The state is verified if the share coordinator has not confirmed it for this long.
    static final long VERIFY_INTERVAL_MS = 10_000;

    private final String groupId;
    private final Partition partition;
    private final int leaderEpoch;
    private final ShareContext context;
    private final Consumer<SharePartition> onEnd;
    private final ShareFetchMeters allMeters;
    private final long madeNanos;
    // Made with the first turn: of many partitions most are idle.
    private @Nullable SharePartitionMeters meters;

    private @Nullable InFlightRecords records;
    private StoredState stored = StoredState.NONE;
    // Monotonic time of the last load, verification or successful write.
    private volatile long confirmedMs;
    private boolean isVerifying;
    // Whether turns wait for the verification in flight.
    private boolean isSuspended;
    // Read without the monitor by those who only want to know whether to go on.
    private volatile ErrorCode ended = ErrorCode.NONE;

    private @Nullable ShareReader reading;
    private final Map<ShareReader, Seen> waiting = new LinkedHashMap<>();
    private volatile boolean isAwaited;
    // Counts what makes records available, apart from the log's growth.
    private long changes;

    private final List<Unwritten> unwritten = new ArrayList<>();
    private boolean isWriting;
    // Whether it is to end after the reads and writes that are left.
    private boolean isUnused;

    private @Nullable ScheduledTask expiry;
    private long expiresAtMs;

    /// Who reads records of the partition for a member.
    interface ShareReader {
        /// It is this one's turn, until it calls [SharePartition#leave]. By any thread.
        void onTurn(SharePartition from);
    }

    /// What comes of asking for a turn.
    sealed interface Admission {}

    enum NoTurn implements Admission {
        NOTHING_TO_READ,
        /// The state is not there, another reads, or no more records may be in flight.
        CLOSED
    }

    /// A turn to read.
    ///
    /// @param offset where to read
    /// @param bound up to where
    /// @param inFlightUntil the last record that was handed out before
    /// @param seen what there was
    record Turn(long offset, ReadBound bound, long inFlightUntil, Seen seen) implements Admission {}

    /// What a reader knows of: it has nothing to gain before something has changed.
    record Seen(long end, long changes) {
        static final Seen NOTHING = new Seen(-1, -1);
    }

    /// Takes what has come of an acknowledgement.
    interface Answer {
        /// @param reason for people; null with [ErrorCode#NONE]
        void give(ErrorCode error, @Nullable String reason);
    }

    /// @param isDone whether it holds, even if it cannot be written
    private record Unwritten(StateChange change, boolean isDone, Answer answer) {}

    /// @param onEnd told when it has ended, and must not be used any more
    SharePartition(
            String groupId,
            Partition partition,
            int leaderEpoch,
            ShareContext context,
            ShareFetchMeters allMeters,
            Consumer<SharePartition> onEnd) {
        this.groupId = groupId;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.context = context;
        this.onEnd = onEnd;
        this.allMeters = allMeters;
        this.madeNanos = context.clock().nanoTime();
    }

    String groupId() {
        return groupId;
    }

    Partition partition() {
        return partition;
    }

    /// Why it cannot be used any more; NONE while it can, or is about to be.
    ErrorCode ended() {
        return ended;
    }

    /// Whether this broker still leads as it did.
    boolean isLed() {
        return partition.leadership() instanceof Leadership.Leading leading
                && leading.epoch() == leaderEpoch;
    }

    private ShareFetchConfig config() {
        return context.configs().apply(groupId);
    }

    /// Of the records in flight; 0 while the state is loaded.
    synchronized int count(ToIntFunction<InFlightRecords> counted) {
        return records == null ? 0 : counted.applyAsInt(records);
    }

    /// With the monitor, before the end.
    private SharePartitionMeters meters() {
        if (meters == null) {
            meters = new SharePartitionMeters(this, context.clock(), madeNanos);
            allMeters.partitions().put(metersKey(), meters);
        }
        return meters;
    }

    private ShareFetchMeters.PartitionKey metersKey() {
        return new ShareFetchMeters.PartitionKey(groupId, partition.topicPartition());
    }

    // --- the beginning
    // -----------------------------------------------------------------------------

    /// Has its state read.
    void load() {
        partition.watch(this);
        // A change before the watch was told to nobody.
        onChange();
        if (ended == ErrorCode.NONE) {
            new StateLoader(this, leaderEpoch, context).load(this::begin);
        }
    }

    private void begin(ReadShareGroupStateResponse.PartitionResult read) {
        ShareReader next;
        synchronized (this) {
            if (ended != ErrorCode.NONE) {
                return;
            }
            try {
                records = InFlightRecords.load(read.startOffset(), read.stateBatches());
                allMeters.loads().recordMicrosSince(madeNanos);
            } catch (IllegalArgumentException e) {
                String what =
                        "The state of %s for group %s makes no sense"
                                .formatted(partition.topicPartition(), groupId);
                failures.sayLine(
                        what,
                        what
                                + ": "
                                + e.getMessage()
                                + ". Nothing is handed out before its offsets are reset.",
                        e);
                records = null;
            }
            stored = StoredState.of(read);
            confirmedMs = context.clock().monotonicMs();
            next = nextTurn();
        }
        if (records == null) {
            end(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
        wake(next);
    }

    /// Whether the state is loaded.
    synchronized boolean isLoaded() {
        return records != null;
    }

    /// Ends this share-partition if its state was reset or deleted since it was loaded. Leaders are
    /// not notified of that, and a member that leaves the group can keep its session, and with it
    /// the old state in memory. A write would be fenced, but an idle partition has none.
    ///
    /// @param isNewReader whether a session has added the partition. Then the state is verified
    ///   before the next delivery; otherwise in the background, and only when that is due.
    void verify(boolean isNewReader) {
        if (!isNewReader && context.clock().monotonicMs() - confirmedMs < VERIFY_INTERVAL_MS) {
            return;
        }
        StoredState expected;
        synchronized (this) {
            if (records == null || ended != ErrorCode.NONE) {
                return;
            }
            isSuspended |= isNewReader;
            if (isVerifying) {
                return;
            }
            isVerifying = true;
            expected = stored;
        }
        new StateLoader(this, leaderEpoch, context).read(read -> onVerified(expected, read));
    }

    private void onVerified(
            StoredState expected, ReadShareGroupStateResponse.PartitionResult read) {
        ErrorCode error = ErrorCode.of(read.errorCode());
        boolean isStale =
                error == ErrorCode.NONE
                        ? !expected.isContinuedBy(StoredState.of(read))
                                || isAhead(read.startOffset())
                        : StateMessages.isFenced(error);
        if (isStale) {
            // The next fetch loads the state again.
            end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        ShareReader next;
        synchronized (this) {
            isVerifying = false;
            isSuspended = false;
            confirmedMs = context.clock().monotonicMs();
            next = nextTurn();
        }
        wake(next);
    }

    /// Whether a start offset is one that this leader has not reached.
    private synchronized boolean isAhead(long startOffset) {
        return records != null && startOffset > records.startOffset();
    }

    // --- turns
    // -------------------------------------------------------------------------------------

    /// Asks for a turn.
    synchronized Admission turn(ShareReader reader) {
        InFlightRecords inFlight = records;
        if (inFlight == null || (!reader.equals(reading) && (reading != null || isSuspended))) {
            return NoTurn.CLOSED;
        }
        if (!hasMore()) {
            // A reader that tries again, for example after the log start has moved, holds the turn.
            end(reader);
            boolean isFull = inFlight.size() > 0 && inFlight.size() >= config().recordLocksMax();
            return isFull ? NoTurn.CLOSED : NoTurn.NOTHING_TO_READ;
        }
        meters().onTurn();
        reading = reader;
        waiting.remove(reader);
        return new Turn(
                inFlight.nextFetchOffset(),
                config().readCommitted() ? ReadBound.LAST_STABLE : ReadBound.HIGH_WATERMARK,
                inFlight.endOffset(),
                seen());
    }

    /// Hands out records to the member whose turn it is.
    synchronized List<AcquiredRecords> acquire(
            String member, Wanted wanted, Turn turn, FetchedBatches fetched) {
        InFlightRecords inFlight = records;
        if (inFlight == null || ended != ErrorCode.NONE) {
            return List.of();
        }
        ShareFetchConfig config = config();
        long nowMs = context.clock().monotonicMs();
        List<AcquiredRecords> acquired =
                inFlight.acquire(member, wanted, turn.offset(), fetched, config, nowMs);
        if (acquired.isEmpty()) {
            changes += inFlight.nextFetchOffset() == turn.offset() ? 0 : 1;
        } else {
            expireAt(nowMs + config.recordLockMs());
            meters().onAcquired(acquired);
        }
        return acquired;
    }

    /// The log begins later than the group had got.
    synchronized void onLogStart(long logStartOffset) {
        if (records != null && records.onLogStart(logStartOffset)) {
            changes++;
        }
    }

    /// Gives back the turn, if it has it, and waits for another.
    ///
    /// @param seen what is not worth a turn
    void await(ShareReader reader, Seen seen) {
        ShareReader next;
        synchronized (this) {
            end(reader);
            if (ended != ErrorCode.NONE) {
                next = reader;
            } else {
                waiting.put(reader, seen);
                isAwaited = true;
                next = nextTurn();
            }
        }
        wake(next);
    }

    /// Gives back the turn, if it has it, and does not wait for another any more.
    void leave(ShareReader reader) {
        ShareReader next;
        boolean ends;
        synchronized (this) {
            waiting.remove(reader);
            end(reader);
            next = nextTurn();
            ends = isOver();
        }
        wake(next);
        if (ends) {
            end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    private void end(ShareReader reader) {
        if (reader.equals(reading)) {
            reading = null;
            if (meters != null) {
                meters.onTurnEnded();
            }
        }
    }

    /// Gives the turn to the first who waits and has something to gain; with the monitor.
    ///
    /// @return who is to be told; null when there is nobody
    private @Nullable ShareReader nextTurn() {
        if (reading != null || isSuspended || waiting.isEmpty() || !hasMore()) {
            isAwaited = !waiting.isEmpty();
            return null;
        }
        Seen now = seen();
        for (Iterator<Map.Entry<ShareReader, Seen>> all = waiting.entrySet().iterator();
                all.hasNext(); ) {
            Map.Entry<ShareReader, Seen> each = all.next();
            if (!each.getValue().equals(now)) {
                reading = each.getKey();
                all.remove();
                break;
            }
        }
        isAwaited = !waiting.isEmpty();
        return reading;
    }

    private void wake(@Nullable ShareReader reader) {
        if (reader != null) {
            reader.onTurn(this);
        }
    }

    /// Whether there are records to be handed out; with the monitor.
    private boolean hasMore() {
        if (records == null || ended != ErrorCode.NONE) {
            return false;
        }
        ShareFetchConfig config = config();
        return records.nextFetchOffset() < logEnd(config) && records.hasRoom(config);
    }

    private Seen seen() {
        return new Seen(logEnd(config()), changes);
    }

    private long logEnd(ShareFetchConfig config) {
        return config.readCommitted()
                ? partition.log().lastStableOffset()
                : partition.log().highWatermark();
    }

    // --- acknowledgements
    // --------------------------------------------------------------------------

    /// Takes a member's acknowledgements, and answers once they are written.
    void acknowledge(String member, List<Acknowledgement> acknowledgements, Answer answer) {
        ErrorCode error = ErrorCode.NONE;
        String reason = null;
        Runnable write = null;
        boolean isAnswered = true;
        synchronized (this) {
            if (ended != ErrorCode.NONE) {
                error = ended;
            } else if (records == null) {
                error = ErrorCode.INVALID_RECORD_STATE;
                reason = "No record is acquired yet.";
            } else {
                long nowMs = context.clock().monotonicMs();
                switch (records.acknowledge(member, acknowledgements, config(), nowMs)) {
                    case Refused refused -> {
                        error = refused.error();
                        reason = refused.reason();
                    }
                    case Accepted(StateChange change) when !change.isEmpty() -> {
                        unwritten.add(new Unwritten(change, false, answer));
                        write = nextWrite();
                        isAnswered = false;
                    }
                    case Accepted _ -> {}
                }
            }
        }
        if (isAnswered) {
            answer.give(error, reason);
        }
        run(write);
    }

    /// Takes back what a member has acquired, and answers once that is written.
    void release(String member, Answer answer) {
        Runnable write = null;
        boolean isAnswered = true;
        synchronized (this) {
            if (records != null && ended == ErrorCode.NONE) {
                StateChange change = records.release(member, config());
                if (!change.isEmpty()) {
                    unwritten.add(new Unwritten(change, false, answer));
                    write = nextWrite();
                    isAnswered = false;
                }
            }
        }
        if (isAnswered) {
            answer.give(ErrorCode.NONE, null);
        }
        run(write);
    }

    // --- writes
    // ------------------------------------------------------------------------------------

    /// Begins to write all that has changed, unless a write is under way; with the monitor.
    ///
    /// @return sends it, without the monitor; null when there is nothing to send
    private @Nullable Runnable nextWrite() {
        InFlightRecords inFlight = records;
        if (isWriting || unwritten.isEmpty() || inFlight == null) {
            return null;
        }
        isWriting = true;
        List<Unwritten> sent = List.copyOf(unwritten);
        unwritten.clear();
        var request =
                StateMessages.write(
                        groupId,
                        partition,
                        leaderEpoch,
                        stored.stateEpoch(),
                        inFlight,
                        sent.stream().map(Unwritten::change).toList());
        return () ->
                context.states()
                        .write(
                                request,
                                answer ->
                                        onWritten(
                                                request,
                                                sent,
                                                StateMessages.result(answer, partition)));
    }

    private static void run(@Nullable Runnable write) {
        if (write != null) {
            write.run();
        }
    }

    private void onWritten(
            WriteShareGroupStateRequest request,
            List<Unwritten> sent,
            WriteShareGroupStateResponse.PartitionResult answer) {
        ErrorCode error = ErrorCode.of(answer.errorCode());
        ErrorCode told = StateMessages.forClients(error);
        Runnable write;
        ShareReader next;
        boolean ends;
        synchronized (this) {
            isWriting = false;
            if (error == ErrorCode.NONE) {
                stored = stored.after(request);
                confirmedMs = context.clock().monotonicMs();
            }
            if (records != null) {
                ShareFetchConfig config = config();
                long nowMs = context.clock().monotonicMs();
                for (Unwritten each : sent) {
                    boolean holds = error == ErrorCode.NONE || each.isDone();
                    records.complete(each.change(), holds, config, nowMs);
                }
                if (error != ErrorCode.NONE && ended == ErrorCode.NONE) {
                    // Members have records again for which nobody looked at the time.
                    expireNext(records);
                }
            }
            changes++;
            write = nextWrite();
            next = nextTurn();
            ends = isOver();
        }
        if (error != ErrorCode.NONE) {
            log.info(
                    "The state of {} for group {} cannot be written: {} {}",
                    partition.topicPartition(),
                    groupId,
                    error,
                    answer.errorMessage());
        }
        sent.forEach(each -> each.answer().give(told, answer.errorMessage()));
        if (StateMessages.isFenced(error)) {
            end(told);
        } else if (ends) {
            end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        run(write);
        wake(next);
    }

    // --- locks
    // -------------------------------------------------------------------------------------

    /// Looks for expired locks at that time, or before; with the monitor.
    private void expireAt(long atMs) {
        if (expiry != null) {
            if (expiresAtMs <= atMs) {
                return;
            }
            expiry.cancel();
        }
        expiresAtMs = atMs;
        long delayMs = Math.max(0, atMs - context.clock().monotonicMs());
        expiry = context.timers().schedule(delayMs, this::onExpiry);
    }

    /// Looks for expired locks when the next one expires; with the monitor.
    private void expireNext(InFlightRecords inFlight) {
        long nextMs = inFlight.nextExpiryMs();
        if (nextMs != Long.MAX_VALUE) {
            expireAt(nextMs);
        }
    }

    private void onExpiry() {
        Runnable write;
        ShareReader next;
        synchronized (this) {
            expiry = null;
            if (records == null || ended != ErrorCode.NONE) {
                return;
            }
            StateChange expired = records.expire(config(), context.clock().monotonicMs());
            if (!expired.isEmpty()) {
                meters().onExpired(expired);
                changes++;
                unwritten.add(new Unwritten(expired, true, (_, _) -> {}));
            }
            expireNext(records);
            write = nextWrite();
            next = nextTurn();
        }
        run(write);
        wake(next);
    }

    // --- the partition
    // -----------------------------------------------------------------------------

    @Override
    public void onProgress(int sizeBytes) {
        if (isAwaited) {
            ShareReader next;
            synchronized (this) {
                next = nextTurn();
            }
            wake(next);
        }
    }

    @Override
    public void onChange() {
        if (!isLed()) {
            end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /// A member begins to read, maybe after all others have gone.
    synchronized void use() {
        isUnused = false;
    }

    /// Ends it once nobody reads any more and all is written, unless a member comes before that.
    void endUnused() {
        synchronized (this) {
            isUnused = true;
            if (!isOver()) {
                return;
            }
        }
        end(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    /// Whether nobody would miss it; with the monitor.
    private boolean isOver() {
        return isUnused
                && reading == null
                && waiting.isEmpty()
                && !isWriting
                && unwritten.isEmpty();
    }

    /// Nobody uses it any more. What was to be written and is not fails.
    void end(ErrorCode error) {
        List<ShareReader> readers;
        List<Unwritten> failed;
        synchronized (this) {
            if (ended != ErrorCode.NONE) {
                return;
            }
            ended = error;
            if (meters != null) {
                allMeters.partitions().remove(metersKey(), meters);
            }
            readers = List.copyOf(waiting.keySet());
            waiting.clear();
            isAwaited = false;
            failed = List.copyOf(unwritten);
            unwritten.clear();
            if (expiry != null) {
                expiry.cancel();
                expiry = null;
            }
        }
        partition.unwatch(this);
        onEnd.accept(this);
        failed.forEach(each -> each.answer().give(error, null));
        readers.forEach(this::wake);
    }

    @Override
    public String toString() {
        return groupId + ":" + partition.topicPartition();
    }
}
