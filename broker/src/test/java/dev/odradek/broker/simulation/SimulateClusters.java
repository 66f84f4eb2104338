package dev.odradek.broker.simulation;

import dev.odradek.sim.SeedSweep;
import dev.odradek.sim.SteppedThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;

/// Runs simulated clusters in a [SeedSweep]: `SimulateClusters FROM EXTENT [BROKERS]`. Exits with
/// status 1 if a seed fails. `--hash SEED BROKERS` runs one seed and prints the hash of its trace.
///
/// `-Dtrace=true` prints faults and logs, `-Dslow=true` runs [SlowWorld], `-Dtiering=true` runs
/// [TierWorld], `-Dbalancer=true` runs [BalancerWorld], and [ClientKind] has the properties that
/// select the clients.
final class SimulateClusters {
    private static final int MAX_BROKERS = 5;
    private static final boolean SLOW = Boolean.getBoolean("slow");
    private static final boolean TIERING = Boolean.getBoolean("tiering");
    private static final boolean BALANCER = Boolean.getBoolean("balancer");
    private static final ClientKind KIND = ClientKind.fromSystemProperties();
    private static final TierEvents TIER_EVENTS = new TierEvents();
    private static final BalancerEvents BALANCER_EVENTS = new BalancerEvents();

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
        if (TIERING || BALANCER) {
            System.out.println("Reached: " + (TIERING ? TIER_EVENTS : BALANCER_EVENTS));
        }
        System.exit(passed ? 0 : 1);
    }

    /// Starts another JVM that prints the hash of one seed.
    ///
    /// @param mode the system property that selects the simulation, as a JVM option
    static Process startHashing(String mode, long seed, int maxBrokers) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        SteppedThread.JVM_OPTION,
                        mode,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SimulateClusters.class.getName(),
                        "--hash",
                        Long.toString(seed),
                        Integer.toString(maxBrokers))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private static SimulatedRun world(long seed, int maxBrokers) {
        if (TIERING) {
            return new TierWorld(seed);
        }
        if (BALANCER) {
            return new BalancerWorld(seed);
        }
        return SLOW ? new SlowWorld(seed) : new ClusterWorld(seed, maxBrokers, KIND);
    }

    private static void run(long seed, int maxBrokers) {
        var world = world(seed, maxBrokers);
        if (Boolean.getBoolean("trace")) {
            world.trace(System.out::println);
        }
        world.run();
        if (world instanceof TierWorld tiered) {
            TIER_EVENTS.add(tiered.events());
        } else if (world instanceof BalancerWorld balanced) {
            BALANCER_EVENTS.add(balanced.events());
        }
    }

    private static String command(long seed, int maxBrokers) {
        if (BALANCER) {
            return "bin/odradek-simulate.sh --balancer %d 1".formatted(seed);
        }
        return "bin/odradek-simulate.sh %s%d 1 %d"
                .formatted(
                        SLOW ? "--slow " : TIERING ? "--tiering " : KIND.option(),
                        seed,
                        maxBrokers);
    }
}
