package dev.odradek.broker.pipeline;

/// One connection's access to the node's request memory. Called on the connection's event loop.
public interface RequestBudget {
    /// Requests up to this size are not charged. Most requests other than Produce fit.
    int FREE_BYTES = 4 * 1024;

    /// Charges a received request, regardless of the limit, until [#release] is called.
    void forceAcquire(long frameBytes);

    /// Releases the charge of one request.
    ///
    /// @param frameBytes the value that was passed to [#forceAcquire]
    void release(long frameBytes);
}
