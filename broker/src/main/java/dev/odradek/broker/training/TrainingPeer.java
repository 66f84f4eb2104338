package dev.odradek.broker.training;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.log.checkpoint.MetaProperties;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import kafka.Kafka;

/// A second broker in a process of its own, so that the trained node both leads and follows.
public final class TrainingPeer {
    private TrainingPeer() {}

    /// @param directory receives the broker's settings and data
    /// @param nodeData the data directory of the trained node, which names the cluster
    /// @param controller the address of that node's controller
    static Process start(Path directory, Path nodeData, String controller) throws IOException {
        MetaProperties node = Objects.requireNonNull(MetaProperties.read(new RealDisk(), nodeData));
        Path properties = directory.resolve("peer.properties");
        Files.write(
                properties,
                List.of(
                        "process.roles=broker",
                        "node.id=2",
                        "listeners=PLAINTEXT://127.0.0.1:0",
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.bootstrap.servers=" + controller));
        return new ProcessBuilder(
                        Path.of(System.getProperty("odradek.home"), "bin", "kafka-run-class.sh")
                                .toString(),
                        "-XX:TieredStopAtLevel=1",
                        TrainingPeer.class.getName(),
                        "--format",
                        node.clusterId(),
                        properties.toString(),
                        "--override=log.dirs=" + directory.resolve("peer"))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.INHERIT)
                .start();
    }

    /// Runs the broker until the standard input ends, so that it cannot outlive a killed training.
    ///
    /// @param args those of `kafka-server-start.sh`
    public static void main(String[] args) throws IOException {
        Kafka.main(args);
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }
}
