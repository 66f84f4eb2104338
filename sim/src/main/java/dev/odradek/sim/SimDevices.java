package dev.odradek.sim;

import dev.odradek.base.task.LoopGuard;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The devices of one machine, by directory. Every disk call that may block passes through here.
final class SimDevices {
    private final SimTasks tasks;
    private final RandomGenerator random;
    private final Map<Path, SimDevice> byDirectory = new LinkedHashMap<>();

    SimDevices(SimTasks tasks, RandomGenerator random) {
        this.tasks = tasks;
        this.random = random;
    }

    SimDevice of(Path directory) {
        return byDirectory.computeIfAbsent(directory, _ -> new SimDevice(tasks, random));
    }

    void recoverAll() {
        for (SimDevice device : byDirectory.values()) {
            device.speedUp();
            device.resume();
        }
    }

    void beforeAccess(DiskCall call, Path path) {
        StartedTask task = tasks.runner().running();
        if (task == null) {
            return;
        }
        boolean isForbidden =
                task.ownsLoop()
                        || (task.isDetached
                                && call.isFlush()
                                && !Exemption.ROLL_NEEDS_SYNC.appliesIf(
                                        LoopGuard.isForceAllowed()));
        if (isForbidden && !task.lane.process.hasEnded()) {
            tasks.runner()
                    .report(
                            new ViolationException(
                                    SimLoop.LOOPS_NEVER_WAIT,
                                    "%s calls %s on %s",
                                    task.lane.name(),
                                    call,
                                    path));
        }
        SimDevice device = task.canBlock() ? deviceOf(path) : null;
        if (device != null) {
            device.beforeCall(task, call);
        }
    }

    void afterAccess(DiskCall call, Path path) {
        StartedTask task = tasks.runner().running();
        if (task != null && task.canBlock()) {
            SimDevice device = deviceOf(path);
            if (device != null) {
                device.afterCall(task, call);
            }
        }
    }

    /// Returns the device of the innermost directory that contains `path`.
    private @Nullable SimDevice deviceOf(Path path) {
        Path innermost = null;
        for (Path directory : byDirectory.keySet()) {
            if (path.startsWith(directory)
                    && (innermost == null || directory.startsWith(innermost))) {
                innermost = directory;
            }
        }
        return innermost == null ? null : byDirectory.get(innermost);
    }

    boolean isAnyStalled() {
        return !byDirectory.isEmpty()
                && byDirectory.values().stream().anyMatch(SimDevice::isStalled);
    }
}
