package dev.odradek.log.node;

/// Writes a checkpoint in every online directory, as their timers do.
record AllCheckpoints(LogDirectories logs) {
    static AllCheckpoints of(LogDirectories logs) {
        return new AllCheckpoints(logs);
    }

    void writeRecoveryPoints() {
        logs.online().forEach(logs.checkpoints()::writeRecoveryPoints);
    }

    void writeLogStarts() {
        logs.online().forEach(logs.checkpoints()::writeLogStarts);
    }

    void writeHighWatermarks() {
        logs.online().forEach(logs.checkpoints()::writeHighWatermarks);
    }
}
