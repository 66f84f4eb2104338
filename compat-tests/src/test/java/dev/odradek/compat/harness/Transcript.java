package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Compares the output of Apache Kafka's tools with a transcript recorded against Apache Kafka.
///
/// In a transcript, `$ tool arguments` is a command. The broker addresses are added to it, or the
/// controller addresses after `--bootstrap-controller`. The content of a `...-json-file` is written
/// in place of its path. `$~` starts a command whose output lines are sorted, and `< ` starts a
/// line of input. The expected output follows, with `<...>` for values that vary between runs and
/// `[n]` for a nonzero exit status.
///
/// `-Dodradek.compat.kind=KAFKA -Dodradek.compat.rewrite=true` records the transcripts again.
///
/// @param node the node in whose directory the tools may write
/// @param brokers the broker addresses
/// @param controllers the controller addresses
/// @param normalizer given a tool and a line of its output, masks the values that vary
/// @param expander replaces the `<...>` placeholders in a command
public record Transcript(
        Node node,
        String brokers,
        String controllers,
        BinaryOperator<String> normalizer,
        UnaryOperator<String> expander) {
    static final boolean REWRITE = Boolean.getBoolean("odradek.compat.rewrite");
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(REWRITE ? 2 : 5);
    private static final String BOOTSTRAP_CONTROLLER = "--bootstrap-controller";
    private static final Set<String> AS_PROCESS =
            Set.of("verifiable-producer", "verifiable-share-consumer");
    private static final Set<String> BOOTSTRAP_OPTION_FIRST =
            Set.of("features", "metadata-quorum", "transactions");

    /// Creates a transcript whose commands have no placeholders.
    public Transcript(
            Node node, String brokers, String controllers, BinaryOperator<String> normalizer) {
        this(node, brokers, controllers, normalizer, UnaryOperator.identity());
    }

    /// Returns the named directory in the test resources.
    public static Path folder(String name) {
        return Home.checkout().resolve("compat-tests/src/test/resources").resolve(name);
    }

    /// Runs all commands of a transcript and compares their output.
    public void replay(Path file) throws IOException {
        List<String> expected = Files.readAllLines(file);
        List<String> actual = new ArrayList<>();
        for (int at = 0; at < expected.size(); at++) {
            String line = expected.get(at);
            if (line.startsWith("#") || line.isEmpty()) {
                actual.add(line);
            } else if (line.startsWith("$ ") || line.startsWith("$~ ")) {
                actual.add(line);
                var input = new StringBuilder();
                while (at + 1 < expected.size() && expected.get(at + 1).startsWith("< ")) {
                    actual.add(expected.get(++at));
                    input.append(expected.get(at).substring(2)).append('\n');
                }
                actual.addAll(runUntilExpected(line, input.toString(), outputAfter(expected, at)));
            }
        }
        if (REWRITE) {
            Files.write(file, actual);
            return;
        }
        assertThat(String.join("\n", actual)).isEqualTo(String.join("\n", expected));
    }

    private static List<String> outputAfter(List<String> lines, int at) {
        return lines.stream()
                .skip(at + 1)
                .takeWhile(line -> !line.startsWith("$") && !line.startsWith("#"))
                .toList();
    }

    /// Runs a command. A read-only command is repeated until it prints the expected output or times
    /// out, because brokers apply a change shortly after the controller has acknowledged it.
    private List<String> runUntilExpected(String line, String input, List<String> expected) {
        String command = line.substring(line.indexOf(' ') + 1);
        boolean readOnly =
                Stream.of(" --describe", " --list", " --verify", " describe", "get-offsets")
                        .anyMatch(line::contains);
        return Await.within(readOnly ? SETTLE_TIMEOUT : Duration.ZERO)
                .settled(
                        command,
                        () -> {
                            List<String> printed = run(command, input);
                            return line.startsWith("$~")
                                    ? printed.stream().sorted().toList()
                                    : printed;
                        },
                        output -> !REWRITE && output.equals(expected));
    }

    private List<String> run(String command, String input) throws IOException {
        List<String> arguments = new ArrayList<>(StockTool.words(expander.apply(command)));
        String tool = arguments.removeFirst();
        jsonToFiles(arguments);
        int controllersAt = arguments.indexOf(BOOTSTRAP_CONTROLLER) + 1;
        if (controllersAt > 0) {
            arguments.add(controllersAt, controllers);
        } else {
            int at = BOOTSTRAP_OPTION_FIRST.contains(tool) ? 0 : arguments.size();
            arguments.addAll(at, List.of("--bootstrap-server", brokers));
        }
        StockTool.Result result =
                AS_PROCESS.contains(tool)
                        ? StockTool.runProcess(node, tool, arguments)
                        : StockTool.run(tool, input, arguments);
        List<String> lines = new ArrayList<>();
        for (String line : StockTool.lines(result.output())) {
            lines.add(normalizer.apply(tool, line.stripTrailing()));
        }
        if (result.status() != 0) {
            lines.add("[" + result.status() + "]");
        }
        return lines;
    }

    private void jsonToFiles(List<String> arguments) throws IOException {
        for (int at = 1; at < arguments.size(); at++) {
            if (arguments.get(at - 1).endsWith("-json-file")) {
                Path json = node.directory().resolve("argument.json");
                Files.writeString(json, arguments.get(at));
                arguments.set(at, json.toString());
            }
        }
    }
}
