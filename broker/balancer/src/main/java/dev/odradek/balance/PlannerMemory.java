package dev.odradek.balance;

import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The timers that one plan passes to the next. They are never stored, so a new controller starts
/// with [#EMPTY] and waits again.
///
/// @param unevenSinceMs the time since which each goal has been outside its tolerance
/// @param movedMs the time at which each partition was last moved, within the past hour
/// @param heldUntilMs the time before which no goal moves a partition
/// @param lostSinceMs the time since which each broker has had lost replicas without being fenced,
///   because it is unregistered or has withdrawn them from a full or stalled directory
/// @param baselines the disk baseline of each broker
/// @param sizes the sizes of the partitions that are moving, or have just moved
public record PlannerMemory(
        Map<Goal, Long> unevenSinceMs,
        PSortedMap<PartitionId, Long> movedMs,
        PSortedMap<PartitionId, Long> heldUntilMs,
        Map<Integer, Long> lostSinceMs,
        Map<Integer, DiskBaseline> baselines,
        Map<PartitionId, SourceSize> sizes) {
    public static final PlannerMemory EMPTY =
            new PlannerMemory(
                    Map.of(), TreePMap.empty(), TreePMap.empty(), Map.of(), Map.of(), Map.of());

    /// The space on a broker's volumes that its replicas do not account for. A replica that has
    /// moved away stays in the figures, and on the disk, for a while. The planner would take it for
    /// foreign data and move more, so it keeps using the last value from before the move.
    ///
    /// @param foreignBytes by the ID of the volume's first directory
    /// @param heldUntilMs figures that arrive before this time do not replace the baseline
    public record DiskBaseline(Map<Uuid, Double> foreignBytes, long measuredMs, long heldUntilMs) {
        /// Exceeds the default `log.segment.delete.delay.ms` by more than a reporting interval.
        private static final long HOLD_MS = 3 * 60_000;

        /// Returns this baseline for a broker that a replica is leaving at `nowMs`.
        public DiskBaseline heldFrom(long nowMs) {
            return new DiskBaseline(foreignBytes, measuredMs, nowMs + HOLD_MS);
        }
    }

    /// The size of a partition on the replicas from which a move copies it. Once those have left,
    /// the only figures may be those that a new replica took during the copy.
    ///
    /// @param sources the brokers that had the whole partition
    public record SourceSize(long bytes, List<Integer> sources, long expiresMs) {}

    /// Returns this memory with the `moves` that the controller started at `nowMs`.
    public PlannerMemory started(List<Move> moves, long nowMs) {
        var held = new TreeMap<>(baselines);
        for (Move move : moves) {
            for (int id : move.change().sources()) {
                held.computeIfPresent(id, (_, baseline) -> baseline.heldFrom(nowMs));
            }
        }
        return new PlannerMemory(
                        unevenSinceMs,
                        movedMs,
                        heldUntilMs,
                        lostSinceMs,
                        Collections.unmodifiableMap(held),
                        sizes)
                .touched(moves.stream().map(Move::partition).toList(), nowMs);
    }

    /// Returns this memory with `partitions` moved at `nowMs`, by the balancer or an operator.
    public PlannerMemory touched(Collection<PartitionId> partitions, long nowMs) {
        var moved = with(movedMs, partitions, nowMs);
        return new PlannerMemory(unevenSinceMs, moved, heldUntilMs, lostSinceMs, baselines, sizes);
    }

    /// Returns this memory with `partitions` excluded from every goal before `untilMs`.
    public PlannerMemory held(Collection<PartitionId> partitions, long untilMs) {
        var held = with(heldUntilMs, partitions, untilMs);
        return new PlannerMemory(unevenSinceMs, movedMs, held, lostSinceMs, baselines, sizes);
    }

    private static PSortedMap<PartitionId, Long> with(
            PSortedMap<PartitionId, Long> times, Collection<PartitionId> partitions, Long timeMs) {
        for (PartitionId partition : partitions) {
            times = times.plus(partition, timeMs);
        }
        return times;
    }
}
