package dev.odradek.compat.directory;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each implementation serves the logs that the other has compacted, with the same records, end
/// offsets, producers and transactions, and continues to compact them. Apache Kafka fills the
/// topics, which include transactions. If Apache Kafka is under test, it takes both roles.
@Tag("long")
class CompactedDirectoryIT {
    /// How the server that compacted the logs is stopped.
    enum Shutdown {
        CLEANLY,
        KILLED
    }

    @Test
    void kafkaServesAndCompactsLogsCompactedByOdradek() {
        compactInTurn(Node.Kind.ODRADEK, Shutdown.CLEANLY);
    }

    @Test
    void odradekRecoversAndCompactsLogsCompactedByKafka() {
        compactInTurn(Node.Kind.KAFKA, Shutdown.KILLED);
    }

    @EnabledIfSystemProperty(named = "odradek.compat.all", matches = "true")
    @ParameterizedTest
    @CsvSource({"ODRADEK,KILLED", "KAFKA,CLEANLY"})
    void compactedLogsSurviveTheOtherKindOfShutdown(Node.Kind compactor, Shutdown shutdown) {
        compactInTurn(compactor, shutdown);
    }

    private static void compactInTurn(Node.Kind compactor, Shutdown shutdown) {
        Node.Kind first = effectiveKind(compactor);
        Node.Kind second =
                effectiveKind(compactor == Node.Kind.KAFKA ? Node.Kind.ODRADEK : Node.Kind.KAFKA);
        String name = "compacted-" + compactor + "-" + shutdown;
        try (Node node = Node.create(name.toLowerCase(Locale.ROOT), CompactedTopics.settings())) {
            node.format(Node.Kind.KAFKA).start(Node.Kind.KAFKA);
            CompactedTopics topics = CompactedTopics.fill(node);
            int written = topics.recordCount();
            node.stop().start(first);
            topics.compact();
            assertThat(topics.found()).as("compacted by %s", first).isEqualTo(topics.expected());
            assertThat(topics.recordCount()).isLessThan(written / 3);

            SortedMap<String, String> compacted = view(node, shutdown);
            shutdown(node, shutdown).start(second);
            assertThat(view(node, shutdown))
                    .as("%s on logs compacted by %s", second, first)
                    .isEqualTo(compacted);

            topics.update();
            topics.compact();
            assertThat(topics.found())
                    .as("compacted by %s, then by %s", first, second)
                    .isEqualTo(topics.expected());
            SortedMap<String, String> again = view(node, shutdown);
            shutdown(node, shutdown).start(first);
            assertThat(view(node, shutdown))
                    .as("%s again, after %s", first, second)
                    .isEqualTo(again);
            node.stop();
            dumpAll(node);
        }
    }

    /// Asserts that Apache Kafka's dump tool finds every batch valid and every index consistent.
    private static void dumpAll(Node node) {
        List<Path> files =
                Folders.walk(node.dataDirectory()).stream()
                        .filter(file ->
                                requireNonNull(file.getParent()).toString().contains("compacted-"))
                        .toList();
        List<Path> segments = named(files, ".log");
        assertThat(segments).isNotEmpty();
        assertThat(dump(segments)).doesNotContainIgnoringCase("isvalid: false");
        assertThat(dump(named(files, ".index"), "--index-sanity-check"))
                .doesNotContain("Mismatches");
        assertThat(dump(named(files, ".index"), "--verify-index-only"))
                .doesNotContain("Mismatches");
        assertThat(dump(named(files, ".timeindex"), "--verify-index-only"))
                .doesNotContain("Found timestamp mismatch")
                .doesNotContain("Found out of order");
        dump(named(files, ".snapshot"));
    }

    private static List<Path> named(List<Path> files, String suffix) {
        return files.stream().filter(file -> file.toString().endsWith(suffix)).toList();
    }

    private static String dump(List<Path> files, String... options) {
        var arguments = new ArrayList<>(List.of(options));
        arguments.add("--files");
        arguments.add(String.join(",", files.stream().map(Path::toString).toList()));
        return StockTool.run("dump-log", "", arguments).succeeded();
    }

    /// Returns the view to compare, without the offsets topic that taking a view creates. After a
    /// kill, producers are left out: either implementation rebuilds them from the cleaned log,
    /// which lacks the marker that bumped an epoch and the latest timestamp of a batch whose last
    /// records were removed.
    private static SortedMap<String, String> view(Node node, Shutdown shutdown) {
        SortedMap<String, String> view = new TreeMap<>(ClusterView.of(node.bootstrap()));
        view.keySet().removeIf(line -> line.contains("__consumer_offsets"));
        if (shutdown == Shutdown.KILLED) {
            view.keySet().removeIf(line -> line.startsWith("producer "));
        }
        return view;
    }

    private static Node shutdown(Node node, Shutdown shutdown) {
        return switch (shutdown) {
            case CLEANLY -> node.stop();
            case KILLED -> node.kill();
        };
    }

    private static Node.Kind effectiveKind(Node.Kind kind) {
        return Node.Kind.underTest() == Node.Kind.KAFKA ? Node.Kind.KAFKA : kind;
    }
}
