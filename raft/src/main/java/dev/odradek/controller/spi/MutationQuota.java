package dev.odradek.controller.spi;

/// What one request may change of the cluster's partitions.
public interface MutationQuota {
    /// Everything.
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

    /// Counts partitions that are about to be created or deleted.
    ///
    /// @return THROTTLING_QUOTA_EXCEEDED when they must not be
    ApiError take(int partitions);

    /// How long the client has to wait for what it has done or was refused.
    int throttleTimeMs();
}
