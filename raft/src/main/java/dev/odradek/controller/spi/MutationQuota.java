package dev.odradek.controller.spi;

/// The controller mutation quota of one request.
public interface MutationQuota {
    /// A quota without a limit.
    MutationQuota UNLIMITED =
            new MutationQuota() {
                @Override
                public ApiError take(int partitions) {
                    return ApiError.NONE;
                }

                @Override
                public int throttleTimeMs() {
                    return 0;
                }
            };

    /// Records partitions that are about to be created or deleted.
    ///
    /// @return THROTTLING_QUOTA_EXCEEDED if the quota does not allow them
    ApiError take(int partitions);

    /// Returns the client's throttle time for its accepted and rejected mutations.
    int throttleTimeMs();
}
