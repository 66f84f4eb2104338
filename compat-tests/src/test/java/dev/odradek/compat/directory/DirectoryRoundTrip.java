package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Moves a data directory from one implementation to the other and back, and checks that nothing
/// visible to clients changes.
public final class DirectoryRoundTrip {
    /// How a server is stopped.
    public enum Shutdown {
        CLEANLY,
        KILLED;

        Node apply(Node node) {
            return this == CLEANLY ? node.stop() : node.kill();
        }
    }

    private DirectoryRoundTrip() {}

    /// Runs `first`, which fills the directory, then `second`, and then `first` again.
    ///
    /// @param node a formatted node with [FilledDirectory#settings]
    /// @param release the release that runs as [Node.Kind#KAFKA]
    public static void run(
            Node node, KafkaRelease release, Node.Kind first, Node.Kind second, Shutdown shutdown) {

        try (FilledDirectory directory = FilledDirectory.fill(node.start(first))) {
            SortedMap<String, String> filled = view(node, release);
            shutdown.apply(node).start(second);
            assertThat(changes(filled, view(node, release)))
                    .as("%s on a directory filled by %s", second, first)
                    .isEmpty();

            directory.writeMore();
            SortedMap<String, String> grown = view(node, release);
            shutdown.apply(node).start(first);
            assertThat(changes(grown, view(node, release)))
                    .as("%s again, after %s", first, second)
                    .isEmpty();

            directory.writeMore();
        }
        node.stop();
    }

    private static SortedMap<String, String> view(Node node, KafkaRelease release) {
        SortedMap<String, String> view = ClusterView.of(node.bootstrap());
        if (!release.isAtLeast("3.8")) {
            // If the records of a batch share the largest timestamp, these releases return the last
            // of them, and later ones the first (KAFKA-16310).
            view.replaceAll((name, value) ->
                    name.startsWith("offset max timestamp stamped")
                            ? value.substring(value.indexOf(" at "))
                            : value);
        }
        return view;
    }

    private static List<String> changes(Map<String, String> before, Map<String, String> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .filter(name -> !Objects.equals(before.get(name), after.get(name)))
                .map(name -> name + ": " + before.get(name) + " became " + after.get(name))
                .toList();
    }
}
