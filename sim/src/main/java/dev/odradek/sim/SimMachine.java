package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.time.Clock;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/// A machine that runs one process at a time, with its disk, network host and clock.
///
/// ```
/// SimProcess node = machine.start();   // queues and pools of the node
/// Disk disk = machine.disk().mount();  // its files
/// machine.kill();                      // written data stays in the page cache
/// machine.cutPower();                  // unsynced data may be lost
/// ```
///
/// After a process has ended, none of its code can reach the disk, network or timers, not even in
/// `finally` blocks.
public final class SimMachine {
    private final SimTasks tasks;
    private final SimHost host;
    private final SkewedClock clock;
    private final SimDisk disk;
    private final SimDevices devices;
    private SimProcess process;
    private boolean mayBlock;

    public SimMachine(
            SimTasks tasks,
            SimNetwork network,
            String name,
            RandomGenerator random,
            MetadataOrder order) {
        this.tasks = tasks;
        this.host = network.host(name);
        this.clock = new SkewedClock(tasks.clock());
        this.disk = new SimDisk(random, clock, order);
        this.devices = new SimDevices(tasks, random);
        disk.devices(devices);
        this.process = tasks.process();
        process.end();
        disk.onCrash(this::processEnded);
    }

    /// Starts a new process.
    public SimProcess start() {
        Invariant.check(!isRunning(), "%s is already running a process", host);
        if (disk.isCrashed()) {
            disk.kill();
        }
        host.powerOn();
        process = tasks.process();
        if (mayBlock) {
            process.allowBlocking();
        }
        return process;
    }

    public boolean isRunning() {
        return !process.hasEnded();
    }

    /// Returns the running process, or the most recent one.
    public SimProcess process() {
        return process;
    }

    /// Kills the process. The machine keeps running.
    public void kill() {
        disk.kill();
        processEnded();
    }

    /// Records that the process has exited after a graceful shutdown. It must have closed its
    /// files, unless it has abandoned a blocked task or a faulty disk.
    public void exited() {
        TaskRunner runner = tasks.runner();
        if (runner.blockedIn(process).stream().allMatch(task -> task.equals(runner.running()))) {
            LeakCheck.check(
                    host.name(),
                    disk.openFiles().stream().filter(file -> !disk.hasHadTrouble(file)).toList());
        }
        kill();
    }

    /// Cuts the power. The next [#start] finds only the data that reached the device.
    public void cutPower() {
        process.end();
        host.powerOff();
        disk.cutPower();
    }

    private void processEnded() {
        process.end();
        host.onProcessEnded(process);
    }

    public SimDisk disk() {
        return disk;
    }

    /// Returns the device that holds `directory` and everything under it, so that it can be slowed
    /// or stalled.
    public SimDevice device(Path directory) {
        allowBlocking();
        return devices.of(directory);
    }

    /// Lets the tasks of this and all later processes block in virtual time, which adds a small
    /// cost per task.
    public void allowBlocking() {
        mayBlock = true;
        process.allowBlocking();
    }

    /// Makes all devices fast again.
    public void recoverDevices() {
        devices.recoverAll();
    }

    public SimHost host() {
        return host;
    }

    public Clock clock() {
        return clock;
    }

    /// Offsets this machine's wall clock. Monotonic time is not affected.
    public void skewWallMs(long skewMs) {
        clock.skewMs = skewMs;
    }

    private static final class SkewedClock implements Clock {
        private final Clock shared;
        long skewMs;

        SkewedClock(Clock shared) {
            this.shared = shared;
        }

        @Override
        public long wallMs() {
            return shared.wallMs() + skewMs;
        }

        @Override
        public long nanoTime() {
            return shared.nanoTime();
        }
    }

    @Override
    public String toString() {
        return host.name();
    }
}
