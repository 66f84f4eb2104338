package dev.odradek.broker.mirror.compare;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import dev.odradek.broker.mirror.compare.RecordDifferences.Cause;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Compares the records of one partition: all of them, or a sample of the first and the last.
///
/// A [LogMerge] compares a range, and a [KeyComparison] then judges the records that compaction may
/// have removed. That needs all later records, so a sample judges them only if it reaches the end.
final class PartitionComparison {
    /// The factor by which the last sample grows while it contains no record that both clusters
    /// have.
    private static final int TAIL_GROWTH = 8;

    private final LogPair logs;
    private final ComparedRange range;
    private final ComparisonOptions options;
    private final Lanes manyKeys;
    private final RecordDifferences differences = new RecordDifferences();
    private @Nullable LogMerge merge;
    private long position;
    private long equalRecords;

    /// @param manyKeys a single lane, which lets one partition at a time use the memory for
    ///   [ComparisonOptions#keysMax] keys
    PartitionComparison(
            LogPair logs, ComparedRange range, ComparisonOptions options, Lanes manyKeys) {
        this.logs = logs;
        this.range = range;
        this.options = options;
        this.manyKeys = manyKeys;
        this.position = range.from();
    }

    CompletableFuture<List<ComparisonFinding>> run() {
        return compare(range)
                .thenCompose(_ -> compareTail(position, LogMerge.TAIL_OFFSETS))
                .handle((_, failure) -> findings(failure));
    }

    long finishedOffsets() {
        return (merge == null ? position : merge.position()) - range.from();
    }

    long equalRecords() {
        return equalRecords + (merge == null ? 0 : merge.equalRecords());
    }

    private List<ComparisonFinding> findings(@Nullable Throwable failure) {
        Subject subject = Subject.of(range.partition());
        var findings = new ArrayList<>(differences.findings(subject));
        if (failure != null) {
            String detail = "was not compared completely. " + MirrorException.reason(failure);
            findings.add(
                    subject.finding(Verdict.UNVERIFIED, Kind.RECORDS, detail)
                            .retriable(MirrorException.isRetriable(failure)));
        }
        return findings;
    }

    /// Samples the last `offsets` offsets, or more until one of their records is in both clusters.
    ///
    /// @param floor the offset before which the partition is already compared
    private CompletableFuture<Boolean> compareTail(long floor, long offsets) {
        if (floor == range.until()) {
            return completedFuture(true);
        }
        long from = Math.max(floor, range.until() - offsets);
        long equalBefore = equalRecords;
        return compare(range.startingAt(from))
                .thenCompose(_ -> {
                    boolean isDone =
                            equalRecords > equalBefore
                                    || !differences.isEmpty()
                                    || from == floor
                                    || position < range.until();
                    long grown = Math.min(offsets, Long.MAX_VALUE / TAIL_GROWTH) * TAIL_GROWTH;
                    return isDone ? completedFuture(true) : compareTail(floor, grown);
                });
    }

    /// Compares a range, or as much of it as fits into a sample, and moves [#position] there.
    private CompletableFuture<?> compare(ComparedRange part) {
        var keys = new KeyHashes(Long.MIN_VALUE, logs.plan().firstKeysMax());
        var started = new LogMerge(logs, part, differences, keys);
        merge = started;
        return started.run()
                .whenComplete((_, _) -> {
                    position = started.position();
                    equalRecords += started.equalRecords();
                    merge = null;
                })
                .thenCompose(this::confirmOutcomes)
                .thenAccept(outcomes -> differences.addAll(Cause.OUTCOME, outcomes))
                .thenCompose(_ ->
                        position < part.until() ? completedFuture(true) : compareKeys(part, keys));
    }

    /// Compares differing transactions of a compacted partition again until the first of them stays
    /// the same, because a cleaner may have removed a transaction between the reads of its records
    /// and of its marker.
    private CompletableFuture<OffsetRanges> confirmOutcomes(OffsetRanges outcomes) {
        if (outcomes.isEmpty() || !range.isCompacted()) {
            return completedFuture(outcomes);
        }
        long first = outcomes.first();
        var noKeys = new KeyHashes(Long.MAX_VALUE, 1);
        return mergeAgain(range.startingAt(first), noKeys)
                .thenCompose(again ->
                        again.isEmpty() || again.first() == first
                                ? completedFuture(again)
                                : confirmOutcomes(again));
    }

    private CompletableFuture<OffsetRanges> mergeAgain(ComparedRange part, KeyHashes keys) {
        return new LogMerge(logs, part, new RecordDifferences(), keys).run();
    }

    private CompletableFuture<Boolean> compareKeys(ComparedRange part, KeyHashes keys) {
        keys.seal();
        if (keys.hasDropped() && !options.isQuick()) {
            return compareManyKeys(Long.MIN_VALUE);
        }
        return new KeyComparison(logs, part, options.isQuick(), differences)
                .run(keys)
                .thenCompose(_ ->
                        keys.hasDropped() && !options.isQuick()
                                ? compareManyKeys(keys.highest() + 1)
                                : completedFuture(true));
    }

    /// Compares the keys whose hashes are at least `lowest`, in as many passes as memory requires.
    private CompletableFuture<Boolean> compareManyKeys(long lowest) {
        return manyKeys.run(1, () -> comparePass(new KeyHashes(lowest, options.keysMax())))
                .thenCompose(highest ->
                        highest == Long.MAX_VALUE
                                ? completedFuture(true)
                                : compareManyKeys(highest + 1));
    }

    /// @return the highest hash that the pass has covered
    private CompletableFuture<Long> comparePass(KeyHashes keys) {
        return mergeAgain(range, keys)
                .thenRun(keys::seal)
                .thenCompose(_ -> new KeyComparison(logs, range, false, differences).run(keys))
                .thenApply(_ -> keys.highest());
    }
}
