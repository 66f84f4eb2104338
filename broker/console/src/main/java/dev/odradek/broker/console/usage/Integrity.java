package dev.odradek.broker.console.usage;

import dev.odradek.broker.node.NodeProblem;
import java.util.Locale;

/// The state of the records of a replica, partition or topic, the worst first.
public enum Integrity {
    /// Reads of some offsets fail.
    UNREADABLE,
    /// A file is damaged, but no record is known to be affected.
    DAMAGED,
    /// A broker has not responded, or has more problems than it can report.
    UNKNOWN,
    /// The topic is tiered, and a broker's calls to remote storage fail. Its local log is sound.
    STORE_FAILING,
    /// A broker runs software that reports no damage.
    UNCHECKED,
    /// No damage is known.
    INTACT;

    static Integrity of(NodeProblem.Kind kind) {
        return switch (kind) {
            case RECORDS_DAMAGED, REMOTE_RECORDS_MISSING, REMOTE_RECORDS_DAMAGED -> UNREADABLE;
            case LOG_DAMAGED -> DAMAGED;
            default -> INTACT;
        };
    }

    Integrity worse(Integrity other) {
        return compareTo(other) <= 0 ? this : other;
    }

    /// Whether damage is known, or a report about it is missing.
    public boolean isSuspect() {
        return compareTo(UNKNOWN) <= 0;
    }

    public String toJson() {
        return name().toLowerCase(Locale.ROOT);
    }
}
