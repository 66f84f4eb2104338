package dev.odradek.broker.replica;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;

/// The position of a followed partition as the leader's fetch session knows it.
@OwnedBy("the fetcher's event loop")
final class SentPosition {
    private boolean isInSession;
    // The number of the request that last sent the position.
    private long request;
    private long fetchOffset = -1;
    private long logStartOffset = -1;

    void onSent(long requestNumber, FollowedPartition.Position position) {
        Invariant.check(requestNumber > request, "a fetch position is sent out of order");
        isInSession = true;
        request = requestNumber;
        fetchOffset = position.fetchOffset();
        logStartOffset = position.logStartOffset();
    }

    /// @return whether the partition was in the session
    boolean leaveSession() {
        boolean wasInSession = isInSession;
        isInSession = false;
        return wasInSession;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /// Whether the response to a request continues a log that ends at `endOffset`.
    boolean isContinuedBy(long requestNumber, long endOffset) {
        return request <= requestNumber && fetchOffset == endOffset;
    }

    boolean differsFrom(long endOffset, long startOffset) {
        return endOffset != fetchOffset || startOffset != logStartOffset;
    }
}
