package dev.odradek.broker.repair;

import dev.odradek.base.logging.BugLog;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import java.io.IOException;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Runs the blocking steps of one repair on the workers of its log directory. Each step starts at
/// most one other, so they need no lock.
///
/// @param onFailure ends the repair after a step has thrown, and receives the reason
record Steps(RepairContext context, PartitionLog log, Consumer<String> onFailure) {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(Steps.class));

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    @FunctionalInterface
    interface Continuation<T> {
        void accept(T result) throws IOException;
    }

    void run(Step step) {
        log.io()
                .run(() -> {
                    try {
                        step.run();
                    } catch (IOException | LogFailureException e) {
                        onFailure.accept(String.valueOf(e.getMessage()));
                    } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                        bugs.report("repairing " + log.directory(), bug);
                        onFailure.accept(bug.toString());
                    }
                });
    }

    boolean isCanceled() {
        return context.isStopped();
    }
}
