package dev.odradek.broker.sizes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.RunningNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// A node in a JVM of its own, whose heap can be measured.
final class SizedProcess implements AutoCloseable {
    private static final Path JDK = Path.of(System.getProperty("java.home"), "bin");

    private final Path root;
    private final ProcessBuilder command;
    private Process process;

    /// Formats the node's directories, and runs a command with its properties file.
    SizedProcess(Site site, ProcessBuilder command) throws IOException {
        this(site, site.node(), command);
    }

    private SizedProcess(Site site, RunningNode node, ProcessBuilder command) throws IOException {
        this.command = command;
        root = site.root();
        node.format();
        command.command().add(root.resolve("server.properties").toString());
        process =
                command.redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(root.resolve("output").toFile()))
                        .start();
    }

    /// Runs a node in which one kind of state may fill half of the heap.
    static SizedProcess withHeap(Site site, int heapMb) throws IOException {
        RunningNode node =
                site.node()
                        .with("odradek.coordinator.state.max.bytes", "-1")
                        .with("odradek.producer.state.max.bytes", "-1");
        return withHeap(site, node, heapMb);
    }

    /// Runs the classes under test with the options of the start script.
    static SizedProcess withHeap(Site site, RunningNode node, int heapMb) throws IOException {
        return new SizedProcess(
                site,
                node,
                new ProcessBuilder(
                        JDK.resolve("java").toString(),
                        "-Xmx" + heapMb + "m",
                        "-XX:MaxNewSize=24m",
                        "-XX:+UseSerialGC",
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Dodradek.schema.jars=" + Path.of("schema/target").toAbsolutePath(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SizedProcess.class.getName()));
    }

    /// Runs a node until its parent exits.
    public static void main(String[] arguments) throws Exception {
        Path file = Path.of(arguments[0]);
        var node = new RunningNode(requireNonNull(file.getParent()));
        Files.readAllLines(file).stream()
                .map(line -> line.split("=", 2))
                .forEach(setting -> node.with(setting[0], setting[1]));
        node.start();
        System.in.transferTo(OutputStream.nullOutputStream());
        System.exit(0);
    }

    void kill() {
        assertThat(process.isAlive()).as("the node is running").isTrue();
        process.destroyForcibly().onExit().join();
    }

    void startAgain() throws IOException {
        process = command.start();
    }

    /// Returns the size of the reachable objects.
    long liveBytes() throws Exception {
        Path histogram = root.resolve("histogram");
        Process jcmd =
                new ProcessBuilder(
                                JDK.resolve("jcmd").toString(),
                                Long.toString(process.pid()),
                                "GC.class_histogram")
                        .redirectOutput(histogram.toFile())
                        .start();
        assertThat(jcmd.waitFor(Calls.TIMEOUT_MS, TimeUnit.MILLISECONDS)).isTrue();
        // The collector leaves some dead space, as arrays of fillers.
        return Files.readAllLines(histogram).stream()
                .filter(line -> line.matches(" *\\d+: .*") && !line.contains("Filler"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[2]))
                .sum();
    }

    /// Adds producers until half of the heap is in use.
    void fillHalf(Population population, int heapMb) throws Exception {
        long roomBytes = ((long) heapMb << 20) / 2 - liveBytes();
        population.grow(
                Dimension.PRODUCERS,
                (int) (roomBytes / Dimension.PRODUCERS.documentedBytes()) / 100 * 100);
    }

    /// Fails if the node has run out of memory, or has exited for another reason.
    @Override
    public void close() throws IOException {
        boolean wasAlive = process.isAlive();
        process.destroyForcibly().onExit().join();
        assertThat(
                        Files.readAllLines(root.resolve("output")).stream()
                                .filter(line -> line.contains("OutOfMemory")))
                .isEmpty();
        assertThat(wasAlive).as("the node is running").isTrue();
    }
}
