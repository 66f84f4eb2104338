package dev.odradek.broker.dispatch;

/// Decides whether one Fetch or ShareFetch request may return records under its client's quota.
///
/// The handler decides, rather than [RequestQuotas#begin], because one append can wake many waiting
/// fetches, and because sessions and record locks must reflect what was sent. A denied fetch
/// completes at once, without records. All methods are called on the connection's event loop.
public interface FetchAdmission {
    /// For a client without a quota.
    FetchAdmission UNLIMITED =
            new FetchAdmission() {
                @Override
                public boolean isDenied() {
                    return false;
                }

                @Override
                public boolean tryCharge(int sizeBytes) {
                    return true;
                }

                @Override
                public void refund(int sizeBytes) {}
            };

    /// Whether the quota is exhausted, so that reading records would be in vain. A denial is final.
    boolean isDenied();

    /// Charges the records that were read, however large they are, or denies the fetch if the quota
    /// is exhausted by now. Always succeeds for 0 bytes.
    boolean tryCharge(int sizeBytes);

    /// Takes back the charge for records that are not sent.
    void refund(int sizeBytes);

    /// Whether the admitted records count as outgoing traffic. If not, the caller sends something
    /// else in their place, and counts that.
    default boolean countsAsTraffic() {
        return true;
    }
}
