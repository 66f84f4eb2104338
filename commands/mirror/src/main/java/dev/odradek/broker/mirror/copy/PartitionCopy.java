package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.copy.CopyState.Active;
import dev.odradek.broker.mirror.copy.CopyState.AwaitingTurn;
import dev.odradek.broker.mirror.copy.CopyState.BackingOff;
import dev.odradek.broker.mirror.copy.CopyState.Checking;
import dev.odradek.broker.mirror.copy.CopyState.Copying;
import dev.odradek.broker.mirror.copy.CopyState.Halted;
import dev.odradek.broker.mirror.copy.CopyState.Leaders;
import dev.odradek.broker.mirror.copy.CopyState.Reverifying;
import dev.odradek.broker.mirror.copy.CopyState.Transferring;
import dev.odradek.broker.mirror.copy.CopyState.Verifying;
import dev.odradek.broker.mirror.copy.CopyState.WithoutLeaders;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import io.netty.buffer.ByteBuf;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Copies one partition from the source to the target. It passes each response to its current
/// [CopyState], and makes the transitions.
///
/// There is one way to recover. After any error, leader change or write by another copier, it
/// discards what it has fetched and verifies the copy again.
@OwnedBy("the command's event loop")
final class PartitionCopy {
    private final TopicPartition id;
    private final Clock clock;
    private final Set<CopyCall> inFlight = EnumSet.noneOf(CopyCall.class);
    private final ExponentialBackoff backoff = new ExponentialBackoff(100, 3_000);
    private final KnownOffsets known = new KnownOffsets();
    private final CatchUpTime caughtUp;
    private final SourceHistory history;
    private CopyState state = new WithoutLeaders();
    private CopiedTopic topic;
    private Uuid targetId = Uuid.ZERO;
    private int attempt;
    private @Nullable String obstacle;
    private long servedNanos = Long.MIN_VALUE;
    private int turns;

    PartitionCopy(TopicPartition id, CopiedTopic topic, Clock clock) {
        this.id = id;
        this.topic = topic;
        this.clock = clock;
        this.caughtUp = new CatchUpTime(topic.mirror().createdMs());
        this.history = new SourceHistory(clock);
    }

    /// Updates the topic's state. Returns false instead if `next` is another mirror of that name.
    boolean update(CopiedTopic next) {
        if (next.mirror().producerShift() != topic.mirror().producerShift()) {
            return false;
        }
        topic = next;
        return true;
    }

    void follow(RemoteMetadata sourceView, RemoteMetadata targetView) {
        if (state instanceof Halted) {
            return;
        }
        TopicMirror mirror = topic.mirror();
        LeaderRoute from =
                sourceView.clusterId().equals(mirror.sourceClusterId())
                        ? LeaderRoute.find(sourceView, id, mirror.sourceTopicId())
                        : null;
        LeaderRoute to = LeaderRoute.find(targetView, id, targetId);
        history.onLeader(from);
        targetId = to == null ? targetId : to.topicId();
        if (from == null || to == null) {
            obstacle = "The partition has no leader on the " + (from == null ? "source" : "target");
            restartAs(new WithoutLeaders());
            return;
        }
        var leaders = new Leaders(from, to);
        if (state instanceof BackingOff waiting) {
            state = new BackingOff(leaders, waiting.untilMs());
        } else if (!(state instanceof Active active && active.leaders().equals(leaders))) {
            verify(leaders);
        }
    }

    boolean needs(CopyCall call, long nowMs) {
        return !inFlight.contains(call)
                && switch (state) {
                    case WithoutLeaders _, Halted _ -> false;
                    case BackingOff waiting ->
                            call == CopyCall.READ_START && nowMs >= waiting.untilMs();
                    case Checking checking -> call == checking.check().call();
                    case AwaitingTurn(_, var transfer) ->
                            !call.readsNewRecords() && transfer.needs(call, inFlight, nowMs);
                    case Copying(_, var transfer) -> transfer.needs(call, inFlight, nowMs);
                };
    }

    /// Marks a request of this kind as in flight, and returns the token to pass to [#complete].
    int begin(CopyCall call) {
        if (state instanceof BackingOff) {
            verify(leaders());
        }
        Invariant.check(inFlight.add(call), "%s has two %s requests in flight", id, call);
        return attempt;
    }

