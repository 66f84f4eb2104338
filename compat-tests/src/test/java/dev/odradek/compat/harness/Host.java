package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Node.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A machine with one node of a cluster, installed as the manual describes. Nodes with even IDs run
/// as systemd services.
///
/// @param names replacements for the paths and addresses on the page
public record Host(Member member, Machine machine, Map<String, String> names)
        implements AutoCloseable {
    private static final String UNIT =
            """
            [Unit]
            Description=Apache Kafka
            After=network-online.target

            [Service]
            Type=exec
            ExecStart=/opt/kafka/bin/kafka-server-start.sh /etc/kafka/server.properties
            SuccessExitStatus=143
            TimeoutStopSec=6min
            """;

    /// Installs Kafka and Odradek on the machine of a formatted node, and starts neither.
    ///
    /// @param brokers the addresses of all brokers
    public static Host of(Member member, String brokers) throws IOException {
        Path home = member.node().directory();
        Requirement.program("systemd-analyze", "systemd");
        Path logs = Files.createDirectories(home.resolve("logs"));
        var names =
                Map.of(
                        "/opt/odradek", Home.checkout().toString(),
                        "/opt/kafka", home.resolve("kafka").toString(),
                        "/etc/kafka", home.toString(),
                        "node_id=1", "node_id=" + member.id(),
                        "/etc/systemd/system", home.resolve("units").toString(),
                        "kafka-1:9092,kafka-2:9092,kafka-3:9092", brokers);
        var environment =
                Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "LOG_DIR", logs.toString());
        var host = new Host(member, Machine.start(home, environment), names);
        host.install("kafka/bin/kafka-server-start.sh", kafkaServerStart(member));
        Systemd.install(host.machine, home.resolve("units"), "kafka", host.here(UNIT));
        return host;
    }

    /// Returns a substitute for Kafka's start script, which is not published with its jars.
    private static String kafkaServerStart(Member member) {
        List<String> command = member.node().server(Kind.KAFKA);
        String java =
                command.subList(0, command.size() - 1).stream()
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" "));
        return """
        #!/usr/bin/env bash
        [ "$1" = -daemon ] || exec %1$s "$@"
        shift
        nohup %1$s "$@" >"$LOG_DIR/kafkaServer.out" 2>&1 </dev/null &
        """
                .formatted(java);
    }

    private void install(String file, String text) throws IOException {
        Path path = member.node().directory().resolve(file);
        Files.createDirectories(path.getParent());
        Files.writeString(path, here(text));
        assertThat(path.toFile().setExecutable(true)).isTrue();
    }

    private String here(String text) {
        String here = text;
        for (Map.Entry<String, String> name : names.entrySet()) {
            here = here.replace(name.getKey(), name.getValue());
        }
        return here;
    }

    /// Whether systemd starts this host's node.
    public boolean isService() {
        return member.id() % 2 == 0;
    }

    /// Starts the Kafka node that will be replaced, without waiting for it.
    public void startKafka() {
        follow(
                List.of(
                        isService()
                                ? "systemctl start kafka"
                                : "/opt/kafka/bin/kafka-server-start.sh -daemon"
                                        + " /etc/kafka/server.properties"));
    }

    /// Runs command blocks of a page; see [Page#follow].
    public void follow(List<String> blocks) {
        blocks.forEach(block -> Page.follow(here(block), machine));
    }

    /// Waits until the node's log has a line with this text.
    public void awaitLog(String line) {
        machine.succeeds(
                "until grep -q '%s' \"$LOG_DIR/kafkaServer.out\"; do sleep 0.1; done"
                        .formatted(line));
    }

    /// Asserts that exactly one node runs on this host, and that it is of the given kind.
    public void isServedBy(Kind kind) {
        String command = machine.type("pgrep -fa kafka.Kafka").output().strip();
        assertThat(command)
                .as("node processes on the machine of %s", this)
                .isNotEmpty()
                .hasLineCount(1);
        assertThat(command.contains("odradek.home")).as(command).isEqualTo(kind == Kind.ODRADEK);
    }

    @Override
    public void close() {
        machine.close();
    }

    @Override
    public String toString() {
        return "node " + member.id();
    }
}
