package dev.odradek.broker.request.legacy;

/// The current step of a [LegacyFetch], with the values that this step and the next ones need.
///
/// ```
///                 +---------- no batches ----------+
///                 |                                v
///   Reading -> Loading -> Queued -> Converting -> Completed
///      ^                                |
///      +---- no messages: read again ---+
/// ```
///
/// Any state also leads to Completed if the connection closes, the node stops or a step fails.
sealed interface LegacyFetchState {
    /// Waits for the handler of the current Fetch versions to return batches.
    ///
    /// @param isLast whether this read repeats an earlier one, and began when the maximum wait time
    ///   of the request had passed
    /// @param hadBatches whether an earlier read of this fetch returned batches
    record Reading(boolean isLast, boolean hadBatches) implements LegacyFetchState {
        Loading loading(int readBytes) {
            return new Loading(new CompletedRead(readBytes, isLast, hadBatches || readBytes > 0));
        }
    }

    /// Loads the batches that are not in the page cache, one partition at a time.
    record Loading(CompletedRead read) implements LegacyFetchState {
        Queued queued(ScarceLoans loans) {
            return new Queued(read, loans);
        }
    }

    /// Waits in [Conversions] for a worker and for memory.
    record Queued(CompletedRead read, ScarceLoans loans) implements LegacyFetchState {
        Converting converting() {
            return new Converting(read, loans == ScarceLoans.RETURNED);
        }
    }

    /// Converts the batches on a worker, and then waits for the event loop to take the result.
    ///
    /// @param hasReturnedLoans whether tiered batches were released without being converted
    record Converting(CompletedRead read, boolean hasReturnedLoans) implements LegacyFetchState {}

    /// Has responded or closed the connection. This state is final.
    record Completed() implements LegacyFetchState {}

    /// The facts about the latest read that decide what follows its conversion.
    ///
    /// @param sizeBytes the size of its batches, which is refunded to the client's quota if the
    ///   fetch reads again
    /// @param isLast whether it is a repeated read that began at or after the deadline. The fetch
    ///   then responds if it can, so that a steady flow of markers cannot delay the response
    /// @param hasHadBatches whether this or an earlier read returned batches. False if, for
    ///   example, a quota denies the fetch
    record CompletedRead(int sizeBytes, boolean isLast, boolean hasHadBatches) {}

    /// Whether a queued fetch keeps its batches from tiered storage, if other readers need their
    /// memory.
    enum ScarceLoans {
        /// The fetch needs no permit: it has no tiered batches, or their memory is not scarce.
        NONE,
        /// The fetch keeps its tiered batches, and holds the permit of [FetchAdapter#scarceLoans].
        KEPT,
        /// The fetch has released its tiered batches, because another fetch holds the permit to
        /// keep such batches.
        RETURNED
    }
}
