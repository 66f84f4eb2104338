package dev.odradek.controller.decision;

import dev.odradek.raft.record.VersionedRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a request leads to.
///
/// @param records to append; when there are none, the response holds as soon as what it is based on
///   is committed
/// @param response given when the records are committed
/// @param isAtomic the records stand or fall together; others may be split over several batches, in
///   their order
/// @param errand done before the request is decided anew; null when there is none
public record Decision<R>(
        List<VersionedRecord> records, R response, boolean isAtomic, @Nullable Errand<R> errand) {
    /// Something that must be done first, elsewhere than in the metadata records.
    public interface Errand<R> {
        /// @param epoch in which this node leads
        /// @param done told once, on any thread: the response when it failed, empty when the
        ///   request is to be decided anew
        void run(int epoch, Consumer<Optional<R>> done);
    }

    public Decision {
        records = List.copyOf(records);
    }

    private Decision(List<VersionedRecord> records, R response, boolean isAtomic) {
        this(records, response, isAtomic, null);
    }

    /// Not decided yet.
    ///
    /// @param placeholder not given to anyone
    public static <R> Decision<R> after(Errand<R> errand, R placeholder) {
        return new Decision<>(List.of(), placeholder, true, errand);
    }

    public static <R> Decision<R> atomic(List<VersionedRecord> records, R response) {
        return new Decision<>(records, response, true);
    }

    public static <R> Decision<R> of(List<VersionedRecord> records, R response) {
        return new Decision<>(records, response, false);
    }

    /// Nothing changes.
    public static <R> Decision<R> answer(R response) {
        return new Decision<>(List.of(), response, true);
    }
}
