package dev.odradek.log.recover;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;

/// How a log that is being opened determines its log start offset. Source: Kafka 4.4.0 LogLoader.
public enum StartRule {
    /// The log has no remote records, so it starts no earlier than its first segment.
    LOCAL,
    /// The log may have remote records, and the checkpoint lists it. An entry that is behind loses
    /// nothing: the leader, or the expiry of remote segments, advances the offset again.
    CHECKPOINT,
    /// The log may have remote records, but the checkpoint does not list it, because it was not
    /// tiered when the file was written or the file is lost. Its leader epochs are cut only at the
    /// log start offset, so they reach back at least that far. Kafka assumes offset 0 instead.
    EPOCHS,
    /// Like [#EPOCHS], but the leader epochs are lost too. The log starts at offset 0, until the
    /// leader or the remote log metadata shows a later start. A guess that is too high would delete
    /// the records before it on all replicas.
    UNKNOWN;

    /// @param checkpointed the checkpointed log start offset, or 0
    /// @param firstBaseOffset the base offset of the first local segment
    long startOffset(long checkpointed, long firstBaseOffset, LeaderEpochs epochs) {
        return switch (this) {
            case LOCAL -> Math.max(checkpointed, firstBaseOffset);
            case CHECKPOINT -> checkpointed;
            case UNKNOWN -> 0;
            case EPOCHS -> {
                EpochEntry earliest = epochs.earliest();
                yield earliest == null
                        ? firstBaseOffset
                        : Math.min(earliest.startOffset(), firstBaseOffset);
            }
        };
    }
}
