package dev.odradek.broker.request.legacy;

import dev.odradek.broker.dispatch.FetchAdmission;

/// Applies the client's quota to the reads of a [LegacyFetch], but keeps them out of the traffic
/// metrics. Batches that do not fit the converted response are discarded and read again, so they
/// would be counted twice.
record UncountedReads(FetchAdmission quota) implements FetchAdmission {
    @Override
    public boolean isDenied() {
        return quota.isDenied();
    }

    @Override
    public boolean tryCharge(int sizeBytes) {
        return quota.tryCharge(sizeBytes);
    }

    @Override
    public void refund(int sizeBytes) {
        quota.refund(sizeBytes);
    }

    @Override
    public boolean countsAsTraffic() {
        return false;
    }
}
