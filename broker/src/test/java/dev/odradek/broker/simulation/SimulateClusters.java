package dev.odradek.broker.simulation;

import dev.odradek.sim.SeedSweep;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/// Runs simulated clusters in a [SeedSweep]: `SimulateClusters FROM EXTENT [BROKERS]`. Exits with
/// status 1 if a seed fails. `--hash SEED BROKERS` runs one seed and prints the hash of its trace.
///
/// `-Dtrace=true` prints faults and logs, `-Dslow=true` runs [SlowWorld], and [ClientKind] has the
/// properties that select the clients.
final class SimulateClusters {
    private static final int MAX_BROKERS = 5;
    private static final boolean SLOW = Boolean.getBoolean("slow");
    private static final ClientKind KIND = ClientKind.fromSystemProperties();

    private SimulateClusters() {}

    public static void main(String[] args) throws InterruptedException {
        if (args[0].equals("--hash")) {
            var world = world(Long.parseLong(args[1]), Integer.parseInt(args[2]));
            world.run();
            System.out.println(world.traceHash());
            return;
        }
        int maxBrokers = args.length > 2 ? Integer.parseInt(args[2]) : MAX_BROKERS;
        if (!Boolean.getBoolean("trace")) {
            LogManager.getLogManager().reset();
            Logger.getLogger("").setLevel(Level.OFF);
        }
        var sweep = new SeedSweep(Long.parseLong(args[0]), args[1]);
        boolean passed =
                sweep.run(seed -> run(seed, maxBrokers), seed -> command(seed, maxBrokers));
        System.exit(passed ? 0 : 1);
    }

    private static SimulatedRun world(long seed, int maxBrokers) {
        return SLOW ? new SlowWorld(seed) : new ClusterWorld(seed, maxBrokers, KIND);
    }

    private static void run(long seed, int maxBrokers) {
        var world = world(seed, maxBrokers);
        if (Boolean.getBoolean("trace")) {
            world.trace(System.out::println);
        }
        world.run();
    }

    private static String command(long seed, int maxBrokers) {
        return "bin/odradek-simulate.sh %s%d 1 %d"
                .formatted(SLOW ? "--slow " : KIND.option(), seed, maxBrokers);
    }
}
