package dev.odradek.broker.security.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Charges one request to the quotas of its client.
final class ClientCharge implements RequestQuotas.Charge {
    private static final double PERCENT_PER_NANO = 100 / 1e9;
    private static final long UNSET = -1;

    private final Clock clock;
    private final Map<QuotaKind, Allowance> allowances;
    private final int producedBytes;
    private final @Nullable FetchCharge fetch;
    private final long startedNanos;
    private volatile long handlerNanos = UNSET;

    /// @param producedBytes the size of a Produce request; 0 for other requests
    /// @param fetch null unless the request is a fetch that has a quota
    ClientCharge(
            Clock clock,
            Map<QuotaKind, Allowance> allowances,
            int producedBytes,
            @Nullable FetchCharge fetch) {
        this.clock = clock;
        this.allowances = allowances;
        this.producedBytes = producedBytes;
        this.fetch = fetch;
        this.startedNanos = clock.nanoTime();
    }

    @Override
    public FetchAdmission fetchAdmission() {
        return fetch == null ? FetchAdmission.UNLIMITED : fetch;
    }

    @Override
    public void handled() {
        handlerNanos = clock.nanoTime() - startedNanos;
    }

    @Override
    public void recordWork(long nanos) {
        long before = handlerNanos;
        if (before != UNSET) {
            handlerNanos = before + nanos;
        }
    }

    @Override
    public int completed(@Nullable Message response) {
        long now = clock.nanoTime();
        if (response == null) {
            return count(QuotaKind.PRODUCE, producedBytes, now);
        }
        long nanos = handlerNanos == UNSET ? now - startedNanos : handlerNanos;
        int requestThrottleMs = count(QuotaKind.REQUEST, nanos * PERCENT_PER_NANO, now);
        int bandwidthThrottleMs =
                switch (response) {
                    case FetchResponse fetched -> countFetched(recordBytes(fetched), now);
                    case ShareFetchResponse fetched -> countFetched(recordBytes(fetched), now);
                    default -> count(QuotaKind.PRODUCE, producedBytes, now);
                };
        return Math.max(requestThrottleMs, bandwidthThrottleMs);
    }

    private int countFetched(long sizeBytes, long nowNanos) {
        return fetch == null ? 0 : fetch.completed(sizeBytes, nowNanos);
    }

    /// Records `amount` against the client's quota of this kind, and returns the throttle time in
    /// ms. Returns 0 if `amount` is 0, so that a request that does not use a shared quota is not
    /// throttled for other clients' usage.
    private int count(QuotaKind kind, double amount, long nowNanos) {
        Allowance allowance = allowances.get(kind);
        return allowance == null || amount == 0 ? 0 : allowance.record(amount, nowNanos);
    }

    private static long recordBytes(FetchResponse response) {
        long bytes = 0;
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                RecordBytes records = partition.records();
                bytes += records == null ? 0 : records.sizeBytes();
            }
        }
        return bytes;
    }

    private static long recordBytes(ShareFetchResponse response) {
        long bytes = 0;
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                bytes += partition.records().sizeBytes();
            }
        }
        return bytes;
    }
}
