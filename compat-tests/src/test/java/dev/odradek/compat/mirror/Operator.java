package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Types the commands of the mirroring guide into a shell.
final class Operator implements AutoCloseable {
    static final String CHECK = "Check";
    static final String COPY = "Copy";
    static final String WATCH = "Watch";
    static final String ACLS = "Copy the ACLs";
    static final String COMPARE = "Compare";
    static final String SWITCH = "Switch the clients";
    static final String LOST = "If the source is lost";

    private final Page page =
            Page.read("operating/mirroring.md").expecting("--now", "prints \"writable\"");
    private final Machine machine;

    /// Connects to plaintext listeners.
    Operator(SourceCluster source, String target) throws IOException {
        this(source.directory(), Clients.of(source.bootstrap()), Clients.of(target));
    }

    /// Writes the two files of client properties that the guide assumes.
    Operator(Path directory, Clients source, Clients target) throws IOException {
        write(directory.resolve("old.properties"), source);
        write(directory.resolve("new.properties"), target);
        machine = Machine.start(directory, Map.of());
        use(Home.checkout());
    }

    /// Takes later commands from this installation.
    void use(Path home) {
        machine.succeeds("export PATH='%s':$PATH".formatted(home.resolve("bin")));
    }

    static void write(Path file, Clients client) throws IOException {
        Files.write(
                file,
                client.settings().entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .toList());
    }

    void follow(String... headings) {
        for (String heading : headings) {
            page.blocks(heading).forEach(block -> Page.follow(block, machine));
        }
    }

    /// Fails if the copier has exited by itself, which the guide's `kill` would not reveal.
    void switchClients() {
        machine.succeeds("kill -0 \"$(cat mirror.pid)\"");
        follow(SWITCH);
    }

    /// Fails if the copier has exited by itself.
    void killCopier() {
        machine.succeeds("kill -9 \"$(cat mirror.pid)\"; cat mirror.log >> killed.log");
    }

    /// Returns the output of `describe`.
    String describe() {
        return machine.type(page.blocks(WATCH).getFirst()).output();
    }

    /// Waits until the target's partitions have reached the offsets.
    void awaitCopy(Map<TopicPartition, Long> ends, String target) {
        try (var consumer =
                Clients.of(target)
                        .with("allow.auto.create.topics", false)
                        .withBackoffMs(50, 200)
                        .consumer()) {
            Await.within(Duration.ofMinutes(2))
                    .showing(this::copierOutput)
                    .until(
                            "the copy up to " + ends,
                            () -> consumer.endOffsets(ends.keySet()),
                            copied ->
                                    ends.entrySet().stream()
                                            .allMatch(end ->
                                                    copied.getOrDefault(end.getKey(), -1L)
                                                            >= end.getValue()));
        }
    }

    void awaitCopierOutput(String text) {
        var _ = Await.until(text, this::copierOutput, output -> output.contains(text));
    }

    String copierOutput() {
        return machine.type("tail -n 40 mirror.log").output();
    }

    @Override
    public void close() {
        machine.close();
    }
}
