package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

/// Runs each of Odradek's own commands in an installation. Their jars are apart from the node's, so
/// a package could lack them and still start a node.
final class EveryCommand {
    /// Needs the scripts on the `PATH`. The commands that fail show that they have loaded and run.
    private static final String SCRIPT =
            """
            set -e
            cd "$(mktemp -d)"
            trap 'rm -r "$PWD"' EXIT
            echo "bootstrap.servers=%1$s" >cluster.properties
            cat >node.properties <<END
            process.roles=controller
            node.id=7
            listeners=CONTROLLER://127.0.0.1:%2$d
            controller.listener.names=CONTROLLER
            controller.quorum.voters=7@127.0.0.1:%2$d
            log.dirs=$PWD/data
            END
            export LOG_DIR=$PWD/logs
            exec 2>&1
            kafka-storage.sh format -t "$(kafka-storage.sh random-uuid)" -c node.properties
            odradek-check.sh node.properties --json
            odradek-verify.sh node.properties
            odradek-recover.sh node.properties --dry-run || true
            odradek-health.sh --bootstrap-server %1$s || true
            odradek-mirror.sh --source cluster.properties --target cluster.properties describe || true
            odradek-restore.sh node.properties --bootstrap-server %1$s --dry-run || true
            odradek-orphans.sh --bootstrap-server %1$s || true
            kafka-run-class.sh dev.odradek.broker.kubernetes.NodeLabelTool || true
            """;

    private EveryCommand() {}

    /// Returns a script for bash.
    ///
    /// @param bootstrap the address of a running node
    /// @param freePort a port that the check may find unused
    static String script(String bootstrap, int freePort) {
        return SCRIPT.formatted(bootstrap, freePort);
    }

    static void assertAllRan(String output) {
        assertThat(output)
                .containsSubsequence(
                        "Formatting metadata directory",
                        "\"ok\":true",
                        "No damage found",
                        "has no brokers and no topics",
                        "Status of cluster",
                        "The target has no mirror",
                        "no store is configured",
                        "__remote_log_metadata does not exist",
                        "Usage, in a pod");
    }
}
