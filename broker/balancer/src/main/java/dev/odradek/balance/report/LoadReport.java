package dev.odradek.balance.report;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.SortedMap;

/// The changes in a [LoadSample], or as many of them as fit into a heartbeat.
///
/// @param brokerId the broker that was measured, which may differ from the sender
/// @param number greater than that of any earlier report of the sending process
/// @param base the number of the report that this one builds on, or [#NONE] if it replaces all
///   figures
/// @param endsSample false if more changes of the same sample follow
/// @param directories all directories, whether they have changed or not
/// @param replicas sorted by partition, without duplicates
public record LoadReport(
        int brokerId,
        long number,
        long base,
        boolean endsSample,
        SortedMap<Uuid, DirectoryLoad> directories,
        List<ReplicaReport> replicas) {
    /// A number that no report has.
    public static final long NONE = 0;
}
