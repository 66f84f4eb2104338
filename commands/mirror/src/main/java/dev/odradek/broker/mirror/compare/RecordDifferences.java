package dev.odradek.broker.mirror.compare;

import static dev.odradek.broker.mirror.compare.ComparisonFinding.counted;

import dev.odradek.broker.mirror.compare.ComparisonFinding.Kind;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Subject;
import dev.odradek.broker.mirror.compare.ComparisonFinding.Verdict;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The differing records of one partition, which become one finding for each cause.
final class RecordDifferences {
    enum Cause {
        MISSING(Verdict.DIFFERENCE, Kind.MISSING_RECORDS, "lacks %s on the target, %s"),
        EXTRA(Verdict.DIFFERENCE, Kind.EXTRA_RECORDS, "has %s only on the target, %s"),
        CHANGED(
                Verdict.DIFFERENCE,
                Kind.CHANGED_RECORDS,
                "has %s with another key, value, timestamp or headers on the target, %s"),
        DELETED_KEY(
                Verdict.DIFFERENCE,
                Kind.DELETED_KEYS,
                "keeps %s on the target whose key was deleted on the source, %s"),
        OUTCOME(
                Verdict.DIFFERENCE,
                Kind.TRANSACTIONS,
                "has %s whose transaction has another outcome on the target, %s"),
        DELETED_AFTER_STOP(
                Verdict.UNVERIFIED,
                Kind.MISSING_RECORDS,
                "lacks %s on the target, %s. Their keys may have been deleted there after the stop, which compaction has made impossible to tell"),
        OUTPACED(
                Verdict.UNVERIFIED,
                Kind.RECORDS,
                "has %s in only one cluster, %s, and grows too fast to search for later records of their keys. Raise --rate, or compare again later");

        private final Verdict verdict;
        private final Kind kind;
        private final String format;

        Cause(Verdict verdict, Kind kind, String format) {
            this.verdict = verdict;
            this.kind = kind;
            this.format = format;
        }
    }

    private final Map<Cause, OffsetRanges> offsets = new EnumMap<>(Cause.class);

    void add(Cause cause, long offset) {
        of(cause).add(offset, offset, 1);
    }

    void addAll(Cause cause, OffsetRanges ranges) {
        if (!ranges.isEmpty()) {
            of(cause).addAll(ranges);
        }
    }

    private OffsetRanges of(Cause cause) {
        return offsets.computeIfAbsent(cause, _ -> new OffsetRanges());
    }

    boolean isEmpty() {
        return offsets.isEmpty();
    }

    List<ComparisonFinding> findings(Subject partition) {
        return offsets.entrySet().stream()
                .map(each -> finding(partition, each.getKey(), each.getValue()))
                .toList();
    }

    private static ComparisonFinding finding(Subject partition, Cause cause, OffsetRanges ranges) {
        String detail = cause.format.formatted(counted(ranges.count(), "record"), ranges);
        return partition
                .finding(cause.verdict, cause.kind, detail)
                .affecting(ranges.count(), ranges.ranges());
    }
}
