package dev.odradek.compat.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.nio.file.Path;
import java.util.SortedMap;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// This build opens a data directory that a released version wrote, and serves all of its data. The
/// property `odradek.released` names the directory in which `.ci/released` has built those
/// versions.
@EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
class ReleasedDirectoryIT {
    @ParameterizedTest
    @CsvSource({
        "e1932b7,  false, false",
        "e1932b7,  false, true",
        "8c46a880, true,  false",
        "8c46a880, true,  true",
        "f928a4b0, true,  false",
        "f928a4b0, true,  true",
        "9a2e8aa0, true,  false",
        "9a2e8aa0, true,  true",
        "380e5f86d, true, false",
        "380e5f86d, true, true",
        "7460f4400, true, false",
        "7460f4400, true, true"
    })
    void servesAllDataOfReleasedVersion(String release, boolean hasTransactions, boolean isKilled) {
        Path home = Home.released(release);
        String name = "released-" + release + (isKilled ? "-killed" : "-stopped");
        try (Node node = Node.create(name, FilledDirectory.settings())) {
            node.odradekHome(home).format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            try (FilledDirectory directory = FilledDirectory.fill(node, hasTransactions)) {
                SortedMap<String, String> written = ClusterView.of(node.bootstrap());
                if (isKilled) {
                    node.kill();
                } else {
                    node.stop();
                }

                node.odradekHome(Home.checkout()).start(Node.Kind.ODRADEK);

                assertThat(ClusterView.of(node.bootstrap())).isEqualTo(written);
                directory.writeMore();
            }
            node.stop();
        }
    }
}
