package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import java.util.Map;

/// The effective record delivery settings of a share group: the group's overrides, clamped to the
/// broker's bounds, with the broker's values as defaults. Source: Kafka 4.3.1 GroupConfig.evaluate.
///
/// @param recordLockMs the duration of a member's acquisition lock on a record
/// @param deliveryCountLimit the maximum number of delivery attempts for a record
/// @param recordLocksMax the maximum number of in-flight records per partition
/// @param offsetReset the initial position: `earliest`, `latest`, or `by_duration:` followed by a
///   duration
/// @param readCommitted whether records of open and aborted transactions are skipped
/// @param renewsLocks whether members may renew an acquisition lock
/// @param usesDeadLetterTopic whether records that are rejected or reach the delivery limit are
///   written to a dead-letter topic before they are archived
public record ShareFetchConfig(
        int recordLockMs,
        int deliveryCountLimit,
        int recordLocksMax,
        String offsetReset,
        boolean readCommitted,
        boolean renewsLocks,
        boolean usesDeadLetterTopic) {
    /// The `share.version` from which groups can have dead-letter topics.
    private static final int DEAD_LETTER_SHARE_VERSION = 2;

    /// @param overrides the group's overrides, by name
    /// @param shareVersion the cluster's `share.version`
    public static ShareFetchConfig of(
            BrokerConfig broker, Map<String, String> overrides, int shareVersion) {
        return new ShareFetchConfig(
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.SHARE_RECORD_LOCK_DURATION_MS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_RECORD_LOCK_DURATION_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_RECORD_LOCK_DURATION_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_RECORD_LOCK_DURATION_MS)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.SHARE_DELIVERY_COUNT_LIMIT,
                        broker.get(ShareGroupSettings.GROUP_SHARE_DELIVERY_COUNT_LIMIT),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_DELIVERY_COUNT_LIMIT),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_DELIVERY_COUNT_LIMIT)),
                ConsumerGroupConfig.value(
                        overrides,
                        GroupOverrideSettings.SHARE_PARTITION_MAX_RECORD_LOCKS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_PARTITION_MAX_RECORD_LOCKS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_PARTITION_MAX_RECORD_LOCKS)),
                StoredValue.override(overrides, GroupOverrideSettings.SHARE_AUTO_OFFSET_RESET),
                StoredValue.override(overrides, GroupOverrideSettings.SHARE_ISOLATION_LEVEL)
                        .equals("read_committed"),
                StoredValue.override(
                        overrides, GroupOverrideSettings.SHARE_RENEW_ACKNOWLEDGE_ENABLE),
                shareVersion >= DEAD_LETTER_SHARE_VERSION
                        && DeadLetterConfig.of(broker, overrides).hasTopic());
    }
}
