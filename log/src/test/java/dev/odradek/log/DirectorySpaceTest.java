package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.DiskThresholds;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimMachine;
import dev.odradek.sim.SimNetwork;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the measurement of a log directory's space, and when the directory counts as full.
final class DirectorySpaceTest {
    private static final Path PATH = Path.of("/");

    private final SimClock clock = new SimClock();
    private final SimDisk disk =
            new SimDisk(new SplittableRandom(1), clock, MetadataOrder.JOURNALLED);
    private final DirectoryHealth health = new DirectoryHealth(clock, disk.mount(), PATH, PATH);

    @AutoClose
    private final DirectorySpace space =
            new DirectorySpace(
                    clock, disk.mount(), new SimTasks(clock, new SplittableRandom(1)), PATH);

    @Test
    void measuresAgainAtEachCall() {
        disk.capacityBytes(1_000);
        assertThat(space.volume()).isEqualTo(new DiskVolume(1_000, 1_000, 0, 0));

        disk.volumeOf(PATH).addForeignBytes(400);
        assertThat(space.get()).isEqualTo(new DiskSpace(1_000, 600));
    }

    @Test
    void returnsThePreviousResultOnlyWhileTheDiskStalls() {
        var random = new SplittableRandom(1);
        var tasks = new SimTasks(clock, random.split());
        var network = new SimNetwork(tasks, random.split());
        var machine = new SimMachine(tasks, network, "node", random, MetadataOrder.JOURNALLED);
        SimProcess process = machine.start();
        var measured = new DirectorySpace(clock, machine.disk().mount(), process, PATH);
        TaskQueue caller = process.queue("caller", 1);
        var usableBytes = new ArrayList<Long>();
        machine.disk().capacityBytes(1_000);

        for (boolean stalls : List.of(false, true, true, false, false)) {
            if (stalls) {
                machine.device(PATH).stall();
            } else {
                machine.device(PATH).resume();
            }
            tasks.runDue();
            machine.disk().volumeOf(PATH).addForeignBytes(100);
            caller.execute(() -> usableBytes.add(measured.get().usableBytes()));
            tasks.runForMs(2 * DiskThresholds.CALLER_WAIT_MS);
        }

        assertThat(usableBytes).containsExactly(900L, 900L, 900L, 600L, 500L);
    }

    @Test
    void onlyAFailedMeasurementIsUnknown() {
        disk.capacityBytes(0);
        assertThat(space.get().isKnown()).isTrue();
        assertThat(space.volume().isKnown()).isTrue();

        disk.fail(DiskCall.LOOK, _ -> true, 1, DiskError.INPUT_OUTPUT);
        assertThat(space.volume().isKnown()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"-1, -1, true", "1000, 9, true", "1000, 10, false"})
    void fullDirectoryLacksSpaceUntilOnePercentIsFree(long total, long usable, boolean lacks) {
        health.markFull("append");

        assertThat(health.lacksSpace(() -> new DiskSpace(total, usable))).isEqualTo(lacks);
    }

    @Test
    void stalledDirectoryReportsItsFailureWithoutIo() {
        var reasons = new ArrayList<String>();
        health.onFailure(reasons::add);

        health.failStalled("no response");

        assertThat(reasons).containsExactly("no response");
        assertThat(disk.calls()).isZero();
    }
}
