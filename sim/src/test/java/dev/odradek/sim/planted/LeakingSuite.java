package dev.odradek.sim.planted;

import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/// A suite whose unit test fails without a bug, and leaves a thread running.
final class LeakingSuite extends PlantedBugSuite {
    static final class Checks {
        @Test
        void leavesThread() {
            Thread.ofPlatform().daemon(false).start(new Semaphore(0)::acquireUninterruptibly);
            throw new AssertionError("failed before it stopped its thread");
        }
    }

    @Override
    protected List<Simulation> simulations() {
        return new AccountBugs().simulations();
    }

    @Override
    protected boolean isUnitTest(String className) {
        return className.equals(Checks.class.getName());
    }
}
