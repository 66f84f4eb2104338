package dev.odradek.controller.decision;

import dev.odradek.raft.record.VersionedRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The result of handling a controller request.
///
/// @param records the records to append; if empty, the response is sent as soon as the state that
///   it is based on is committed
/// @param response the response to send when the records are committed
/// @param isAtomic whether the records must be in one batch; otherwise they may be split over
///   several batches, in order
/// @param prerequisite an action to run before the request is decided again, or null
public record Decision<R>(
        List<VersionedRecord> records,
        R response,
        boolean isAtomic,
        @Nullable Prerequisite<R> prerequisite) {
    /// An action that must complete first and is not expressed in metadata records.
    public interface Prerequisite<R> {
        /// @param epoch the epoch in which this node is the leader
        /// @param done called once, on any thread: with the error response if the action failed, or
        ///   empty if the request should be decided again
        void run(int epoch, Consumer<Optional<R>> done);

        /// Returns how the request is decided afterwards, given how it was decided `before`.
        default Function<ClusterView, Decision<R>> next(Function<ClusterView, Decision<R>> before) {
            return before;
        }
    }

    public Decision {
        records = List.copyOf(records);
    }

    private Decision(List<VersionedRecord> records, R response, boolean isAtomic) {
        this(records, response, isAtomic, null);
    }

    /// Defers the decision until an action has completed.
    ///
    /// @param placeholder a response that is never sent
    public static <R> Decision<R> after(Prerequisite<R> prerequisite, R placeholder) {
        return new Decision<>(List.of(), placeholder, true, prerequisite);
    }

    public static <R> Decision<R> atomic(List<VersionedRecord> records, R response) {
        return new Decision<>(records, response, true);
    }

    public static <R> Decision<R> of(List<VersionedRecord> records, R response) {
        return new Decision<>(records, response, false);
    }

    /// Returns a decision without records.
    public static <R> Decision<R> responseOnly(R response) {
        return new Decision<>(List.of(), response, true);
    }
}
