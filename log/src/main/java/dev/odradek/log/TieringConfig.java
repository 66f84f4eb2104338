package dev.odradek.log;

/// The tiered storage settings of a log (KIP-405), with the values that refer to other settings
/// resolved.
///
/// @param enabled whether the log may have records in remote storage; requires
///   `remote.log.storage.system.enable` and `remote.storage.enable`
/// @param copyDisabled `remote.log.copy.disable`
/// @param deleteOnDisable `remote.log.delete.on.disable`
/// @param localRetentionMs `local.retention.ms`; -1 for no limit
/// @param localRetentionBytes `local.retention.bytes`; -1 for no limit
/// @param copyLagMs `remote.copy.lag.ms`; -1 if age never makes a segment due
/// @param copyLagBytes `remote.copy.lag.bytes`; -1 if size never makes a segment due
public record TieringConfig(
        boolean enabled,
        boolean copyDisabled,
        boolean deleteOnDisable,
        long localRetentionMs,
        long localRetentionBytes,
        long copyLagMs,
        long copyLagBytes) {
    /// Kafka's default: all records are local.
    public static final TieringConfig DISABLED =
            new TieringConfig(false, false, false, -1, -1, 0, -1);

    /// The config with which a node that has tiered storage loads its logs, before it knows the
    /// topic configs. It preserves the log start offset and leader epochs of any remote records,
    /// and copies nothing.
    public static final TieringConfig UNKNOWN = new TieringConfig(true, true, false, -1, -1, 0, -1);

    /// Whether this is [#UNKNOWN], so that the log may turn out to have no remote records.
    @SuppressWarnings("ReferenceEquality") // A topic's own config may have equal values.
    public boolean isUnknown() {
        return this == UNKNOWN;
    }

    /// Whether closed segments are copied to remote storage, and local retention applies.
    public boolean copies() {
        return enabled && !copyDisabled;
    }
}
