package dev.odradek.compat.harness;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.utils.internals.Exit;
import org.jspecify.annotations.Nullable;

/// Runs Apache Kafka's command-line tools inside this JVM and captures their input and output. A
/// process per invocation would take most of the suite's time.
///
/// Threads: one tool at a time, because the JVM's standard streams are redirected.
public final class StockTool {
    private static final Map<String, String> CLASSES =
            Map.ofEntries(
                    Map.entry("topics", "org.apache.kafka.tools.TopicCommand"),
                    Map.entry("configs", "org.apache.kafka.tools.ConfigCommand"),
                    Map.entry("console-producer", "org.apache.kafka.tools.ConsoleProducer"),
                    Map.entry(
                            "console-consumer", "org.apache.kafka.tools.consumer.ConsoleConsumer"),
                    Map.entry("producer-perf-test", "org.apache.kafka.tools.ProducerPerformance"),
                    Map.entry("consumer-perf-test", "org.apache.kafka.tools.ConsumerPerformance"),
                    Map.entry(
                            "consumer-groups",
                            "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand"),
                    Map.entry("groups", "org.apache.kafka.tools.GroupsCommand"),
                    Map.entry("get-offsets", "org.apache.kafka.tools.GetOffsetShell"),
                    Map.entry("delete-records", "org.apache.kafka.tools.DeleteRecordsCommand"),
                    Map.entry("log-dirs", "org.apache.kafka.tools.LogDirsCommand"),
                    Map.entry(
                            "reassign-partitions",
                            "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"),
                    Map.entry("leader-election", "org.apache.kafka.tools.LeaderElectionCommand"),
                    Map.entry(
                            "replica-verification",
                            "org.apache.kafka.tools.ReplicaVerificationTool"),
                    Map.entry("metadata-shell", "org.apache.kafka.shell.MetadataShell"),
                    Map.entry("transactions", "org.apache.kafka.tools.TransactionsCommand"),
                    Map.entry("verifiable-producer", "org.apache.kafka.tools.VerifiableProducer"),
                    Map.entry("verifiable-consumer", "org.apache.kafka.tools.VerifiableConsumer"),
                    Map.entry("cluster", "org.apache.kafka.tools.ClusterTool"),
                    Map.entry(
                            "broker-api-versions",
                            "org.apache.kafka.tools.BrokerApiVersionsCommand"),
                    Map.entry("features", "org.apache.kafka.tools.FeatureCommand"),
                    Map.entry("metadata-quorum", "org.apache.kafka.tools.MetadataQuorumCommand"),
                    Map.entry("acls", "org.apache.kafka.tools.AclCommand"),
                    Map.entry("client-metrics", "org.apache.kafka.tools.ClientMetricsCommand"),
                    Map.entry(
                            "console-share-consumer",
                            "org.apache.kafka.tools.consumer.ConsoleShareConsumer"),
                    Map.entry("delegation-tokens", "org.apache.kafka.tools.DelegationTokenCommand"),
                    Map.entry("e2e-latency", "org.apache.kafka.tools.EndToEndLatency"),
                    Map.entry("jmx", "org.apache.kafka.tools.JmxTool"),
                    Map.entry(
                            "share-consumer-perf-test",
                            "org.apache.kafka.tools.ShareConsumerPerformance"),
                    Map.entry(
                            "share-groups",
                            "org.apache.kafka.tools.consumer.group.ShareGroupCommand"),
                    Map.entry(
                            "streams-application-reset", "org.apache.kafka.tools.StreamsResetter"),
                    Map.entry(
                            "streams-groups", "org.apache.kafka.tools.streams.StreamsGroupCommand"),
                    Map.entry(
                            "verifiable-share-consumer",
                            "org.apache.kafka.tools.VerifiableShareConsumer"),
                    Map.entry("storage", "kafka.tools.StorageTool"),
                    Map.entry("dump-log", "org.apache.kafka.tools.DumpLogSegments"));

    private StockTool() {}

    /// The result of running a tool.
    ///
    /// @param status the exit status
    /// @param output standard output and standard error, interleaved
    public record Result(int status, String output) {
        /// Returns the output.
        ///
        /// @throws AssertionError if the exit status is not 0
        public String succeeded() {
            if (status != 0) {
                throw new AssertionError("The tool exited with status " + status + "\n" + output);
            }
            return output;
        }
    }

