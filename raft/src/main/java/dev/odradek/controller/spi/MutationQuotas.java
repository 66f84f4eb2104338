package dev.odradek.controller.spi;

/// The `controller_mutation_rate` quotas, which limit how fast clients may create and delete
/// partitions. Source: KIP-599.
public interface MutationQuotas {
    /// Limits no client.
    MutationQuotas NONE = (_, _) -> MutationQuota.UNLIMITED;

    /// Returns the quota of one request.
    ///
    /// @param context identifies the client
    /// @param strictSinceVersion the first request version whose clients can handle a rejection;
    ///   older requests are accepted and throttled afterwards
    MutationQuota of(ControllerContext context, int strictSinceVersion);
}
