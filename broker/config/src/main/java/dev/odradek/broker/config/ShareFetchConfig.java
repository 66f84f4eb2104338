package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import java.util.Map;

/// The settings by which a share group is handed records: its own, as far as the broker's bounds
/// let them, and the broker's for the rest. Source: Kafka 4.3.1 GroupConfig.evaluate.
///
/// @param recordLockMs how long a member has a record
/// @param deliveryCountLimit how often a record is handed out
/// @param recordLocksMax records of a partition that may be in flight
/// @param offsetReset where the group begins: `earliest`, `latest`, or `by_duration:` and how far
///   back
/// @param readCommitted whether records of open and aborted transactions are left out
/// @param renewsLocks whether members may prolong their hold on a record
public record ShareFetchConfig(
        int recordLockMs,
        int deliveryCountLimit,
        int recordLocksMax,
        String offsetReset,
        boolean readCommitted,
        boolean renewsLocks) {
    /// @param own what was set for the group, by name
    public static ShareFetchConfig of(BrokerConfig broker, Map<String, String> own) {
        return new ShareFetchConfig(
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.SHARE_RECORD_LOCK_DURATION_MS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_RECORD_LOCK_DURATION_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_RECORD_LOCK_DURATION_MS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_RECORD_LOCK_DURATION_MS)),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.SHARE_DELIVERY_COUNT_LIMIT,
                        broker.get(ShareGroupSettings.GROUP_SHARE_DELIVERY_COUNT_LIMIT),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_DELIVERY_COUNT_LIMIT),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_DELIVERY_COUNT_LIMIT)),
                ConsumerGroupConfig.value(
                        own,
                        GroupOverrideSettings.SHARE_PARTITION_MAX_RECORD_LOCKS,
                        broker.get(ShareGroupSettings.GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MIN_PARTITION_MAX_RECORD_LOCKS),
                        broker.get(ShareGroupSettings.GROUP_SHARE_MAX_PARTITION_MAX_RECORD_LOCKS)),
                value(own, GroupOverrideSettings.SHARE_AUTO_OFFSET_RESET),
                value(own, GroupOverrideSettings.SHARE_ISOLATION_LEVEL).equals("read_committed"),
                value(own, GroupOverrideSettings.SHARE_RENEW_ACKNOWLEDGE_ENABLE));
    }

    @SuppressWarnings("unchecked") // as Setting.parse
    private static <T> T value(Map<String, String> own, Setting<T> setting) {
        String text = own.get(setting.name());
        Object stored = text == null ? null : StoredValue.of(setting, text).value();
        return stored == null ? setting.defaultValue() : (T) stored;
    }
}
