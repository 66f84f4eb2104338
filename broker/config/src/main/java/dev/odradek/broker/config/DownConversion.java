package dev.odradek.broker.config;

import java.util.Map;

/// The settings with which Kafka 3 rejects consumers that need an old message format. Kafka 4
/// removed them, so they are not in the tables, but existing values still apply.
public final class DownConversion {
    public static final String TOPIC_SETTING = "message.downconversion.enable";
    static final String BROKER_SETTING = "log." + TOPIC_SETTING;

    private DownConversion() {}

    /// @param overrides the stored configs of a topic
    public static boolean isEnabled(BrokerConfig broker, Map<String, String> overrides) {
        String fallback = broker.effective().getOrDefault(BROKER_SETTING, "true");
        return !overrides.getOrDefault(TOPIC_SETTING, fallback).trim().equalsIgnoreCase("false");
    }
}
