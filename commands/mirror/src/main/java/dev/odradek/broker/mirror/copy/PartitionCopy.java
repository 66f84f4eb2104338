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
import dev.odradek.broker.mirror.copy.CopyState.Skipping;
import dev.odradek.broker.mirror.copy.CopyState.Transferring;
import dev.odradek.broker.mirror.copy.CopyState.Verifying;
import dev.odradek.broker.mirror.copy.CopyState.WithoutLeaders;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.DecompressionLimitException;
import dev.odradek.wire.compress.MalformedCompressionException;
import dev.odradek.wire.message.DescribeProducersResponse.ProducerState;
import dev.odradek.wire.record.MalformedBatchException;
import dev.odradek.wire.record.OversizedRecordException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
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
    private final FetchMode fetchMode = new FetchMode();
    private final SkipReport skipped = new SkipReport();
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
        if (state instanceof Active active && active.leaders().equals(leaders)) {
            return;
        }
        fetchMode.onNewLeader();
        if (state instanceof BackingOff waiting) {
            state = new BackingOff(leaders, waiting.untilMs());
        } else {
            verify(leaders);
        }
    }

    boolean needs(CopyCall call, long nowMs) {
        return !inFlight.contains(call) && state.needs(call, inFlight, nowMs);
    }

    /// Marks a request of this kind as in flight, and returns the token to pass to [#complete].
    int begin(CopyCall call) {
        if (state instanceof BackingOff) {
            verify(state.leaders());
        }
        if (state instanceof Checking checking) {
            checking.check().onSent();
        }
        Invariant.check(inFlight.add(call), "%s has two %s requests in flight", id, call);
        return attempt;
    }

    /// Marks a request of this kind as no longer in flight. Returns false if its result must be
    /// ignored, because the copy has restarted since the request was sent.
    boolean complete(CopyCall call, int token) {
        return token == attempt && inFlight.remove(call);
    }

    long offset(CopyCall call) {
        return state.offset(call);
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
        apply(state.check().onSourceStart(state.leaders().source().epoch()));
    }

    void onSourceEnd(long offset) {
        state.transfer().onSourceEnd(Math.max(offset, known.sourceEnd));
    }

    void onProbed(CopyWrite committed) {
        if (state instanceof Verifying(_, var check)) {
            known.position = committed;
            known.targetStart = Math.min(known.targetStart, known.end());
            caughtUp.onCopied(known.end());
            apply(check.onCopyEnd());
        } else if (committed.equals(known.position)) {
            state.transfer().postponeProbe();
        } else {
            verify(state.leaders());
        }
    }

    void onEpochEnd(long epochEnd) {
        apply(state.check().onEpochEnd(epochEnd));
    }

    void onTopicId(Uuid topicId) {
        apply(state.check().onTopicId(topicId));
    }

    void onProducers(List<ProducerState> producers) {
        apply(state.skip().onProducers(producers));
    }

    /// @param fetchedEnd the offset up to which batches were fetched before the request was sent
    void onRetention(Map<String, String> configs, long fetchedEnd) {
        topic.tombstones().onSource(configs, clock.wallMs());
        apply(state.transfer().checkGaps(fetchedEnd, topic));
    }

    void onServed() {
        servedNanos = clock.nanoTime();
    }

    void onRedirected(CopyCall call) {
        fetchMode.onRedirected(call);
        // The next fetches have no topic ID, so check that the topic has not been recreated.
        verify(state.leaders());
    }

    void onFetched(CopyCall call, Fetched fetched) {
        fetchMode.onFetched(call, fetched);
        try {
            apply(state.onFetched(fetched, topic.mirror()));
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
        StepResult outcome = state.onWritten();
        onProgress();
        apply(outcome);
    }

    /// Handles a write of which the target's leader has appended only the first batches. The copy
    /// restarts and continues at the new log end, as after a write by another copier.
    void onPartlyWritten() {
        backoff.onSuccess();
        retry(null);
    }

    void onTrimmed(long offset) {
        known.targetStart = offset;
        if (state instanceof Skipping(_, var skip)) {
            apply(skip.onCleared());
        } else {
            state.transfer().onTrimEnded(null);
        }
    }

    void onFailure(CopyCall call, String reason) {
        // Copying continues if only the log start offset or the lag cannot be updated.
        if (call == CopyCall.TRIM && state instanceof Transferring) {
            state.transfer().onTrimEnded(reason);
        } else if (call == CopyCall.READ_END) {
            state.transfer().postponeEndRead();
        } else {
            retry(reason);
        }
    }

    private void apply(StepResult outcome) {
        switch (outcome) {
            case StepResult.Unfinished _ -> {}
            case StepResult.Finished _ -> finish();
            case StepResult.Wait(var reason) -> obstacle = reason;
            case StepResult.Retry(var reason) -> retry(reason);
            case StepResult.Halt(var reason) -> abandon("Partition %s: %s".formatted(id, reason));
        }
        if (state instanceof Copying(var leaders, var transfer)) {
            if (transfer.needsTurn()) {
                obstacle = null;
                state = new AwaitingTurn(leaders, transfer);
            } else if (transfer.needsVerification()) {
                var check = new HistoryCheck(topic, known, history, clock);
                state = new Reverifying(leaders, check, transfer);
                apply(check.beginAtCopyEnd());
            }
        }
    }

    private void finish() {
        switch (state) {
            case Verifying(var leaders, _) when known.isOvertaken() -> {
                skipped.onSkip(id, known.end(), known.sourceStart);
                state = new Skipping(leaders, new LogStartSkip(known));
            }
            case Verifying _, Skipping _ ->
                    state =
                            new Copying(
                                    state.leaders(), new Transfer(known, history, caughtUp, clock));
            case Reverifying(var leaders, _, var transfer) -> {
                transfer.onVerified();
                state = new Copying(leaders, transfer);
            }
            case Copying _ -> onProgress();
            default -> throw new BrokenInvariantException(id + " finishes in " + state);
        }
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
        restartAs(new BackingOff(state.leaders(), clock.monotonicMs() + backoff.onFailure()));
    }

    /// Ends the copying of this partition permanently.
    void abandon(String reason) {
        restartAs(new Halted(reason));
    }

    private void verify(Leaders leaders) {
        restartAs(new Verifying(leaders, new HistoryCheck(topic, known, history, clock)));
    }

    /// Leaves the current state, and ignores the responses to its requests.
    private void restartAs(CopyState next) {
        Invariant.check(
                !(state instanceof Halted) || next instanceof Halted,
                "%s resumes after a halt",
                id);
        attempt++;
        inFlight.clear();
        fetchMode.onRestart();
        caughtUp.onDiscarded();
        state = next;
    }

    boolean awaitsTurn() {
        return state instanceof AwaitingTurn;
    }

    /// Whether this partition is running an initial copy of many offsets, which makes other such
    /// copies wait ([FirstCopies]). False while an error blocks it, so that they can begin.
    boolean hasTurn() {
        return obstacle == null && state.hasTurn(known);
    }

    void admit() {
        Invariant.check(awaitsTurn(), "%s gets a turn in state %s", id, state);
        state.transfer().admit();
        state = new Copying(state.leaders(), state.transfer());
        turns++;
    }

    int turns() {
        return turns;
    }

    CopyProgress progress() {
        Transfer transfer = state instanceof Transferring running ? running.transfer() : null;
        String reason = state instanceof Halted halted ? halted.reason() : obstacle;
        return new CopyProgress(
                known.end() == 0 && known.isFarBehind(known.next()) ? known.next() : known.end(),
                known.sourceEnd,
                caughtUpMs(),
                transfer != null && transfer.isVerified(),
                reason == null && transfer != null ? transfer.trimFailure() : reason,
                reason == null && known.isSourceEndRecent(clock.monotonicMs()),
                skipped.count());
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
        return obstacle != null && !fetchMode.isWithheld() && !(state instanceof Halted);
    }

    LeaderRoute route(CopyCall call) {
        return call.isForTarget() ? state.leaders().target() : state.leaders().source();
    }

    FetchMode fetchMode() {
        return fetchMode;
    }

    TopicPartition id() {
        return id;
    }

    CopyWrite position() {
        return known.position;
    }

    RewrittenBatches nextWrite() {
        return state.nextWrite();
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
}
