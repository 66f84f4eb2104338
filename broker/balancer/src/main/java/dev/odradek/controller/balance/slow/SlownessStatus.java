package dev.odradek.controller.balance.slow;

import java.util.List;

/// The slow brokers and stalled log directories. Immutable. The counters are totals since this
/// process started.
///
/// @param brokers the affected brokers, ordered by ID
/// @param demotions how often a slow broker was demoted
/// @param stalls how often a log directory was reported as stalled
/// @param leadersMoved the leaderships that were taken from slow brokers and stalled directories
///   without a handover
/// @param leadersReturned the leaderships that were given back without a handover
public record SlownessStatus(
        List<Broker> brokers,
        long demotions,
        long stalls,
        long leadersMoved,
        long leadersReturned) {
    public static final SlownessStatus NONE = new SlownessStatus(List.of(), 0, 0, 0, 0);

    public SlownessStatus {
        brokers = List.copyOf(brokers);
    }

    public enum State {
        /// The broker is slow but keeps its leaderships, because another broker is demoted or the
        /// mode is `advise`.
        SLOW,
        /// The broker is slow, and leads only where no better replica can.
        DEMOTED,
        /// A log directory is stalled. Unless the mode is `advise`, its leaderships have moved.
        STALLED,
        /// No other broker can fetch from the broker. Unless the mode is `advise`, it leads only
        /// where no other replica can.
        UNREACHABLE,
        /// The symptoms have ended, but not for long enough.
        RECOVERING,
        /// The broker is getting its leaderships back.
        RETURNING
    }

    /// @param sinceMs the controller's monotonic time at which the symptoms began
    /// @param reason the latest symptoms, in a sentence for the operator
    /// @param stalledDirectories the paths of the log directories that are stalled at present
    public record Broker(
            int id, State state, long sinceMs, String reason, List<String> stalledDirectories) {
        public Broker {
            stalledDirectories = List.copyOf(stalledDirectories);
        }
    }
}
