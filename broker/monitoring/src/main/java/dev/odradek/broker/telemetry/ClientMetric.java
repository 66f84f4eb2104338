package dev.odradek.broker.telemetry;

import java.util.Map;

/// The newest value of one metric of a client.
///
/// @param name as the client gave it, such as `org.apache.kafka.producer.connection.creation.rate`
/// @param attributes of the client and of this metric, sorted by name; clients choose both texts
/// @param isCounter whether the value only grows, from when the client began to push
public record ClientMetric(
        PushingClient client,
        String name,
        Map<String, String> attributes,
        boolean isCounter,
        double value) {}
