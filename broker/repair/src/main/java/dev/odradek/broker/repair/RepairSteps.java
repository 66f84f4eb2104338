package dev.odradek.broker.repair;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import java.io.IOException;
import java.util.function.BiConsumer;
import org.slf4j.LoggerFactory;

/// Runs the blocking steps of one repair on the workers of its log directory. Each step starts at
/// most one other, so they need no lock.
final class RepairSteps {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(RepairSteps.class));

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    @FunctionalInterface
    interface Continuation<T> {
        void accept(T result) throws IOException;
    }

    private final RepairContext context;
    private final PartitionLog log;
    private final BiConsumer<String, Obstacle> onFailure;

    // No step runs after a failed assertion, not even for a read that was already in flight.
    private volatile boolean isAbandoned;

    /// @param onFailure ends the repair after a step has thrown, and receives the reason
    RepairSteps(RepairContext context, PartitionLog log, BiConsumer<String, Obstacle> onFailure) {
        this.context = context;
        this.log = log;
        this.onFailure = onFailure;
    }

    RepairContext context() {
        return context;
    }

    PartitionLog log() {
        return log;
    }

    void run(Step step) {
        log.io().run(() -> runNow(step));
    }

    private void runNow(Step step) {
        if (isAbandoned) {
            return;
        }
        try {
            step.run();
        } catch (IOException | LogFailureException e) {
            onFailure.accept(String.valueOf(e.getMessage()), Obstacle.OTHER);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            isAbandoned = bug instanceof BrokenInvariantException;
            bugs.report("repairing " + log.directory(), bug);
            onFailure.accept(
                    bug.toString(), isAbandoned ? Obstacle.FAILED_ASSERTION : Obstacle.OTHER);
        }
    }

    boolean isCanceled() {
        return context.isStopped();
    }
}
