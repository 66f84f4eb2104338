package dev.odradek.compat.directory;

import dev.odradek.compat.directory.DirectoryRoundTrip.Shutdown;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A [DirectoryRoundTrip] with the reference release. One implementation formats the directory and
/// the other fills it. If Apache Kafka is under test, it takes both roles.
class DataDirectoryIT {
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
            DirectoryRoundTrip.run(
                    node.format(second), KafkaRelease.REFERENCE, first, second, shutdown);
        }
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
