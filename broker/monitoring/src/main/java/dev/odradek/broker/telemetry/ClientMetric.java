package dev.odradek.broker.telemetry;

import java.util.Map;

/// The latest value of one metric of a client.
///
/// @param name as sent by the client, such as `org.apache.kafka.producer.connection.creation.rate`
/// @param attributes the resource and metric attributes, sorted by name; clients choose both keys
///   and values
/// @param isCounter whether the value is monotonic, counted from the client's first push
public record ClientMetric(
        PushingClient client,
        String name,
        Map<String, String> attributes,
        boolean isCounter,
        double value) {}