    /// Marks a request of this kind as no longer in flight. Returns false if its result must be
    /// ignored, because the copy has restarted since the request was sent.
    boolean complete(CopyCall call, int token) {
        return token == attempt && inFlight.remove(call);
    }

    /// Returns the offset that the request for `call` fetches from, or deletes records up to.
    long offset(CopyCall call) {
        return state instanceof Checking checking
                ? checking.check().offset()
                : transfer().offset(call);
    }

    void onSourceStart(long offset) {
        if (offset != known.sourceStart) {
            // The source's log start has moved, so earlier attempts at the initial copy may have
            // failed only because their offset had expired. They must not lower its priority in
            // FirstCopies.
            turns = 0;
            history.resetGrace();
        }
        known.sourceStart = offset;
        apply(check().onSourceStart());
    }

    void onProbed(CopyWrite committed) {
        if (state instanceof Verifying(_, var check)) {
            known.position = committed;
            known.targetStart = Math.min(known.targetStart, known.end());
            caughtUp.onCopied(known.end());
            apply(check.onProbed());
        } else if (committed.equals(known.position)) {
            transfer().postponeProbe();
        } else {
            verify(leaders());
        }
    }

    void onEpochEnd(long epochEnd) {
        apply(check().onEpochEnd(epochEnd));
    }

    void onFetched(CopyCall call, Fetched fetched) {
        if (fetched.isFirst() || fetched.firstBatch() != null) {
            servedNanos = clock.nanoTime();
        }
        try {
            apply(
                    call.readsNewRecords()
                            ? transfer().onFetched(fetched, topic)
                            : check().onFetched(fetched, topic));
        } catch (MalformedBatchException
                | MalformedCompressionException
                | DecompressionLimitException
                | OversizedRecordException e) {
            retry(
                    "The %s returned an invalid batch for offset %s: %s"
                            .formatted(call.cluster(), offset(call), e.getMessage()));
        }
    }

    void onWritten() {
        transfer().onWritten();
        onProgress();
        apply(Outcome.UNFINISHED);
    }

    /// Handles a write of which the target's leader has appended only the first batches. The copy
    /// restarts and continues at the new log end, as after a write by another copier.
    void onPartlyWritten() {
        backoff.onSuccess();
        retry(null);
    }

    void onTrimmed(long offset) {
        known.targetStart = offset;
        transfer().onTrimEnded(null);
    }

    void onFailure(CopyCall call, String reason) {
        if (call == CopyCall.TRIM) {
            // Keep copying although DeleteRecords failed: records matter more than the log start.
            transfer().onTrimEnded(reason);
        } else {
            retry(reason);
        }
    }

    private void apply(Outcome outcome) {
        switch (outcome) {
            case Outcome.Unfinished _ -> {}
            case Outcome.Finished _ -> finish();
            case Outcome.Wait(var reason) -> obstacle = reason;
            case Outcome.Retry(var reason) -> retry(reason);
            case Outcome.Halt(var reason) -> abandon("Partition %s: %s".formatted(id, reason));
        }
        if (state instanceof Copying(var leaders, var transfer)) {
            if (transfer.needsTurn()) {
                obstacle = null;
                state = new AwaitingTurn(leaders, transfer);
            } else if (transfer.needsVerification() && known.end() == 0) {
                resume(leaders, transfer);
            } else if (transfer.needsVerification()) {
                state =
                        new Reverifying(
                                leaders, HistoryCheck.ofKnownCopy(known, history), transfer);
            }
        }
    }

    private void finish() {
        switch (state) {
            case Verifying _ -> resume(leaders(), new Transfer(known, history, caughtUp, clock));
            case Reverifying(var leaders, _, var transfer) -> resume(leaders, transfer);
            case Copying _ -> onProgress();
            default -> throw unexpected("a request finishes");
        }
    }

    private void resume(Leaders leaders, Transfer transfer) {
        history.onVerified();
        transfer.onVerified();
        state = new Copying(leaders, transfer);
    }

    private void onProgress() {
        caughtUp.onCopied(known.end());
        backoff.onSuccess();
        obstacle = null;
    }

