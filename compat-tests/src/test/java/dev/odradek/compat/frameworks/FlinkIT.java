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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    void jobResumesFromItsCheckpointOnMirror(@TempDir Path checkpoints) throws IOException {
        MovedApplication.check(
                "flink-mirror",
                "copy",
                node -> start(node, checkpoints, "job", "INCREMENTING", false),
                FlinkIT::killAfterIdleCheckpoint);
    }

    /// A job commits the transactions in its checkpoint again, which only their own cluster knows.
    private static void killAfterIdleCheckpoint(Child job) {
        long before = completedCheckpoints(job);
        Await.until(
                "a checkpoint without transactions", () -> completedCheckpoints(job) >= before + 2);
        job.kill();
    }

    private static long completedCheckpoints(Child job) {
        return job.err().lines().filter(line -> line.contains("Completed checkpoint")).count();
    }

    /// The first job halts itself between a checkpoint and its commit, a window that a kill would
    /// rarely hit.
    private static Child launch(Node node, String name, String naming) {
        Path checkpoints = node.directory().resolve("checkpoints");
        boolean first = !Files.exists(checkpoints);
        Child job = start(node, checkpoints, name, naming, first);
        if (first) {
            assertThat(job.awaitExit(TIMEOUT)).as(job.printed()).isEqualTo(137);
        }
        return job;
    }

    private static Child start(
            Node node, Path checkpoints, String name, String naming, boolean haltsBeforeCommit) {
        Path built = Home.checkout().resolve("compat-tests/flink/target");
        if (!Files.isDirectory(built.resolve("lib"))) {
            Requirement.missing("Apache Flink", "mvn -Plong -pl compat-tests/flink package");
        }
        return Child.start(
                node.directory(),
                name,
                Map.of(),
                List.of(
                        Home.java(),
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
                        checkpoints.toString(),
                        naming,
                        Boolean.toString(haltsBeforeCommit)));
    }
}
