package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests a rename by copy with power cuts and disk failures.
final class RenameByCopyFaultTest {
    private static final Path ROOT = Path.of("/");
    private static final Path FROM = Path.of("/orders-0");
    private static final Path COPY = Path.of("/orders-0.00000000000000000000000000000001-delete");
    private static final Path TO = Path.of("/orders-0.00000000000000000000000000000002-stray");
    private static final Path INTENT = ROOT.resolve(RenameByCopy.INTENT_FILE);
    private static final List<String> FILES = List.of("0.log", "nested/1.log");
    private static final long MODIFIED_MS = 1_234;

    private static SimDisk diskWithPartition(long seed) throws IOException {
        var disk = new SimDisk(new SplittableRandom(seed), new SimClock(), MetadataOrder.ANY);
        disk.mount().createDirectories(FROM.resolve("nested"));
        for (String name : FILES) {
            disk.mount().writeAtomically(FROM.resolve(name), name.getBytes(StandardCharsets.UTF_8));
            disk.mount().lastModifiedMs(FROM.resolve(name), MODIFIED_MS);
        }
        disk.mount().syncDirectory(ROOT);
        return disk;
    }

    private static void rename(SimDisk disk) throws IOException {
        new RenameByCopy(disk.mount()).rename(FROM, COPY, TO);
    }

    private static void assertDurable(SimDisk disk, Path partition) {
        for (String name : FILES) {
            assertThat(disk.durable(partition.resolve(name)))
                    .isEqualTo(name.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void completedRenameIsDurableAndKeepsModificationTimes() throws IOException {
        SimDisk disk = diskWithPartition(1);

        rename(disk);

        assertDurable(disk, TO);
        assertThat(disk.durable(INTENT)).isNull();
        assertThat(disk.peekModifiedMs(TO.resolve("0.log"))).isEqualTo(MODIFIED_MS);
        assertThat(disk.openFiles()).isEmpty();
    }

    @Test
    void powerCutAtAnyCallLeavesOneCompleteDirectory() throws IOException {
        SimDisk healthy = diskWithPartition(0);
        long before = healthy.calls();
        rename(healthy);
        long calls = healthy.calls() - before;

        for (long seed = 0; seed < 8 * calls; seed++) {
            SimDisk disk = diskWithPartition(seed);
            disk.crashIn(1 + seed % calls);
            assertThatThrownBy(() -> rename(disk)).isInstanceOf(NodeCrashed.class);
            disk.cutPower();

            if (disk.mount().exists(INTENT)) {
                new RenameByCopy(disk.mount()).finish(ROOT);
            }

            assertThat(disk.peekNames(ROOT))
                    .as("seed %d", seed)
                    .filteredOn(name -> List.of(FROM, TO).contains(ROOT.resolve(name)))
                    .singleElement()
                    .satisfies(name -> assertDurable(disk, ROOT.resolve(name)));
        }
    }

    @Test
    void failedCopyIsDeleted() throws IOException {
        SimDisk disk = diskWithPartition(1);
        disk.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);

        assertThatThrownBy(() -> rename(disk)).hasMessageContaining("No space");

        assertThat(disk.peekNames(ROOT)).containsExactly("orders-0");
        assertThat(disk.openFiles()).isEmpty();
    }

    @Test
    void reportsBothFailuresIfTheCopyCannotBeDeleted() throws IOException {
        SimDisk disk = diskWithPartition(1);
        disk.fail(DiskCall.WRITE, _ -> true, 1, DiskError.NO_SPACE);
        disk.fail(DiskCall.DELETE, _ -> true, 1, DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> rename(disk))
                .hasMessageContaining("No space")
                .hasSuppressedException(new IOException("Input/output error"));
    }
}
