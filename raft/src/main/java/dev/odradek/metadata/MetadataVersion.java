package dev.odradek.metadata;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/// The levels of the `metadata.version` feature, in order, and the record formats that each
/// requires. Source: Kafka 4.4.0 MetadataVersion.
public enum MetadataVersion {
    /// Controlled shutdown in broker registrations (KIP-841).
    V3_3_IV3(7, "3.3", "IV3", true),
    /// Migration from ZooKeeper (KIP-866).
    V3_4_IV0(8, "3.4", "IV0", true),
    /// Tiered storage (KIP-405).
    V3_5_IV0(9, "3.5", "IV0", false),
    /// The broker epoch in Fetch (KIP-903).
    V3_5_IV1(10, "3.5", "IV1", false),
    /// SCRAM credentials in the metadata log.
    V3_5_IV2(11, "3.5", "IV2", true),
    /// No bump of the leader epoch when the ISR shrinks (KAFKA-15021).
    V3_6_IV0(12, "3.6", "IV0", false),
    /// Metadata transactions (KIP-868).
    V3_6_IV1(13, "3.6", "IV1", true),
    /// Delegation tokens.
    V3_6_IV2(14, "3.6", "IV2", true),
    /// Controller registration (KIP-919).
    V3_7_IV0(15, "3.7", "IV0", true),
    /// Reserved.
    V3_7_IV1(16, "3.7", "IV1", false),
    /// Directory assignment (KIP-858).
    V3_7_IV2(17, "3.7", "IV2", true),
    /// Reserved.
    V3_7_IV3(18, "3.7", "IV3", false),
    /// Leader discovery in Produce and Fetch responses (KIP-951).
    V3_7_IV4(19, "3.7", "IV4", false),
    /// Kafka 3.8.
    V3_8_IV0(20, "3.8", "IV0", false),
    /// ListOffsets for the last tiered offset (KIP-1005).
    V3_9_IV0(21, "3.9", "IV0", false),
    /// Bootstrap version of `group.version` 1 (KIP-848).
    V4_0_IV0(22, "4.0", "IV0", false),
    /// Eligible leader replicas in the records (KIP-966).
    V4_0_IV1(23, "4.0", "IV1", true),
    /// Bootstrap version of `transaction.version` 2 (KIP-890).
    V4_0_IV2(24, "4.0", "IV2", false),
    /// Asynchronous remote ListOffsets (KIP-1075).
    V4_0_IV3(25, "4.0", "IV3", false),
    /// Bootstrap version of `eligible.leader.replicas.version` 1.
    V4_1_IV0(26, "4.1", "IV0", false),
    /// Fetch 18 between replicas (KIP-1166).
    V4_1_IV1(27, "4.1", "IV1", false),
    /// Bootstrap version of `share.version` 1 (KIP-932).
    V4_2_IV0(28, "4.2", "IV0", false),
    /// Bootstrap version of `streams.version` 1 (KIP-1071).
    V4_2_IV1(29, "4.2", "IV1", false),
    /// Cordoned log directories (KIP-1066).
    V4_3_IV0(30, "4.3", "IV0", true),
    /// Bootstrap version of `share.version` 2 (KIP-1191).
    V4_4_IV0(31, "4.4", "IV0", false),
    /// Networks as the hosts of ACLs (KIP-1276).
    V4_4_IV1(32, "4.4", "IV1", true),
    /// Unregistration of controllers (KIP-1312).
    V4_4_IV2(33, "4.4", "IV2", true),
    /// Not yet stable: only with `unstable.feature.versions.enable`.
    V4_5_IV0(34, "4.5", "IV0", false);

    /// The name under which the level is finalized.
    public static final String FEATURE_NAME = "metadata.version";

    /// The lowest level that can be read and written.
    public static final MetadataVersion MINIMUM = V3_3_IV3;

    /// The default level of a new cluster, and the highest stable level.
    public static final MetadataVersion LATEST_PRODUCTION = V4_4_IV2;

    /// The highest level known, stable or not.
    public static final MetadataVersion LATEST_TESTING = V4_5_IV0;

    private final short level;
    private final String shortRelease;
    private final String release;
    private final boolean recordsChanged;

    MetadataVersion(int level, String shortRelease, String step, boolean recordsChanged) {
        this.level = (short) level;
        this.shortRelease = shortRelease;
        this.release = shortRelease + "-" + step;
        this.recordsChanged = recordsChanged;
    }

