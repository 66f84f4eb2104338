package dev.odradek.benchmarks.result;

import java.util.List;
import java.util.SortedMap;

/// A description of a peer, for the reports.
///
/// @param key a short identifier, such as `kafka`
/// @param title the display name, such as `Apache Kafka 4.4.0, stock`
/// @param jvm the JVM's command line up to the main class, without the class path
/// @param durability the effective values, including defaults, of the settings that determine what
///   an acknowledgement guarantees
/// @param properties the peer's `server.properties`
public record PeerFacts(
        String key,
        String title,
        List<String> jvm,
        SortedMap<String, String> durability,
        SortedMap<String, String> properties) {
    /// The Odradek build of this checkout.
    public static final String ODRADEK = "odradek";

    /// Another build of Odradek, for comparisons before and after a change.
    public static final String BASELINE = "baseline";

    /// Stock Apache Kafka, which the goals refer to.
    public static final String KAFKA = "kafka";

    /// Apache Kafka tuned through JVM flags alone.
    public static final String KAFKA_TUNED = "kafka-tuned";

    /// Apache Kafka with replication settings for long round trips.
    public static final String KAFKA_WAN = "kafka-wan";

    /// The Odradek build of this checkout without pipelined replication.
    public static final String UNPIPELINED = "odradek-unpipelined";
}
