package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Node;
import java.util.Locale;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Moves a data directory from one implementation to the other and back, and checks that nothing
/// visible to clients changes. One implementation formats the directory and the other fills it. If
/// Apache Kafka is under test, it takes both roles.
class DataDirectoryIT {
    /// How a server is stopped.
    enum Shutdown {
        CLEANLY,
        KILLED
    }

    @Test
    void kafkaDirectorySurvivesRoundTripWithKills() {
        roundTrip(Node.Kind.KAFKA, Shutdown.KILLED);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void directorySurvivesRoundTripWithCleanShutdowns(Node.Kind filler) {
        roundTrip(filler, Shutdown.CLEANLY);
    }

    @Tag("long")
    @Test
    void odradekDirectorySurvivesRoundTripWithKills() {
        roundTrip(Node.Kind.ODRADEK, Shutdown.KILLED);
    }

    private static void roundTrip(Node.Kind filler, Shutdown shutdown) {
        Node.Kind first = effectiveKind(filler);
        Node.Kind second = effectiveKind(other(filler));
        String name = "directory-" + filler + "-" + shutdown;
        try (Node node = Node.create(name.toLowerCase(Locale.ROOT), FilledDirectory.settings())) {
            node.format(second).start(first);
            try (FilledDirectory directory = FilledDirectory.fill(node)) {
                SortedMap<String, String> filled = ClusterView.of(node.bootstrap());
                shutdown(node, shutdown).start(second);
                assertThat(ClusterView.of(node.bootstrap()))
                        .as("%s on a directory filled by %s", second, first)
                        .isEqualTo(filled);

                directory.writeMore();
                SortedMap<String, String> grown = ClusterView.of(node.bootstrap());
                shutdown(node, shutdown).start(first);
                assertThat(ClusterView.of(node.bootstrap()))
                        .as("%s again, after %s", first, second)
                        .isEqualTo(grown);

                directory.writeMore();
            }
            node.stop();
        }
    }

    private static Node shutdown(Node node, Shutdown shutdown) {
        return switch (shutdown) {
            case CLEANLY -> node.stop();
            case KILLED -> node.kill();
        };
    }

    private static Node.Kind other(Node.Kind kind) {
        return switch (kind) {
            case ODRADEK -> Node.Kind.KAFKA;
            case KAFKA -> Node.Kind.ODRADEK;
        };
    }

    private static Node.Kind effectiveKind(Node.Kind kind) {
        return Node.Kind.underTest() == Node.Kind.KAFKA ? Node.Kind.KAFKA : kind;
    }
}