    /// The finalized level, 7 or more.
    public short level() {
        return level;
    }

    /// Returns the full name, such as `4.3-IV0`.
    public String release() {
        return release;
    }

    /// Returns the release, such as `4.3`.
    public String shortRelease() {
        return shortRelease;
    }

    /// Whether this version added records or fields to the previous one.
    boolean recordsChanged() {
        return recordsChanged;
    }

    /// Whether this version may be finalized without `unstable.feature.versions.enable`.
    public boolean isProduction() {
        return ordinal() <= LATEST_PRODUCTION.ordinal();
    }

    public boolean isAtLeast(MetadataVersion other) {
        return ordinal() >= other.ordinal();
    }

    public boolean isScramSupported() {
        return isAtLeast(V3_5_IV2);
    }

    /// Whether an ISR shrink must bump the leader epoch, as it must before 3.6-IV0.
    public boolean isLeaderEpochBumpRequiredOnIsrShrink() {
        return !isAtLeast(V3_6_IV0);
    }

    public boolean isMetadataTransactionSupported() {
        return isAtLeast(V3_6_IV1);
    }

    public boolean isDelegationTokenSupported() {
        return isAtLeast(V3_6_IV2);
    }

    public boolean isControllerRegistrationSupported() {
        return isAtLeast(V3_7_IV0);
    }

    public boolean isDirectoryAssignmentSupported() {
        return isAtLeast(V3_7_IV2);
    }

    public boolean isElrSupported() {
        return isAtLeast(V4_0_IV1);
    }

    public boolean isMigrationSupported() {
        return isAtLeast(V3_4_IV0);
    }

    public boolean isCordonedLogDirsSupported() {
        return isAtLeast(V4_3_IV0);
    }

    public boolean isNetworkAclSupported() {
        return isAtLeast(V4_4_IV1);
    }

    public boolean isControllerUnregistrationSupported() {
        return isAtLeast(V4_4_IV2);
    }

    /// Version of RegisterBrokerRecord.
    public short registerBrokerRecordVersion() {
        if (isCordonedLogDirsSupported()) {
            return 4;
        }
        if (isDirectoryAssignmentSupported()) {
            return 3;
        }
        return (short) (isMigrationSupported() ? 2 : 1);
    }

    /// Version of PartitionRecord and of PartitionChangeRecord.
    public short partitionRecordVersion() {
        if (isElrSupported()) {
            return 2;
        }
        return (short) (isDirectoryAssignmentSupported() ? 1 : 0);
    }

    /// Returns the version with that level, or empty if this release does not know it.
    public static Optional<MetadataVersion> ofLevel(int level) {
        int index = level - MINIMUM.level;
        var all = values();
        return index < 0 || index >= all.length ? Optional.empty() : Optional.of(all[index]);
    }

    /// Parses a version such as `4.3`, `4.3-IV0`, `4.3.1` or `4.3.x`. Text after the second dot is
    /// ignored, and a release without an IV suffix means its last stable version. Source: Kafka
    /// 4.3.1 MetadataVersion.fromVersionString.
    ///
    /// @return empty if the version is unknown, or if it is unstable and `unstableAllowed` is false
    public static Optional<MetadataVersion> parse(String text, boolean unstableAllowed) {
        var segments = text.split("\\.", -1);
        String key = segments.length <= 2 ? text : segments[0] + "." + segments[1];
        MetadataVersion found = null;
        for (var version : values()) {
            if (version.release.equals(key)
                    || (version.shortRelease.equals(key) && version.isProduction())) {
                found = version;
            }
        }
        return Optional.ofNullable(found).filter(v -> unstableAllowed || v.isProduction());
    }

    /// The supported versions as Kafka lists them in its messages: `3.3-IV3, 3.4-IV0, ...`.
    public static String listed(boolean unstableAllowed) {
        return Arrays.stream(values())
                .filter(v -> unstableAllowed || v.isProduction())
                .map(MetadataVersion::toString)
                .collect(Collectors.joining(", "));
    }

    /// Whether records or fields differ between the two versions, so that a downgrade could lose
    /// metadata.
    public static boolean recordsDiffer(MetadataVersion a, MetadataVersion b) {
        var low = a.ordinal() < b.ordinal() ? a : b;
        var high = a.ordinal() < b.ordinal() ? b : a;
        for (int i = low.ordinal() + 1; i <= high.ordinal(); i++) {
            if (values()[i].recordsChanged) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return release;
    }
}