    /// Discards the fetched batches, and verifies the copy again after a backoff.
    ///
    /// @param reason the problem to report, or null if there is none, as when another copier is
    ///   making progress
    void retry(@Nullable String reason) {
        obstacle = reason;
        restartAs(new BackingOff(leaders(), clock.monotonicMs() + backoff.onFailure()));
    }

    /// Ends the copying of this partition permanently.
    void abandon(String reason) {
        restartAs(new Halted(reason));
    }

    private void verify(Leaders leaders) {
        restartAs(new Verifying(leaders, HistoryCheck.ofUnknownCopy(known, history)));
    }

    /// Leaves the current state, and ignores the responses to its requests.
    private void restartAs(CopyState next) {
        Invariant.check(
                !(state instanceof Halted) || next instanceof Halted,
                "%s resumes after a halt",
                id);
        attempt++;
        inFlight.clear();
        caughtUp.onDiscarded();
        state = next;
    }

    boolean awaitsTurn() {
        return state instanceof AwaitingTurn;
    }

    /// Whether this partition is running an initial copy of many offsets, which makes other such
    /// copies wait ([FirstCopies]). False while an error blocks it, so that they can begin.
    boolean hasTurn() {
        return obstacle == null
                && switch (state) {
                    case Transferring running -> running.transfer().hasTurn();
                    case Active _ -> known.end() != 0 && known.isFarBehind(known.next());
                    case WithoutLeaders _, Halted _ -> false;
                };
    }

    void admit() {
        Invariant.check(awaitsTurn(), "%s gets a turn in state %s", id, state);
        transfer().admit();
        state = new Copying(leaders(), transfer());
        turns++;
    }

    int turns() {
        return turns;
    }

    /// Whether the source has withheld records that must exist, as it does if a remote read times
    /// out.
    boolean isSlowToRead() {
        return !isCompacted()
                && (state instanceof Checking checking
                        ? checking.check().hasEmptyFetches()
                        : transfer().hasEmptyFetches());
    }

    CopyProgress progress() {
        Transfer transfer = state instanceof Transferring running ? running.transfer() : null;
        String reason = state instanceof Halted halted ? halted.reason() : obstacle;
        return new CopyProgress(
                known.end() == 0 && known.isFarBehind(known.next()) ? known.next() : known.end(),
                known.sourceEnd,
                caughtUpMs(),
                transfer != null && transfer.isVerified(),
                reason == null && transfer != null ? transfer.trimFailure() : reason);
    }

    long caughtUpMs() {
        return caughtUp.ms(topic.mirror());
    }

    int bufferedBytes() {
        return state instanceof Transferring running ? running.transfer().bufferedBytes() : 0;
    }

    boolean isCompacted() {
        return topic.isCompacted();
    }

    boolean hasLeaders() {
        return state instanceof Active;
    }

    boolean needsMetadata() {
        return obstacle != null && !(state instanceof Halted);
    }

    LeaderRoute route(CopyCall call) {
        return call.isForTarget() ? leaders().target() : leaders().source();
    }

    TopicPartition id() {
        return id;
    }

    CopyWrite position() {
        return known.position;
    }

    ByteBuf nextWrite() {
        return transfer().nextWrite();
    }

    int copiedEpoch() {
        return history.copiedEpoch();
    }

    /// Returns when a fetch last returned batches for this partition, or listed it first. Fetches
    /// list the partitions that have waited longest first.
    long servedNanos() {
        return servedNanos;
    }

    @Nullable String haltReason() {
        return state instanceof Halted halted ? halted.reason() : null;
    }

    private Leaders leaders() {
        if (state instanceof Active active) {
            return active.leaders();
        }
        throw unexpected("a leader is needed");
    }

    private HistoryCheck check() {
        if (state instanceof Checking checking) {
            return checking.check();
        }
        throw unexpected("the history is checked");
    }

    private Transfer transfer() {
        if (state instanceof Transferring running) {
            return running.transfer();
        }
        throw unexpected("records are transferred");
    }

    private BrokenInvariantException unexpected(String event) {
        return new BrokenInvariantException("%s: %s in state %s".formatted(id, event, state));
    }
}
