package dev.odradek.log;

import static dev.odradek.log.Batches.batch;
import static dev.odradek.log.SimulatedLog.BATCH_BYTES;
import static dev.odradek.log.SimulatedLog.batchAt;
import static dev.odradek.log.SimulatedLog.batches;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.odradek.base.check.Moment;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.NodeCrashed;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the replacement of one damaged segment with its repaired copy.
final class SegmentRepairTest {
    @AutoClose private final SimulatedLog orders = new SimulatedLog();
    private final SimulatedLogFiles files = orders.files;

    /// Returns the repair of offset 4, in the second of three segments.
    private static SegmentRepair damage(SimulatedLog target) throws IOException {
        target.appendSegments(3, 3, 1);
        target.flushAndCheckpoint();
        target.files.corrupt(4);
        return target.locateDamage(4);
    }

    private static boolean install(SegmentRepair repair) throws IOException {
        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.add(batchAt(4), 5);
            return repair.install(List.of(patch), () -> false);
        }
    }

    private void assertNoTemporaryFiles() {
        assertThat(files.names())
                .noneMatch(name -> name.endsWith(".cleaned") || name.endsWith(".swap"));
        assertThat(orders.log.maintenance().cleanable().isBeingRewritten()).isFalse();
    }

    @Test
    void eachStepOfTheSwapIsDurableBeforeTheNext() throws IOException {
        SegmentRepair repair = damage(orders);
        orders.append(1);
        var steps = new ArrayList<String>();

        try (var _ =
                Moment.observe(moment -> {
                    if (!moment.equals(LogMoment.SWAP_ORIGINALS_REMOVED)) {
                        assertThat(files.unsynced())
                                .as(moment.name())
                                .allMatch(SegmentFiles::isPatch);
                    }
                    steps.add(String.join(" ", files.namesWith("3.log")));
                })) {
            files.before(
                    DiskCall.RENAME,
                    "3.log.swap",
                    () -> steps.add(files.unsyncedNames().toString()));
            assertThat(install(repair)).isTrue();
        }

        assertThat(steps)
                .containsExactly(
                        "3.log 3.log.cleaned",
                        "3.log 3.log.swap",
                        "3.log.deleted 3.log.swap",
                        "[]");
        assertThat(files.unsynced()).allMatch(SegmentFiles::isPatch);
        assertNoTemporaryFiles();
    }

    @Test
    void keepsTheModificationTimeAndTheSnapshot() throws IOException {
        SegmentRepair repair = damage(orders);
        orders.advanceMs(5_000);

        install(repair);

        assertThat(orders.disk.peekModifiedMs(files.path("3.log")))
                .isEqualTo(SimulatedLog.START_MS);
        assertThat(files.names()).contains("3.snapshot");
    }

    @Test
    void startupNeedsNoListingOnceTheOldFilesAreDeleted() throws IOException {
        install(damage(orders));
        Disk disk = orders.disk.mount();
        assertThat(orders.log.maintenance().summarize().directory())
                .isNotEqualTo(disk.stamp(SimulatedLog.DIRECTORY));

        orders.advanceMs(RetentionConfig.FOREVER.fileDeleteDelayMs());
        orders.runTasks();

        assertThat(files.namesWith(".deleted")).containsExactly(SegmentFiles.INVENTORY);
        assertThat(orders.log.maintenance().summarize().directory())
                .isEqualTo(disk.stamp(SimulatedLog.DIRECTORY));
    }

    @Test
    void inventoryNeverListsMoreThanTheShorterCopyHas() throws IOException {
        SegmentRepair repair = damage(orders);
        var listedBytes = new ArrayList<Integer>();
        files.before(
                DiskCall.RENAME,
                "3.log.cleaned",
                () ->
                        listedBytes.add(
                                SegmentInventory.read(orders.disk.mount(), SimulatedLog.DIRECTORY)
                                        .entry(3)
                                        .sizeBytes()));

        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.giveUpTo(5);
            repair.install(List.of(patch), () -> false);
        }

        assertThat(listedBytes).containsExactly(2 * BATCH_BYTES);
    }

    @Test
    void inventoryListsALongerCopy() throws IOException {
        SegmentRepair repair = damage(orders);

        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.add(batch().offset(4).epoch(0).of("a longer value"), 5);
            repair.install(List.of(patch), () -> false);
        }

        assertThat(
                        SegmentInventory.read(orders.disk.mount(), SimulatedLog.DIRECTORY)
                                .entry(3)
                                .sizeBytes())
                .isEqualTo(files.content("3.log").length);
    }

    @Test
    void powerCutAtAnyCallLeavesTheDamagedOrTheRepairedSegment() throws IOException {
        for (int call = 1; ; call++) {
            try (var crashing = new SimulatedLog(call)) {
                SegmentRepair repair = damage(crashing);
                byte[] damaged = crashing.files.content("3.log");
                crashing.disk.crashIn(call);
                boolean hasCrashed = catchThrowable(() -> install(repair)) instanceof NodeCrashed;

                crashing.cutPowerAndRestart();

                byte[] repaired = ByteBufUtil.getBytes(batches(3, 4, 5));
                assertThat(crashing.files.content("3.log"))
                        .as("call %d", call)
                        .isIn(repaired, hasCrashed ? damaged : repaired);
                assertThat(crashing.log.logEndOffset()).isEqualTo(7);
                if (!hasCrashed) {
                    return;
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"WRITE, NO_SPACE, false", "WRITE, INPUT_OUTPUT, true", "RENAME, NO_SPACE, false"})
    void failedAttemptDeletesItsCopy(DiskCall call, DiskError error, boolean failsDirectory)
            throws IOException {
        SegmentRepair repair = damage(orders);
        files.fail(call, "3.log.cleaned", error);

        assertThat(catchThrowable(() -> install(repair))).isNotNull();

        assertNoTemporaryFiles();
        assertThat(files.unsyncedNames()).allMatch(SegmentFiles::isPatch);
        assertThat(orders.log.failure() != null).isEqualTo(failsDirectory);
    }

    @Test
    void copyThatCannotBeDeletedFailsTheDirectory() throws IOException {
        SegmentRepair repair = damage(orders);
        files.fail(DiskCall.RENAME, "3.log.cleaned", DiskError.NO_SPACE);
        files.fail(DiskCall.DELETE, "3.log.swap", DiskError.INPUT_OUTPUT);

        assertThatThrownBy(() -> install(repair)).isInstanceOf(IOException.class);

        assertThat(orders.log.failure())
                .startsWith("/data/orders-0: swap")
                .contains("Input/output error");
    }

    @Test
    void rewriteCanBeCanceledAtEveryStep() throws IOException {
        var script = new LogScript(orders).append("t1 !d a1 / d");
        script.damage();
        SegmentRepair repair = orders.locateDamage(1);

        try (Patch patch = repair.newPatch(repair.ranges().getFirst())) {
            patch.add(batchAt(1), 2);
            var checks = new AtomicInteger();
            for (var allowed = new AtomicInteger();
                    !repair.install(
                            List.of(patch), () -> checks.getAndIncrement() >= allowed.get());
                    allowed.incrementAndGet()) {
                assertNoTemporaryFiles();
                assertThat(orders.log.isDamaged()).isTrue();
                checks.set(0);
            }
        }

        assertThat(script.describe()).isEqualTo("t1 d a1 / d");
        assertThat(script.aborted()).containsExactly("0-2");
    }

    @Test
    void rewritesASegmentThatTakesSeveralSteps() throws IOException {
        orders.append(batch().epoch(0).ofSize(1, 4 << 20));
        orders.append(5);
        files.corrupt(4);

        assertThat(install(orders.locateDamage(4))).isTrue();

        assertThat(orders.offsets()).containsExactly(0L, 1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void copyWithDamageIsNotInstalled() throws IOException {
        SegmentRepair repair = damage(orders);
        files.corrupt(5);

        assertThat(install(repair)).isFalse();

        assertThat(orders.log.repair().damaged().getFirst().needsInspection()).isTrue();
        assertNoTemporaryFiles();
    }

    @Test
    void truncationAbandonsTheRepair() throws IOException {
        SegmentRepair repair = damage(orders);
        files.before(DiskCall.FORCE, "3.log.cleaned", () -> orders.log.truncateTo(6));

        assertThat(install(repair)).isFalse();

        assertNoTemporaryFiles();
    }

    @Test
    void cleanerAndRepairTakeTurns() throws IOException {
        SegmentRepair repair = damage(orders);
        CleanableLog cleanable = orders.log.maintenance().cleanable();
        Segment cleaned = cleanable.newCleaned(0);
        assertThat(install(repair)).isFalse();
        assertThat(cleanable.isBeingRewritten()).isTrue();

        cleaned.file().deleteUnused();
        cleanable.endRewrite();
        files.fail(DiskCall.OPEN, "0.log.cleaned", DiskError.NO_SPACE);
        assertThatThrownBy(() -> cleanable.newCleaned(0)).isInstanceOf(IOException.class);

        assertThat(install(repair)).isTrue();
    }

    @Test
    void inspectionLocatesASuspicionOnce() throws IOException {
        assertThat(damage(orders).needsInspection()).isFalse();
    }

    @Test
    void inspectionClearsAFalseSuspicion() throws IOException {
        orders.appendSegments(3, 1);
        CleanableLog cleanable = orders.log.maintenance().cleanable();
        cleanable.suspect(cleanable.snapshot().segments().getFirst(), "an odd batch");
        assertThat(orders.workers.damageReports).isEqualTo(1);

        assertThat(orders.log.repair().damaged().getFirst().inspect(() -> false)).isFalse();

        assertThat(orders.log.isDamaged()).isFalse();
    }

    @Test
    void damageThatOnlyTheDeviceShowsNeedsNoPatch() throws IOException {
        orders.appendSegments(3, 1);
        orders.log.repair().suspect(0, "the scrub has found damage");
        // The inspection reads the page cache through the open file, and then opens the device.
        files.before(DiskCall.OPEN, "0.log", () -> files.corrupt(1));
        SegmentRepair repair = orders.log.repair().damaged().getFirst();

        assertThat(repair.inspect(() -> false)).isTrue();

        assertThat(repair.ranges()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "2, true"})
    void inspectionOfALargeSegmentCanBeCanceled(int steps, boolean completes) throws IOException {
        orders.append(batch().epoch(0).ofSize(1, 4 << 20));
        orders.append(1);
        orders.log.repair().suspect(0, "an odd batch");
        var asked = new AtomicInteger();

        orders.log.repair().damaged().getFirst().inspect(() -> asked.incrementAndGet() > steps);

        assertThat(orders.log.isDamaged()).isEqualTo(!completes);
    }
}
