package dev.odradek.broker.security.quota;

import dev.odradek.base.time.Clock;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.MutationQuota;
import dev.odradek.wire.ErrorCode;

/// Applies the controller mutation quota to one request. If the quota is exhausted, the request is
/// rejected with THROTTLING_QUOTA_EXCEEDED. If the request version does not support that error, the
/// request is accepted and throttled instead. A mutation may exceed the remaining quota, because a
/// large mutation could otherwise never succeed. Source: KIP-599.
final class ClientMutationQuota implements MutationQuota {
    private static final ApiError EXCEEDED =
            new ApiError(ErrorCode.THROTTLING_QUOTA_EXCEEDED, null);

    private final Clock clock;
    private final Allowance allowance;
    private final boolean isStrict;
    private int throttleTimeMs;

    ClientMutationQuota(Clock clock, Allowance allowance, boolean isStrict) {
        this.clock = clock;
        this.allowance = allowance;
        this.isStrict = isStrict;
    }

    @Override
    public ApiError take(int partitions) {
        long now = clock.nanoTime();
        if (isStrict) {
            int waitMs = allowance.throttleTimeMs(now);
            if (waitMs > 0) {
                throttleTimeMs = waitMs;
                return EXCEEDED;
            }
            allowance.record(partitions, now);
        } else {
            throttleTimeMs = allowance.record(partitions, now);
        }
        return ApiError.NONE;
    }

    @Override
    public int throttleTimeMs() {
        return throttleTimeMs;
    }
}
