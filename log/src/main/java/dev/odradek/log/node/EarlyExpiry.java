package dev.odradek.log.node;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.EntryKind;
import dev.odradek.log.producer.ProducerBudget;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// One pass over the logs of a node that applies the [ProducerBudget].
///
/// It takes the entries of each kind from the logs that have the most of them, so that a partition
/// without a leak keeps its producers. Each log is told how much it may keep, not how much it must
/// drop, so passes may overlap.
final class EarlyExpiry {
    /// @param bytes by the ordinal of [EntryKind]
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Usage(PartitionLog log, long[] bytes) {
        long of(EntryKind kind) {
            return bytes[kind.ordinal()];
        }
    }

    private final ProducerBudget budget;
    private final BiConsumer<PartitionLog, Runnable> executor;
    private final List<Usage> all;
    private long totalBytes;

    /// @param executor runs a task that takes the write lock of a log
    EarlyExpiry(
            ProducerBudget budget,
            Stream<PartitionLog> logs,
            BiConsumer<PartitionLog, Runnable> executor) {
        this.budget = budget;
        this.executor = executor;
        this.all =
                logs.filter(log -> log.producerCount() > 0)
                        .sorted(Comparator.comparing(PartitionLog::directory))
                        .map(log -> new Usage(log, log.maintenance().producerBytes()))
                        .toList();
        // Not the budget's figure: these logs must not pay for one that is still loading.
        this.totalBytes = all.stream().flatMapToLong(each -> LongStream.of(each.bytes)).sum();
    }

    void run() {
        if (totalBytes > budget.eighths(6)) {
            shrink(_ -> true, EntryKind.COPIED, budget.eighths(5), 0);
            shrink(_ -> true, EntryKind.IDLE, budget.eighths(5), 0);
            shrink(_ -> true, EntryKind.IDLE_TRANSACTIONAL, budget.eighths(5), budget.eighths(2));
        }
        if (totalBytes > budget.eighths(8)) {
            shrink(_ -> true, EntryKind.JUST_IDLE, budget.eighths(5), 0);
        }
        if (totalBytes > budget.eighths(8)) {
            shrinkRecent(log -> !log.maintenance().isLeader(), budget.eighths(7));
        }
        if (totalBytes > budget.eighths(10)) {
            shrinkRecent(log -> log.maintenance().isLeader(), budget.eighths(9));
        }
    }

    private void shrinkRecent(Predicate<PartitionLog> isSelected, long targetBytes) {
        shrink(isSelected, EntryKind.RECENT, targetBytes, budget.eighths(1));
        shrink(isSelected, EntryKind.RECENT_TRANSACTIONAL, targetBytes, budget.eighths(1));
    }

    /// Drops entries of one kind until all entries together have the target size.
    ///
    /// @param reservedBytes the size that the kind keeps in any case, because it is not the cause
    private void shrink(
            Predicate<PartitionLog> isSelected,
            EntryKind kind,
            long targetBytes,
            long reservedBytes) {
        List<Usage> smallestFirst =
                all.stream()
                        .filter(each -> isSelected.test(each.log) && !each.log.isStalled())
                        .sorted(Comparator.comparingLong(each -> each.of(kind)))
                        .toList();
        long kindBytes = smallestFirst.stream().mapToLong(each -> each.of(kind)).sum();
        long roomBytes = Math.max(reservedBytes, kindBytes - (totalBytes - targetBytes));
        for (int i = 0; i < smallestFirst.size(); i++) {
            Usage usage = smallestFirst.get(i);
            long keptBytes = Math.min(usage.of(kind), roomBytes / (smallestFirst.size() - i));
            if (keptBytes < usage.of(kind)) {
                executor.accept(
                        usage.log,
                        () -> usage.log.maintenance().expireProducersEarly(kind, keptBytes));
            }
            roomBytes -= keptBytes;
            totalBytes -= usage.of(kind) - keptBytes;
        }
    }
}
