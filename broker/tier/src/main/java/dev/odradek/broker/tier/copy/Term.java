package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.remote.PartitionId;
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

    PartitionId id() {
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
        // The epochs are read first, because they are cut only after the log start has advanced.
        return new TierCoverage(
                segments,
                log.epochs(),
                log.logStartOffset(),
                log.localStartOffset(),
                log.logEndOffset());
    }
}
