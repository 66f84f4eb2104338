package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs the residency tests on overlayfs, the file system of containers, if the current user can
/// mount one.
class OverlayTest extends ResidencyTest {
    private @Nullable Path mounted;

    @Override
    Path folder(Path directory) throws Exception {
        Path upper = Files.createDirectory(directory.resolve("upper"));
        Path lower = Files.createDirectory(directory.resolve("lower"));
        Path work = Files.createDirectory(directory.resolve("work"));
        Path target = Files.createDirectory(directory.resolve("mounted"));
        Files.createDirectory(lower.resolve("orders-0"));
        String options = "lowerdir=" + lower + ",upperdir=" + upper + ",workdir=" + work;
        int status = run("mount", "-t", "overlay", "-o", options, "overlay", target.toString());
        assumeThat(status).as("mount -t overlay, which needs root").isZero();
        mounted = target;
        return target;
    }

    private static int run(String... command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    @AfterEach
    void unmount() throws Exception {
        if (mounted != null) {
            close();
            assertThat(run("umount", mounted.toString())).isZero();
        }
    }

    /// The log copies such a directory instead of renaming it.
    @Test
    void cannotRenameLowerLayerDirectory() {
        Path folder = Objects.requireNonNull(mounted);

        assertThatThrownBy(() ->
                        new RealDisk()
                                .rename(
                                        folder.resolve("orders-0"),
                                        folder.resolve("orders-0.1-delete")))
                .isInstanceOf(AtomicMoveNotSupportedException.class);
    }
}
