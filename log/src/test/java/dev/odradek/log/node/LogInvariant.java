package dev.odradek.log.node;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import org.jspecify.annotations.Nullable;

/// The invariants of [LogSchedule] and the other schedules of this package.
enum LogInvariant implements NamedInvariant {
    /// A log that was flushed still exists after a crash, with its topic ID.
    FLUSHED_LOG_KEPT,
    /// A log still has its flushed records after a power cut, and all after a process crash.
    FLUSHED_RECORDS_KEPT,
    /// Recovery finds the records that were appended, without gaps, and no truncated ones.
    RECOVERED_RECORDS_MATCH,
    /// Recovery does not move the log start offset before its checkpoint.
    LOG_START_KEPT,
    /// The start of a tiered log advances only by retention or on request.
    REMOTE_RECORDS_KEPT,
    /// Every offset between the start and the local start of a tiered log has been copied.
    REMOTE_RECORDS_EXIST,
    /// The recovered high watermark is at least its checkpoint, and at most its highest earlier
    /// value.
    HIGH_WATERMARK_KEPT,
    /// A second recovery finds what the first one found.
    RECOVERY_REPEATABLE,
    /// The records and offsets of a running log are those of the model.
    CONTENT_MATCHES,
    /// The leader epochs are those of the batches.
    EPOCHS_MATCH,
    /// The producer state is that of the batches.
    PRODUCERS_MATCH,
    /// Lookups by offset and by timestamp find the right record.
    LOOKUPS_MATCH,
    /// Fetches list exactly the transactions that were aborted.
    ABORTED_TRANSACTIONS_MATCH,
    /// The cleaner removes only obsolete records, and all of them below its checkpoint.
    COMPACTION_CORRECT;

    /// Reports a failed assertion as a violation of this invariant.
    void check(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            throw ViolationException.causedBy(this, e);
        }
    }

    void check(boolean holds, String format, @Nullable Object... values) {
        ViolationException.check(holds, this, format, values);
    }
}
