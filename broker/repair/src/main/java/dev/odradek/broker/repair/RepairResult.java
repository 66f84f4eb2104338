package dev.odradek.broker.repair;

/// The result of one attempt to repair a segment or a log.
sealed interface RepairResult {
    record Repaired() implements RepairResult {}

    /// Nothing was damaged, or the log has changed meanwhile.
    record Unchanged() implements RepairResult {}

    /// @param line the message for the operator
    record Failed(String line, Obstacle obstacle) implements RepairResult {
        Failed(Object subject, String reason, Obstacle obstacle) {
            this(
                    "Failed to repair %s: %s. The file is kept, and the repair is retried"
                            .formatted(subject, reason),
                    obstacle);
        }
    }

    enum Obstacle {
        /// Every other copy is damaged there too.
        NO_INTACT_COPY,
        /// The other replicas have other batches there.
        DIFFERENT_BATCHES,
        OTHER
    }
}
