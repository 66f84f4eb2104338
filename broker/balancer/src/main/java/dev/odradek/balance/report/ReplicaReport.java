package dev.odradek.balance.report;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import java.util.Comparator;

/// The figures of one replica. None is negative.
public record ReplicaReport(PartitionId partition, ReplicaRole role, ReplicaLoad load) {
    static final Comparator<ReplicaReport> BY_PARTITION =
            Comparator.comparing(ReplicaReport::partition);

    private static final ReplicaLoad NO_LOAD = new ReplicaLoad(0, 0, 0);

    public static ReplicaReport removed(PartitionId partition) {
        return new ReplicaReport(partition, ReplicaRole.REMOVED, NO_LOAD);
    }
}
