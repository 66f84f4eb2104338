package dev.odradek.compat.comparison;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.plugins.HouseJar;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/// A running node with the example plug-ins. The tests of a parameterized class share it, and JUnit
/// closes it.
final class SingleNode implements AutoCloseable {
    private final Node.Kind kind;
    private final Node process;
    private int markers;

    private SingleNode(String name, Node.Kind kind, Map<String, String> settings) {
        this.kind = kind;
        this.process = Node.create(name + "/" + kind, settings);
        try {
            process.environment(
                    "CLASSPATH",
                    HouseJar.make(process.directory().resolve("house.jar")).toString());
            // Odradek's tool writes the same files, and starts faster.
            process.format(Node.Kind.ODRADEK).start(kind);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (AssertionError e) {
            process.close();
            throw e;
        }
    }

    /// Starts each node only when the stream reaches it.
    static Stream<SingleNode> ofEachKind(String name, Map<String, String> settings) {
        return Stream.of(Node.Kind.values()).map(kind -> new SingleNode(name, kind, settings));
    }

    boolean isOdradek() {
        return kind == Node.Kind.ODRADEK;
    }

    Node process() {
        return process;
    }

    Clients clients() {
        return Clients.of(process.bootstrap());
    }

    Topics topics() {
        return new Topics(process.bootstrap());
    }

    /// Changes settings, and returns when the next request must see them. For Odradek, that is as
    /// soon as DescribeConfigs shows them.
    void set(ConfigResource resource, Map<String, String> values) {
        try (var admin = new ClusterAdmin(process.bootstrap())) {
            admin.set(resource, values);
            Await.within(Side.TIMEOUT).until(values.toString(), () -> admin.has(resource, values));
        }
        if (!isOdradek()) {
            // Kafka shows a change before it is in effect, but finishes it before the next one.
            topics().create("marker-" + ++markers, 1, Map.of());
        }
    }

    @Override
    public void close() {
        process.close();
    }

    @Override
    public String toString() {
        return kind.toString();
    }
}
