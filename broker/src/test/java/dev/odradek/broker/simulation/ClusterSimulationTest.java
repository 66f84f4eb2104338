package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs random clusters under random faults, with each kind of client. [Seeds] describes the
/// options; `-Dtrace=true` prints all frames.
class ClusterSimulationTest {
    private static final int MAX_BROKERS = Integer.getInteger("brokers", 5);

    @ParameterizedTest
    @EnumSource
    void everySeedKeepsInvariantsAndMakesProgress(ClientKind kind) {
        Seeds.forEach(2, seed -> run(seed, kind));
    }

    /// The default seeds of the test above have no dead-letter topic.
    @Test
    void archivedRecordsReachDeadLetterTopic() {
        assertThat(run(3, ClientKind.SHARING).deadLetters()).isPositive();
    }

    /// Identity hash codes and the iteration order of immutable sets differ between JVMs.
    @Test
    void sameSeedHasSameTraceInAnotherJvm() throws Exception {
        long seed = 7;
        Process other = SimulateClusters.startHashing("-Dtransactions=true", seed, MAX_BROKERS);
        long hash = run(seed, ClientKind.TRANSACTIONAL).traceHash();

        assertThat(other.inputReader().readLine()).isEqualTo(Long.toString(hash));
    }

    private static ClusterWorld run(long seed, ClientKind kind) {
        var world = new ClusterWorld(seed, MAX_BROKERS, kind);
        if (Boolean.getBoolean("trace")) {
            world.trace(System.out::println);
        }
        long startNanos = System.nanoTime();
        try {
            world.run();
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "bin/odradek-simulate.sh %s%d 1 %d".formatted(kind.option(), seed, MAX_BROKERS),
                    e);
        }
        System.out.printf(
                "seed %d: %d acks, %d transactions, %d share states, %d dead letters, %d ms%n",
                seed,
                world.acknowledged(),
                world.committed(),
                world.shareStateWrites(),
                world.deadLetters(),
                (System.nanoTime() - startNanos) / 1_000_000);
        return world;
    }
}
