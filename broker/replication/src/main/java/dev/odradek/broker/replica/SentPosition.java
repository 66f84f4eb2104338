package dev.odradek.broker.replica;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.fetch.PipelineTags.SentRange;

/// The position of a followed partition as the leader's fetch session knows it.
///
/// In a pipelined session, the leader sends a stream of records from where the partition joined:
///
/// ```
///   joinOffset <= fetchOffset <= log end offset <= receivedOffset <= the leader's send offset
///                 acknowledged      appended           received              in flight
/// ```
///
/// A partition leaves the session before its log is truncated, and whenever it drops records. That
/// ends the stream: what is left of it arrives before the leader has seen the partition rejoin.
@OwnedBy("the fetcher's event loop")
final class SentPosition {
    private boolean isInSession;
    // The number of the request that last sent the position.
    private long request;
    private long fetchOffset = -1;
    private long logStartOffset = -1;
    private long joinRequest;
    private long joinOffset;
    private long receivedOffset;

    void onSent(long requestNumber, FollowedPartition.Position position) {
        Invariant.check(requestNumber > request, "a fetch position is sent out of order");
        if (!isInSession) {
            joinRequest = requestNumber;
            joinOffset = position.fetchOffset();
            receivedOffset = joinOffset;
        }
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

    /// Without a pipeline: whether the response to a request continues a log that ends at
    /// `endOffset`.
    boolean isContinuedBy(long requestNumber, long endOffset) {
        return request <= requestNumber && fetchOffset == endOffset;
    }

    boolean differsFrom(long endOffset, long startOffset) {
        return endOffset != fetchOffset || startOffset != logStartOffset;
    }

    /// Whether a result belongs to an earlier stream.
    ///
    /// @param appliedRequest the latest request that the leader had applied
    boolean isObsolete(long appliedRequest) {
        return !isInSession || appliedRequest < joinRequest;
    }

    void onReceived(SentRange range) {
        receivedOffset = range.nextOffset();
    }

    /// Whether the stream cannot continue a log that ends at `endOffset` after all appends.
    boolean isInterruptedAt(long endOffset) {
        return isInSession && endOffset != receivedOffset;
    }

    /// Whether the stream has had records, so that an error may concern an earlier position.
    boolean hasAdvanced() {
        return receivedOffset != joinOffset;
    }
}
