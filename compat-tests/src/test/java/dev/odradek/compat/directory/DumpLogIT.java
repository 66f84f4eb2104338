package dev.odradek.compat.directory;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Apache Kafka's dump tool reads every file of a data directory without errors.
@Tag("long")
class DumpLogIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    // For every segment but the first, including Kafka's own, the tool prints a heading and then
    // "-1 is followed by" the first offset. The pattern excludes both lines.
    private static final Pattern COMPLAINT =
            Pattern.compile(
                    "(?im)^(Mismatches in|  [0-9]+ is followed by|Found |The following indexed|Ignoring"
                            + " unknown|Error|Could not).*|^.*isvalid: false.*|^.*Exception.*"
                            + "|^.*, skipping\\..*");

    @Test
    void dumpToolReadsAllFilesAfterShutdownAndKill() {
        try (Node node = Node.create("dump-log", FilledDirectory.settings())) {
            node.format(KIND).start(KIND);
            try (FilledDirectory directory = FilledDirectory.fill(node)) {
                node.stop();
                readAll(node);
                node.start(KIND);
                directory.writeMore();
                node.kill().start(KIND).stop();
            }
            readAll(node);
        }
    }

    /// Recovery rebuilds the indexes, including the transaction index.
    @Test
    void dumpToolReadsKafkaFilesAfterRecovery() {
        try (Node node = Node.create("dump-log-of-kafka", FilledDirectory.settings())) {
            node.format(Node.Kind.KAFKA).start(Node.Kind.KAFKA);
            try (var _ = FilledDirectory.fill(node)) {
                node.kill().start(KIND).stop();
            }
            readAll(node);
        }
    }

    private static void readAll(Node node) {
        List<Path> files = Folders.walk(node.dataDirectory());

        List<Path> segments = named(files, ".log");
        assertThat(segments).hasSizeGreaterThan(5 * 2 * 2);
        var transactions = new StringBuilder();
        for (Path segment : segments) {
            String log = requireNonNull(segment.getParent()).getFileName().toString();
            if (log.startsWith("__cluster_metadata")) {
                dump(List.of(segment), "--cluster-metadata-decoder");
            } else if (log.startsWith("__consumer_offsets")) {
                dump(List.of(segment), "--offsets-decoder", "--print-data-log");
            } else if (log.startsWith("__transaction_state")) {
                transactions.append(
                        dump(List.of(segment), "--transaction-log-decoder", "--print-data-log"));
            }
        }
        assertThat(transactions.toString())
                .contains("{\"transactionalId\":\"writer\"}", "{\"transactionalId\":\"hanging\"}");
        dump(segments, "--deep-iteration");
        dump(named(files, ".index"), "--index-sanity-check");
        dump(named(files, ".index"), "--verify-index-only");
        dump(named(files, ".timeindex"), "--index-sanity-check");
        dump(named(files, ".timeindex"), "--verify-index-only");
        dump(named(files, ".txnindex"));
        dump(named(files, ".snapshot"));
        List<Path> checkpoints = named(files, ".checkpoint");
        assertThat(checkpoints).hasSizeGreaterThan(1);
        dump(checkpoints, "--cluster-metadata-decoder");
    }

    private static List<Path> named(List<Path> files, String suffix) {
        return files.stream()
                .filter(file -> file.toString().endsWith(suffix))
                .filter(file -> !requireNonNull(file.getParent()).toString().endsWith("-delete"))
                .toList();
    }

    private static String dump(List<Path> files, String... options) {
        assertThat(files).as("files for %s", List.of(options)).isNotEmpty();
        var arguments = new ArrayList<>(List.of(options));
        arguments.add("--files");
        arguments.add(String.join(",", files.stream().map(Path::toString).toList()));
        StockTool.Result result = StockTool.run("dump-log", "", arguments);
        String output = result.succeeded();
        List<String> complaints =
                COMPLAINT.matcher(output).results().map(found -> found.group()).limit(20).toList();
        assertThat(complaints).as("complaints about %s", arguments).isEmpty();
        files.forEach(file -> assertThat(output).contains("Dumping " + file));
        return output;
    }
}
