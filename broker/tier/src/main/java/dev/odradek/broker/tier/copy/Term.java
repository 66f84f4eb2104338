package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;
import java.util.function.BooleanSupplier;

/// A period in which a replica keeps its leader epoch and its topic's tiering stays enabled, or
/// stays disabled. A decision that was made in one term is never carried out in another.
@OwnedBy("the tier queue")
record Term(
        CopyContext context,
        PartitionWork work,
        Partition replica,
        Alarm alarm,
        BooleanSupplier current) {

    boolean isCurrent() {
        return current.getAsBoolean();
    }

    RemotePartitionId id() {
        return work.id();
    }

    PartitionLog log() {
        return replica.log();
    }

    void wake() {
        work.wake();
    }

    TierCoverage coverage(RemoteSegments segments) {
        PartitionLog log = log();
        // The log start is read last, because retention advances it before it cuts the epochs and
        // deletes the local segments.
        LeaderEpochs epochs = log.epochs();
        long localStart = log.localStartOffset();
        long start = log.logStartOffset();
        return new TierCoverage(
                segments, epochs, start, Math.max(start, localStart), log.logEndOffset());
    }
}
