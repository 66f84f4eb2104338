package dev.odradek.broker.config;

import dev.odradek.broker.config.table.GroupOverrideSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import java.util.Map;

/// The effective dead-letter settings of a share group. Source: KIP-1191.
///
/// @param topic the name of the dead-letter topic; empty if the group has none
/// @param copiesRecords whether dead-letter records carry the original key, value and headers
/// @param topicPrefix the text with which `topic` must begin
/// @param createsTopic whether the broker creates `topic` if it is missing
public record DeadLetterConfig(
        String topic, boolean copiesRecords, String topicPrefix, boolean createsTopic) {
    /// @param overrides the group's overrides, by name
    public static DeadLetterConfig of(BrokerConfig broker, Map<String, String> overrides) {
        String manager = broker.get(ShareGroupSettings.GROUP_SHARE_DLQ_MANAGER_CLASS_NAME);
        boolean isDisabled =
                manager.isEmpty() || manager.equals(ShareGroupSettings.NO_OP_DLQ_MANAGER);
        return new DeadLetterConfig(
                isDisabled
                        ? ""
                        : StoredValue.override(overrides, GroupOverrideSettings.DLQ_TOPIC_NAME),
                StoredValue.override(overrides, GroupOverrideSettings.DLQ_COPY_RECORD_ENABLE),
                broker.get(ShareGroupSettings.DLQ_TOPIC_NAME_PREFIX),
                broker.get(ShareGroupSettings.DLQ_AUTO_CREATE_TOPICS_ENABLE));
    }

    public boolean hasTopic() {
        return !topic.isEmpty();
    }
}
