package dev.odradek.broker.mirror.compare;

import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Locale;

/// One result of a [ClusterComparison].
///
/// @param detail completes a sentence that begins with the subject
/// @param isRetriable whether another comparison may not find it although nobody has intervened, as
///   after stale metadata or while the copier applies a change
/// @param count the number of affected records, offsets or partitions, or 0 if none applies
/// @param offsets the ranges that contain the affected records
public record ComparisonFinding(
        Verdict verdict,
        Kind kind,
        Subject subject,
        String detail,
        boolean isRetriable,
        long count,
        List<Range> offsets) {

    public enum Verdict {
        /// The target differs from the source, and copying will not correct it.
        DIFFERENCE,
        /// The comparison was not possible.
        UNVERIFIED,
        /// The target is behind, and a running copier will catch up.
        LAG,
        /// The clusters are not alike, but need not be.
        NOTE;

        public boolean isFailure() {
            return this == DIFFERENCE || this == UNVERIFIED;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum Kind {
        SELECTION,
        TOPIC,
        PARTITION_COUNT,
        CONFIG,
        REPLICATION,
        LOG_START,
        LOG_END,
        RECORDS,
        MISSING_RECORDS,
        EXTRA_RECORDS,
        CHANGED_RECORDS,
        DELETED_KEYS,
        TRANSACTIONS,
        GROUP_OFFSETS,
        GROUP_METADATA,
        SHARE_GROUP;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// A topic, a partition or a group.
    ///
    /// @param name the name of the topic or group
    /// @param partition -1 unless the subject is a partition
    public record Subject(boolean isGroup, String name, int partition) {
        public static Subject topic(String name) {
            return new Subject(false, name, -1);
        }

        public static Subject group(String id) {
            return new Subject(true, id, -1);
        }

        static Subject of(TopicPartition partition) {
            return new Subject(false, partition.topic(), partition.partition());
        }

        public ComparisonFinding finding(Verdict verdict, Kind kind, String detail) {
            return new ComparisonFinding(verdict, kind, this, detail, false, 0, List.of());
        }

        public String noun() {
            return isGroup ? "Group" : partition < 0 ? "Topic" : "Partition";
        }

        @Override
        public String toString() {
            return partition < 0 ? name : name + "-" + partition;
        }
    }

    /// Consecutive offsets, including both ends.
    public record Range(long first, long last) {
        @Override
        public String toString() {
            return first == last ? Long.toString(first) : first + " to " + last;
        }
    }

    public String message() {
        return subject.noun() + " " + subject + " " + detail;
    }

    ComparisonFinding as(Verdict other) {
        return new ComparisonFinding(other, kind, subject, detail, isRetriable, count, offsets);
    }

    ComparisonFinding retriable(boolean mayClear) {
        return new ComparisonFinding(verdict, kind, subject, detail, mayClear, count, offsets);
    }

    ComparisonFinding affecting(long affected, List<Range> ranges) {
        return new ComparisonFinding(verdict, kind, subject, detail, isRetriable, affected, ranges);
    }

    boolean isRetriableFailure() {
        return verdict.isFailure() && isRetriable;
    }

    /// Returns a count with its noun, such as "1 record" or "2 records".
    static String counted(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }
}
