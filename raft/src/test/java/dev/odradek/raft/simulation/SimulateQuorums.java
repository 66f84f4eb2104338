package dev.odradek.raft.simulation;

import dev.odradek.sim.SeedSweep;
import java.util.logging.LogManager;

/// Runs simulated quorums in a [SeedSweep]: `SimulateQuorums FROM EXTENT`. Exits with status 1 if a
/// seed fails. `-Dtrace=true` prints faults and frames.
final class SimulateQuorums {
    private SimulateQuorums() {}

    public static void main(String[] args) throws InterruptedException {
        if (!Boolean.getBoolean("trace")) {
            LogManager.getLogManager().reset();
        }
        var sweep = new SeedSweep(Long.parseLong(args[0]), args[1]);
        boolean passed =
                sweep.run(
                        SimulateQuorums::run,
                        seed -> "bin/odradek-simulate.sh --quorum " + seed + " 1");
        System.exit(passed ? 0 : 1);
    }

    private static void run(long seed) {
        var world = new QuorumWorld(seed);
        if (Boolean.getBoolean("trace")) {
            world.trace(System.out::println);
        }
        world.run();
    }
}
