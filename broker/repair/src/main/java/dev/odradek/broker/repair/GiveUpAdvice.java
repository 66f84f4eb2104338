package dev.odradek.broker.repair;

import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.repair.RepairResult.Failed;
import dev.odradek.broker.repair.RepairResult.Lost;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.InternalTopics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Tells the operator what damage without a repair stops, and the command that ends the wait.
record GiveUpAdvice(OtherReplicas replicas, PartitionLog log) {
    /// One command covers adjacent ranges. For the only replica it covers all of them, because no
    /// damage in between could be repaired either.
    ///
    /// @param losses in offset order
    List<Failed> forLosses(List<Lost> losses) {
        boolean isOnlyReplica = replicas.of(log).isEmpty();
        var advice = new ArrayList<Failed>();
        for (int i = 0; i < losses.size(); ) {
            Lost first = losses.get(i++);
            long untilOffset =
                    isOnlyReplica
                            ? Math.max(first.untilOffset(), endOfDamage())
                            : first.untilOffset();
            while (i < losses.size() && losses.get(i).fromOffset() <= untilOffset) {
                untilOffset = Math.max(untilOffset, losses.get(i++).untilOffset());
            }
            String line =
                    "Failed to repair %s: %s. %s. Restore the file from a backup, or delete the damaged records at offsets %s to %s for good with: %s"
                            .formatted(
                                    first.file(),
                                    first.reason(),
                                    effect(),
                                    first.fromOffset(),
                                    untilOffset - 1,
                                    command(first.fromOffset(), untilOffset));
            advice.add(new Failed(line, Obstacle.NO_INTACT_COPY));
        }
        return advice;
    }

    /// For a compacted log of which no replica is intact as a whole.
    Optional<Failed> forMix() {
        String format =
                "Failed to repair %s: the other replicas may have compacted %s differently, and are damaged elsewhere. %s. Take their records anyway, which may bring back deleted keys and gives up a range with transactions, with: %s";
        return log.repair().unavailable().stream()
                .findFirst()
                .map(range ->
                        format.formatted(
                                log.directory(),
                                range.offsets(),
                                effect(),
                                command(range.fromOffset(), range.untilOffset())))
                .map(line -> new Failed(line, Obstacle.DIFFERENT_BATCHES));
    }

    private long endOfDamage() {
        return log.repair().unavailable().stream()
                .mapToLong(DamagedRange::untilOffset)
                .max()
                .orElse(0);
    }

    private String effect() {
        if (InternalTopics.isInternal(log.topicPartition().topic())) {
            return "No coordinator can load this partition, so all its groups or transactions are unavailable unless it was loaded before";
        }
        long committedEnd = log.repair().committedReadsEnd();
        boolean stopsEarlier =
                log.repair().unavailable().stream()
                        .allMatch(range -> range.fromOffset() > committedEnd);
        return stopsEarlier
                ? "The outcome of a transaction is unknown, so read_committed consumers already wait at offset "
                        + committedEnd
                : "All other offsets are served, but a reader of the whole log waits there";
    }

    private String command(long fromOffset, long untilOffset) {
        return replicas.commandToGiveUp(
                new PartitionRange(ClusterReplicas.idOf(log), fromOffset, untilOffset - 1));
    }
}
