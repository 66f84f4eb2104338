package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Namespaces;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Requirement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests starting nodes in the background and stopping them.
///
/// The stop script stops every node that `ps` lists, so each test runs it with its own node in a
/// PID namespace.
class StopIT {
    private static final String NO_MATCH =
            "No kafka server matches the given process role or node ID";

    /// Shell functions that wait up to 30 s: `await` for `$1` to appear in the node's output,
    /// `stopped` for the node to exit.
    private static final String FUNCTIONS =
            """
            await() {
              for _ in $(seq 300); do grep -qs "$1" "$LOG_DIR/kafkaServer.out" && return; sleep 0.1; done
              echo "Timed out waiting for: $1"
              exit 9
            }
            stopped() {
              for _ in $(seq 300); do ps ax | grep -q '[ ]kafka\\.Kafka ' || return 0; sleep 0.1; done
              echo "Timed out waiting for the node to stop"
              exit 9
            }
            """;

    @Test
    void daemonLogsToLogDirAndStopScriptStopsOnlyMatchingNodes() {
        try (Node node = Node.create("stop-daemon", Map.of("node.id", "17"))) {
            node.format(Node.Kind.ODRADEK);

            Child.Ended ended =
                    inNamespace(
                            node,
                            """
                            set -e
                            bin/kafka-server-start.sh -daemon "$PROPERTIES"
                            echo "started: $?"
                            await "Kafka Server started"
                            bin/kafka-server-stop.sh --node-id=18
                            bin/kafka-server-stop.sh --process-role=broker
                            bin/kafka-server-stop.sh --node-id= || true
                            echo "alive: $(pgrep -c java)"
                            bin/kafka-server-stop.sh --node-id=17
                            stopped
                            bin/kafka-server-stop.sh || echo "status: $?"
                            """);

            assertThat(ended.lines())
                    .containsExactly(
                            "started: 0",
                            NO_MATCH,
                            NO_MATCH,
                            "No node was stopped: the value of --node-id or --process-role is empty",
                            "alive: 1",
                            "No kafka server to stop",
                            "status: 1");
            assertThat(node.directory().resolve("logs/kafkaServer.out"))
                    .content()
                    .contains("Transitioning from RECOVERY to RUNNING", "Kafka Server started")
                    .endsWith("INFO Stopped (dev.odradek.broker.Main)\n");
        }
    }

    /// Covers every encoding and syntax that a node accepts. Signal 0 has no effect on the process.
    @Tag("long")
    @Test
    void findsNodeIdInEveryEncodingAndSyntax() {
        try (Node node = Node.create("stop-written", Map.of("node.id", "17"))) {
            node.format(Node.Kind.ODRADEK);

            Child.Ended ended =
                    inNamespace(
                            node,
                            """
                            bin/kafka-server-start.sh -daemon "$PROPERTIES"
                            await "Kafka Server started"
                            finds() {
                              for id in 17 7; do
                                echo "$1, $id: $(SIGNAL=0 bin/kafka-server-stop.sh --node-id=$id)"
                              done
                            }
                            text=$'node.id=17\\r\\nprocess.roles=broker\\r\\n'
                            printf '\\357\\273\\277%s' "$text" >"$PROPERTIES"; finds "UTF-8 with BOM"
                            printf %s "$text" | iconv -t UTF-16 >"$PROPERTIES"; finds "UTF-16 with BOM"
                            printf %s "$text" | iconv -t UTF-16BE >"$PROPERTIES"; finds "UTF-16"
                            echo "broker.id=17" >"$PROPERTIES"; finds "older name"
                            printf '%s\\n' "broker.id=7" "node.id 17" >"$PROPERTIES"; finds "both names"
                            bin/kafka-server-stop.sh
                            stopped
                            """);

            assertThat(ended.lines())
                    .containsExactly(
                            "UTF-8 with BOM, 17: ",
                            "UTF-8 with BOM, 7: " + NO_MATCH,
                            "UTF-16 with BOM, 17: ",
                            "UTF-16 with BOM, 7: " + NO_MATCH,
                            "UTF-16, 17: ",
                            "UTF-16, 7: " + NO_MATCH,
                            "older name, 17: ",
                            "older name, 7: " + NO_MATCH,
                            "both names, 17: ",
                            "both names, 7: " + NO_MATCH);
        }
    }

    @Tag("long")
    @Test
    void kafkaStopScriptFindsNodeByCommandLine() {
        try (Node node = Node.create("stop-kafkas-way", Map.of())) {
            node.format(Node.Kind.ODRADEK);

            Child.Ended ended =
                    inNamespace(
                            node,
                            """
                            bin/kafka-server-start.sh "$PROPERTIES" >"$LOG_DIR/kafkaServer.out" &
                            await "Kafka Server started"
                            pids=$(ps ax | grep ' kafka\\.Kafka ' | grep java | grep -v grep | awk '{print $1}')
                            [ "$pids" = $! ] && echo found
                            kill -s TERM $pids
                            wait $!
                            echo "status: $?"
                            """);

            assertThat(ended.lines()).containsExactly("found", "status: 143");
        }
    }

    /// BusyBox's `ps` truncates long lines and supports few of the usual options.
    @Tag("long")
    @Test
    void startsAndStopsWithBusyboxTools() {
        Requirement.program("busybox", "busybox");
        try (Node node = Node.create("stop busybox", Map.of("node.id", "19"))) {
            Path tools = node.directory().resolve("tools");
            String install =
                    """
                    mkdir -p "$0"
                    for tool in $(busybox --list); do ln -s "$(command -v busybox)" "$0/$tool"; done
                    ln -sf "$(command -v bash)" "$0/bash"
                    """;
            List<String> command = List.of("bash", "-c", install, tools.toString());
            assertThat(Child.run(node.directory(), Map.of(), command).status()).isZero();
            node.environment("PATH", tools.toString()).format(Node.Kind.ODRADEK);

            Child.Ended ended =
                    inNamespace(
                            node,
                            """
                            set -e
                            cd "${PROPERTIES%/*}"
                            PATH=$PWD/tools
                            "$CHECKOUT/bin/kafka-server-start.sh" -daemon server.properties --override num.partitions=2
                            await "Kafka Server started"
                            cd /
                            "$CHECKOUT/bin/kafka-server-stop.sh" --node-id=18
                            "$CHECKOUT/bin/kafka-server-stop.sh" --node-id=19
                            await "INFO Stopped"
                            echo stopped
                            """);

            assertThat(ended.lines()).containsExactly(NO_MATCH, "stopped");
        }
    }

    /// Runs a script in a PID namespace, with the checkout as its working directory.
    private static Child.Ended inNamespace(Node node, String script) {
        var environment =
                Map.of(
                        "CHECKOUT",
                        Home.checkout().toString(),
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "LOG_DIR",
                        node.directory().resolve("logs").toString(),
                        "PROPERTIES",
                        node.propertiesFile().toString());
        String whole = "cd \"$CHECKOUT\"; mkdir -p \"$LOG_DIR\"\n" + FUNCTIONS + script;
        var command = new ArrayList<>(Namespaces.processes(node.directory()));
        command.addAll(List.of("bash", "-c", whole));
        return Child.run(node.directory(), environment, command);
    }
}
