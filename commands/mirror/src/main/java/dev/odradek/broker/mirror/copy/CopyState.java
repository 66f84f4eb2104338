package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.metadata.TopicMirror;
import java.util.Set;

/// The state of a [PartitionCopy].
///
/// ```
/// WithoutLeaders --> Verifying ------------------> Copying <--> AwaitingTurn
///                      ^    |                      ^  ^  |
///                      |    `----> Skipping -------'  |  v
///                  BackingOff                      Reverifying
/// ```
///
/// From any state but the final one, Halted, an error leads to BackingOff, a new leader to
/// Verifying, and a missing leader to WithoutLeaders. Asking a state for a part that it lacks is a
/// bug, and throws.
sealed interface CopyState {
    /// Whether a request for `call`, which is not in flight, is due.
    default boolean needs(CopyCall call, Set<CopyCall> inFlight, long nowMs) {
        return switch (this) {
            case WithoutLeaders _, Halted _ -> false;
            case BackingOff waiting -> call == CopyCall.READ_START && nowMs >= waiting.untilMs;
            case Checking _ -> call == check().call();
            case Skipping _ -> call == skip().call();
            case AwaitingTurn _ ->
                    !call.readsNewRecords() && transfer().needs(call, inFlight, nowMs);
            case Copying _ -> transfer().needs(call, inFlight, nowMs);
        };
    }

    /// Returns the offset that the request for `call` fetches from, or deletes records up to.
    default long offset(CopyCall call) {
        return switch (this) {
            case Checking _ -> check().offset();
            case Skipping _ -> skip().offset();
            default -> transfer().offset(call);
        };
    }

    default StepResult onFetched(Fetched fetched, TopicMirror mirror) {
        return switch (this) {
            case Checking _ -> check().onFetched(fetched);
            case Skipping _ -> skip().onFetched(fetched, mirror);
            default -> transfer().onFetched(fetched, mirror);
        };
    }

    default RewrittenBatches nextWrite() {
        return this instanceof Skipping ? skip().nextWrite() : transfer().nextWrite();
    }

    default StepResult onWritten() {
        return this instanceof Skipping ? skip().onWritten() : transfer().onWritten();
    }

    /// See [PartitionCopy#hasTurn].
    default boolean hasTurn(KnownOffsets known) {
        return switch (this) {
            case Transferring _ -> transfer().hasTurn();
            case Active _ -> known.end() != 0 && known.isFarBehind(known.next());
            case WithoutLeaders _, Halted _ -> false;
        };
    }

    default Leaders leaders() {
        throw lacks("leaders");
    }

    default HistoryCheck check() {
        throw lacks("history check");
    }

    default LogStartSkip skip() {
        throw lacks("records to skip");
    }

    default Transfer transfer() {
        throw lacks("transfer");
    }

    private BrokenInvariantException lacks(String part) {
        return new BrokenInvariantException("the state %s has no %s".formatted(this, part));
    }

    /// The leaders of the partition in both clusters.
    record Leaders(LeaderRoute source, LeaderRoute target) {}

    /// A state in which both leaders are known, so that requests can be sent.
    sealed interface Active extends CopyState {}

    /// A state after the copy has passed a [HistoryCheck].
    sealed interface Transferring extends Active {}

    /// A state in which a [HistoryCheck] decides which request is sent.
    sealed interface Checking extends Active {}

    /// One of the clusters has no leader for the partition.
    record WithoutLeaders() implements CopyState {}

    /// Waits after an error.
    ///
    /// @param untilMs a monotonic time
    record BackingOff(Leaders leaders, long untilMs) implements Active {}

    /// Finds the end of the copy, and checks that the source continues it.
    record Verifying(Leaders leaders, HistoryCheck check) implements Checking {}

    /// Moves the copy to the source's log start offset, which has overtaken it.
    record Skipping(Leaders leaders, LogStartSkip skip) implements Active {}

    /// The copy is empty and has many offsets to copy, so it waits for [FirstCopies].
    record AwaitingTurn(Leaders leaders, Transfer transfer) implements Transferring {}

    /// Fetches and writes batches.
    record Copying(Leaders leaders, Transfer transfer) implements Transferring {}

    /// Verifies the copy again before it writes batches that may come from a recreated topic. The
    /// batches are kept, so that a copier whose fetches are always far apart still advances.
    record Reverifying(Leaders leaders, HistoryCheck check, Transfer transfer)
            implements Checking, Transferring {}

    /// Copying has ended permanently.
    record Halted(String reason) implements CopyState {}
}
