package dev.odradek.compat.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.mirror.MovedApplication;
import dev.odradek.compat.traffic.CopiedOnce;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs an Apache Flink job with an exactly-once sink. After a restart, the job commits the
/// transactions of its last checkpoint from producers that did not begin them, and aborts all later
/// ones. It finds those either by probing every transactional ID that it may have used, or by
/// listing the broker's transactions.
@Tag("long")
class FlinkIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @ParameterizedTest
    @ValueSource(strings = {"INCREMENTING", "POOLING"})
    void jobCopiesEachRecordOnceAcrossKills(String naming) {
        try (Node node = Node.create("flink-" + naming, Map.of())) {
            CopiedOnce.acrossKills(
                    node, Node.Kind.underTest(), "copy", name -> launch(node, name, naming));
        }
    }

    @Test
    void jobResumesFromItsSavepointOnMirror() throws IOException {
        var savepoint = new AtomicReference<String>();
        MovedApplication.check(
                "flink-mirror",
                "copy",
                node -> {
                    if (savepoint.get() instanceof String path) {
                        return resume(node, path);
                    }
                    Child job = stopWithSavepoint(node);
                    savepoint.set(job.out().strip());
                    return job;
                },
                Child::close);
    }

    /// Takes no checkpoint, so that the savepoint holds the transactions of all the output.
    private static Child stopWithSavepoint(Node node) {
        Child job =
                start(
                        node,
                        "job",
                        "-Dcopy.records=" + MovedApplication.THIRD,
                        "-Dexecution.checkpointing.interval=1h",
                        "-Dexecution.checkpointing.min-pause=1h");
        assertThat(job.awaitExit(TIMEOUT)).as(job.printed()).isZero();
        return job;
    }

    /// A restored sink commits its transactions again, which only their own cluster knows. A new
    /// UID discards them.
    private static Child resume(Node node, String savepoint) {
        String restore = "-Dexecution.state-recovery.path=" + savepoint;
        try (Child unchanged = start(node, "unchanged", restore)) {
            Await.within(TIMEOUT)
                    .showing(unchanged::printed)
                    .until(
                            "a failed commit",
                            () -> unchanged.err().contains("InvalidPidMappingException"));
        }
        return start(
                node,
                "job",
                restore,
                "-Dcopy.sink=moved",
                "-Dexecution.state-recovery.ignore-unclaimed-state=true");
    }

    /// The first job halts itself between a checkpoint and its commit, a window that a kill would
    /// rarely hit.
    private static Child launch(Node node, String name, String naming) {
        boolean first = !Files.exists(checkpoints(node));
        Child job = start(node, name, "-Dcopy.naming=" + naming, "-Dcopy.halt=" + first);
        if (first) {
            assertThat(job.awaitExit(TIMEOUT)).as(job.printed()).isEqualTo(137);
        }
        return job;
    }

    private static Child start(Node node, String name, String... properties) {
        Path built = Home.checkout().resolve("compat-tests/flink/target");
        if (!Files.isDirectory(built.resolve("lib"))) {
            Requirement.missing("Apache Flink", "mvn -Plong -pl compat-tests/flink package");
        }
        var command = new ArrayList<>(List.of(Home.java()));
        command.addAll(List.of(properties));
        command.addAll(
                List.of(
                        "-Xmx384m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        built.resolve("classes") + File.pathSeparator + built.resolve("lib/*"),
                        "dev.odradek.compat.flink.FlinkCopy",
                        node.bootstrap(),
                        CopiedOnce.ORIGINAL,
                        "copy",
                        Integer.toString(CopiedOnce.PARTITIONS),
                        checkpoints(node).toString()));
        return Child.start(node.directory(), name, Map.of(), command);
    }

    private static Path checkpoints(Node node) {
        return node.directory().resolve("checkpoints");
    }
}
