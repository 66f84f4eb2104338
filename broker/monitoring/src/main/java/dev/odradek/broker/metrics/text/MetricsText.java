package dev.odradek.broker.metrics.text;

import dev.odradek.base.measure.Metrics;
import java.io.OutputStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes all of a node's metrics for Prometheus.
///
/// Thread-safe; the text is written on the calling thread.
public final class MetricsText {
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /// A section of the output that can be requested by name.
    public enum Part {
        /// The metrics of Kafka's MBeans and the JVM, named by [Naming#STRIMZI].
        STRIMZI,
        /// The metrics of Kafka's MBeans and the JVM, named by [Naming#CONFLUENT].
        CONFLUENT,
        /// Topic and consumer group metrics, with the names of kafka_exporter.
        KAFKA_EXPORTER,
        /// The metrics pushed by clients, under their own names.
        CLIENTS
    }

    private final RegistryText strimzi;
    private final RegistryText confluent;
    private final @Nullable ClusterText cluster;
    private final @Nullable ClientText clients;

    /// @param cluster null if the node is not a broker
    /// @param clients null if the node is not a broker
    public MetricsText(
            Metrics metrics, @Nullable ClusterText cluster, @Nullable ClientText clients) {
        this.strimzi = new RegistryText(metrics, Naming.STRIMZI);
        this.confluent = new RegistryText(metrics, Naming.CONFLUENT);
        this.cluster = cluster;
        this.clients = clients;
    }

    /// Writes the given parts. Throws [java.io.UncheckedIOException] if writing to `target` fails.
    public void write(Set<Part> parts, OutputStream target) {
        var out = new TextWriter(target);
        if (parts.contains(Part.STRIMZI)) {
            strimzi.write(out);
        }
        if (parts.contains(Part.CONFLUENT)) {
            confluent.write(out);
        }
        if (parts.contains(Part.STRIMZI) || parts.contains(Part.CONFLUENT)) {
            JvmText.write(out);
        }
        if (cluster != null && parts.contains(Part.KAFKA_EXPORTER)) {
            cluster.write(out);
        }
        if (clients != null && parts.contains(Part.CLIENTS)) {
            clients.write(out);
        }
        out.flush();
    }
}
