package dev.odradek.controller.spi;

/// How many partitions clients may create and delete: their `controller_mutation_rate`. Source:
/// KIP-599.
public interface MutationQuotas {
    /// Nobody is limited.
    MutationQuotas NONE = (_, _) -> MutationQuota.UNLIMITED;

    /// What one request may do.
    ///
    /// @param context who asks
    /// @param refusalSince version of the request from which on clients know that they can be
    ///   refused; older ones get what they ask for, and have to wait afterwards
    MutationQuota of(ControllerContext context, int refusalSince);
}
