package dev.odradek.broker.metrics.text;

import dev.odradek.base.measure.Metrics;
import java.io.OutputStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All that a node tells of itself, for Prometheus.
///
/// Threads: any; a text is written on the thread that asks for it.
public final class MetricsText {
    /// A part of the text, by the name under which it can be asked for.
    public enum Part {
        /// The metrics of Kafka's MBeans and the JVM, as with [Naming#STRIMZI].
        STRIMZI,
        /// The same, as with [Naming#CONFLUENT].
        CONFLUENT,
        /// Topics and consumer groups, as kafka_exporter names them.
        KAFKA_EXPORTER,
        /// What clients have pushed, as they name it.
        CLIENTS
    }

    private final RegistryText strimzi;
    private final RegistryText confluent;
    private final @Nullable ClusterText cluster;
    private final @Nullable ClientText clients;

    /// @param cluster null where the node is no broker
    /// @param clients null there, too
    public MetricsText(
            Metrics metrics, @Nullable ClusterText cluster, @Nullable ClientText clients) {
        this.strimzi = new RegistryText(metrics, Naming.STRIMZI);
        this.confluent = new RegistryText(metrics, Naming.CONFLUENT);
        this.cluster = cluster;
        this.clients = clients;
    }

    /// Writes the parts; throws [java.io.UncheckedIOException] when `target` does not take them.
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
