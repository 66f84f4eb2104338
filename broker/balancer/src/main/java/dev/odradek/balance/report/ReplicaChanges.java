package dev.odradek.balance.report;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds the replicas whose figures differ enough from the reported ones to be sent again.
final class ReplicaChanges {
    private static final double SIZE_TOLERANCE = 0.01;
    private static final double RATE_TOLERANCE = 0.03;

    /// Ranks rates among sizes: a rate weighs as much as the bytes of this many seconds.
    private static final double RATE_WEIGHT_SECONDS = 600;

    private record Change(ReplicaReport replica, double weight) {}

    private ReplicaChanges() {}

    /// Returns the changes from `reported` to `measured`, largest first.
    static List<ReplicaReport> between(ReplicaTable reported, ReplicaTable measured) {
        var changes = new ArrayList<Change>();
        int reportedRow = 0;
        int measuredRow = 0;
        while (reportedRow < reported.size() || measuredRow < measured.size()) {
            int order;
            if (reportedRow == reported.size() || measuredRow == measured.size()) {
                order = reportedRow == reported.size() ? 1 : -1;
            } else {
                order =
                        ReplicaReport.BY_PARTITION.compare(
                                reported.get(reportedRow), measured.get(measuredRow));
            }
            PartitionId partition =
                    (order < 0 ? reported.get(reportedRow) : measured.get(measuredRow)).partition();
            ReplicaReport before =
                    order <= 0 ? reported.get(reportedRow++) : ReplicaReport.removed(partition);
            ReplicaReport after =
                    order >= 0 ? measured.get(measuredRow++) : ReplicaReport.removed(partition);
            if (before.role() != after.role()
                    || hasCopied(before, after)
                    || differs(before.load(), after.load())) {
                changes.add(new Change(after, weight(before.load(), after.load())));
            }
        }
        changes.sort(Comparator.comparingDouble(Change::weight).reversed());
        return changes.stream().map(Change::replica).toList();
    }

    /// The controller takes a copy whose reported size stays the same for stuck.
    private static boolean hasCopied(ReplicaReport before, ReplicaReport after) {
        return after.role() == ReplicaRole.CATCHING_UP
                && before.load().sizeBytes() != after.load().sizeBytes();
    }

    private static boolean differs(ReplicaLoad before, ReplicaLoad after) {
        return differs(before.sizeBytes(), after.sizeBytes(), SIZE_TOLERANCE)
                || differs(before.bytesInPerSecond(), after.bytesInPerSecond(), RATE_TOLERANCE)
                || differs(before.bytesOutPerSecond(), after.bytesOutPerSecond(), RATE_TOLERANCE);
    }

    private static boolean differs(long before, long after, double tolerance) {
        return distance(before, after) > tolerance * (double) after;
    }

    private static double weight(ReplicaLoad before, ReplicaLoad after) {
        double rates =
                distance(before.bytesInPerSecond(), after.bytesInPerSecond())
                        + distance(before.bytesOutPerSecond(), after.bytesOutPerSecond());
        return distance(before.sizeBytes(), after.sizeBytes()) + RATE_WEIGHT_SECONDS * rates;
    }

    private static double distance(long a, long b) {
        return (double) Math.abs(a - b);
    }
}
