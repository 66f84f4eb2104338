package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Node;
import java.util.SortedMap;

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
    public static void run(Node node, Node.Kind first, Node.Kind second, Shutdown shutdown) {
        try (FilledDirectory directory = FilledDirectory.fill(node.start(first))) {
            SortedMap<String, String> filled = ClusterView.of(node.bootstrap());
            shutdown.apply(node).start(second);
            assertThat(ClusterView.of(node.bootstrap()))
                    .as("%s on a directory filled by %s", second, first)
                    .isEqualTo(filled);

            directory.writeMore();
            SortedMap<String, String> grown = ClusterView.of(node.bootstrap());
            shutdown.apply(node).start(first);
            assertThat(ClusterView.of(node.bootstrap()))
                    .as("%s again, after %s", first, second)
                    .isEqualTo(grown);

            directory.writeMore();
        }
        node.stop();
    }
}