    /// The names of all tools, as in Kafka's `kafka-<name>.sh`.
    public static Set<String> names() {
        return CLASSES.keySet();
    }

    /// Runs the tool that Kafka's scripts call `kafka-<name>.sh`.
    public static Result run(String name, String... arguments) {
        return run(name, "", List.of(arguments));
    }

    /// Runs a tool.
    ///
    /// @param input the tool's standard input
    public static synchronized Result run(String name, String input, List<String> arguments) {
        String tool = Objects.requireNonNull(CLASSES.get(name), () -> "Unknown tool: " + name);
        var in = System.in;
        var out = System.out;
        var err = System.err;
        var bytes = new ByteArrayOutputStream();
        var print = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        List<Runnable> hooks = new ArrayList<>();
        var first = new AtomicReference<@Nullable Integer>();
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        System.setOut(print);
        System.setErr(print);
        Exit.setExitProcedure((code, _) -> {
            first.compareAndSet(null, code);
            throw new Exited();
        });
        Exit.setShutdownHookAdder((_, hook) -> hooks.add(hook));
        try {
            Class.forName(tool)
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) arguments.toArray(new String[0]));
            hooks.forEach(Runnable::run);
        } catch (InvocationTargetException e) {
            if (!(e.getCause() instanceof Exited)) {
                throw new AssertionError(name + " " + arguments, e.getCause());
            }
            hooks.forEach(Runnable::run);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError("Failed to run " + tool, e);
        } finally {
            Exit.resetExitProcedure();
            Exit.resetShutdownHookAdder();
            System.setIn(in);
            System.setOut(out);
            System.setErr(err);
        }
        Integer status = first.get();
        return new Result(status == null ? 0 : status, bytes.toString(StandardCharsets.UTF_8));
    }

    /// Runs a tool as a separate process, for tools that finish their work in a JVM shutdown hook.
    public static Result runProcess(Node node, String name, List<String> arguments) {
        return runProcess(node.directory(), name, arguments);
    }

    /// Runs a tool as a separate process, with its output files in `folder`.
    public static Result runProcess(Path folder, String name, List<String> arguments) {
        try (Child child = start(folder, name, arguments)) {
            int status = child.awaitExit(Duration.ofSeconds(60));
            return new Result(status, child.output());
        }
    }

    /// Starts a tool as a separate process, for tools that run until they are stopped.
    public static Child start(Node node, String name, List<String> arguments) {
        return start(node.directory(), name, arguments);
    }

    private static Child start(Path folder, String name, List<String> arguments) {
        String tool = Objects.requireNonNull(CLASSES.get(name), () -> "Unknown tool: " + name);
        return Child.start(folder, name, Map.of(), Node.kafkaTool(tool, arguments));
    }

    /// Splits a command line at spaces outside single quotes.
    public static List<String> words(String line) {
        var words = new ArrayList<String>();
        String[] quoted = line.split("'", -1);
        var word = new StringBuilder();
        for (int i = 0; i < quoted.length; i++) {
            if (i % 2 == 1) {
                word.append(quoted[i]);
                continue;
            }
            String[] parts = quoted[i].split(" ", -1);
            for (int p = 0; p < parts.length; p++) {
                word.append(parts[p]);
                if (p < parts.length - 1 && !word.isEmpty()) {
                    words.add(word.toString());
                    word.setLength(0);
                }
            }
        }
        if (!word.isEmpty()) {
            words.add(word.toString());
        }
        return words;
    }

    /// Returns the lines of a tool's output, without empty lines, stack traces and mentions of the
    /// error that replaces the JVM exit.
    public static List<String> lines(String output) {
        return Arrays.stream(output.split("\n"))
                .filter(line -> !line.isBlank())
                .filter(line -> !line.startsWith("\tat ") && !line.startsWith("Caused by: "))
                .filter(line -> !line.startsWith("\t... ") && !line.contains(Exited.MESSAGE))
                .toList();
    }

    /// Thrown to end a tool instead of exiting the JVM. It is an `Error` because tools catch
    /// exceptions.
    private static final class Exited extends Error {
        static final String MESSAGE = "ended by the test's exit procedure";

        Exited() {
            super(MESSAGE, null, false, false);
        }
    }
}
