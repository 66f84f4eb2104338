package dev.odradek.broker.repair;

import java.nio.file.Path;

/// The result of one attempt to repair a segment or a log.
sealed interface RepairResult {
    record Repaired() implements RepairResult {}

    /// Nothing was damaged, or the log has changed meanwhile.
    record Unchanged() implements RepairResult {}

    /// No other replica has the batch at `fromOffset`.
    ///
    /// @param untilOffset the end of its damaged range
    record Lost(Path file, String reason, long fromOffset, long untilOffset)
            implements RepairResult {}

    /// @param line the message for the operator
    record Failed(String line, Obstacle obstacle) implements RepairResult {
        Failed(Object subject, String reason, Obstacle obstacle) {
            this(
                    "Failed to repair %s: %s. The file is kept, and the repair is %s"
                            .formatted(
                                    subject,
                                    reason,
                                    obstacle == Obstacle.FAILED_ASSERTION
                                            ? "abandoned until this broker restarts. To copy this replica again instead, see \"Replace a damaged replica\" in the disk runbook"
                                            : "retried"),
                    obstacle);
        }
    }

    enum Obstacle {
        /// Every other copy is damaged there too.
        NO_INTACT_COPY,
        /// The other replicas have other batches there.
        DIFFERENT_BATCHES,
        /// The source of a whole copy is damaged somewhere.
        SOURCE_DAMAGED,
        /// The repair has a bug, so another attempt might install wrong data.
        FAILED_ASSERTION,
        OTHER
    }
}
