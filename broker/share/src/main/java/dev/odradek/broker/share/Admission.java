package dev.odradek.broker.share;

import dev.odradek.log.ReadBound;

/// The result of requesting a turn to read a [SharePartition].
sealed interface Admission {
    enum NoTurn implements Admission {
        NOTHING_TO_READ,
        /// The state is not loaded, another fetch is reading, or the in-flight limit is reached.
        CLOSED
    }

    /// A turn to read.
    ///
    /// @param offset the fetch offset
    /// @param bound the upper bound of the read
    /// @param inFlightUntil the last offset that has been delivered before
    /// @param progress the share-partition's progress when the turn began
    record Turn(long offset, ReadBound bound, long inFlightUntil, Progress progress)
            implements Admission {}

    /// The progress of a share-partition. A reader gains nothing from another turn until it
    /// changes.
    ///
    /// @param end the end of the readable log
    /// @param changes the number of other events that may have made records available
    record Progress(long end, long changes) {
        static final Progress NOTHING = new Progress(-1, -1);
    }
}
