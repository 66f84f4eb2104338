package dev.odradek.compat.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks which code that was built for the previous Kafka release links against the shipped jars.
class LinkageIT {
    private static final String KAFKA = "org/apache/kafka/";
    private static final String MOVED_CLASSES = "*-moved-kafka-classes";

    /// The client's internal and generated packages, and those of its wire protocol.
    private static final Pattern INTERNAL =
            Pattern.compile("/(internals?|shaded|message|requests|compress)/");

    @Test
    void movedClassesAreExactlyTheRemovedUtilities() throws IOException {
        var current = new HashSet<>(Linker.classesIn(ToolJars.currentClients()));
        List<String> removed =
                Linker.classesIn(ToolJars.previousClients()).stream()
                        .filter(name -> name.startsWith(KAFKA + "common/utils/"))
                        .filter(name -> !current.contains(name.replaceFirst("\\$.*", "")))
                        .toList();

        assertThat(Linker.classesIn(ToolJars.in("lib", MOVED_CLASSES).getFirst()))
                .containsExactlyInAnyOrderElementsOf(removed);
    }

    @ParameterizedTest
    @CsvSource({
        "lib, " + MOVED_CLASSES,
        "connect, connect-mirror-*",
        "connect, connect-basic-auth-extension-*",
        "plugins, connect-file-*"
    })
    void olderJarLinks(String directory, String glob) throws IOException {
        assertThat(errors(ToolJars.in(directory, glob), List.of())).isEmpty();
    }

    /// If the second assertion fails, the build no longer needs to copy the previous client.
    @Test
    void trogdorLinksOnlyWithPreviousClient() throws IOException {
        List<Path> trogdor = ToolJars.in("connect", "trogdor-*");

        assertThat(errors(trogdor, List.of(ToolJars.previousClients()))).isEmpty();
        assertThat(errors(trogdor, List.of()))
                .isNotEmpty()
                .allMatch(error -> error.contains("/ConnectionStressWorker$"));
    }

    /// The classes that lost members are not part of Kafka's public API.
    @Test
    void onlyNetworkClassesOfPreviousClientLostMembers() throws IOException {
        try (var previous = new Linker(List.of(ToolJars.previousClients()));
                var shipped = new Linker(ToolJars.in("lib", "*"))) {
            assertThat(Linker.classesIn(ToolJars.previousClients()))
                    .filteredOn(name -> !INTERNAL.matcher(name).find())
                    .filteredOn(name ->
                            !previous.apiOf(name)
                                    .allMatch(member ->
                                            shipped.has(name, member.name(), member.descriptor())))
                    .map(name -> name.substring(KAFKA.length()))
                    .containsExactlyInAnyOrder(
                            "clients/ClientUtils",
                            "clients/FetchSessionHandler",
                            "clients/Metadata",
                            "clients/NetworkClient",
                            "common/network/ChannelBuilders",
                            "common/network/SaslChannelBuilder",
                            "common/network/Selector",
                            "common/security/authenticator/SaslClientAuthenticator");
        }
    }

    /// Links all classes of `jars` against the class path of a Connect worker.
    ///
    /// @param first jars that precede that class path
    private static List<String> errors(List<Path> jars, List<Path> first) throws IOException {
        List<Path> classPath = new ArrayList<>(first);
        for (String directory : List.of("lib", "connect", "plugins")) {
            classPath.addAll(ToolJars.in(directory, "*"));
        }
        List<String> errors = new ArrayList<>();
        try (var linker = new Linker(classPath)) {
            for (Path jar : jars) {
                Linker.classesIn(jar).forEach(name -> errors.addAll(linker.errorsOf(name)));
            }
        }
        return errors;
    }
}
