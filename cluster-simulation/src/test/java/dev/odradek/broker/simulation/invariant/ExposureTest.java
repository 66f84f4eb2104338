package dev.odradek.broker.simulation.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that the oracle permits no more than `docs/operating/durability.md` does.
class ExposureTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final Exposure exposure = new Exposure();

    @BeforeEach
    void reachMinIsrOfTwo() {
        exposure.onIsr(ALL, ALL, 2);
    }

    private long mayLoseFrom(Integer... unreachable) {
        return exposure.mayLoseFrom(List.of(unreachable));
    }

    @Test
    void permitsOnlyWhatTwoReplicasHaveLost() {
        exposure.onShortened(1, 0);
        assertThat(mayLoseFrom()).isEqualTo(Exposure.NOTHING);

        exposure.onShortened(2, 70);
        assertThat(mayLoseFrom()).isEqualTo(70);
    }

    @Test
    void replicaCountsUntilItIsInSync() {
        exposure.onShortened(1, 50);
        exposure.onIsr(ALL, ALL, 2);
        exposure.onShortened(2, 70);

        assertThat(mayLoseFrom()).isEqualTo(Exposure.NOTHING);
    }

    @Test
    void damageCountsEvenInTheIsr() {
        exposure.onDamaged(1, 50, 50);
        exposure.onIsr(ALL, ALL, 2);
        exposure.onShortened(2, 70);

        assertThat(mayLoseFrom()).isEqualTo(70);
    }

    @Test
    void failedDirectoriesCauseNoLossByThemselves() {
        assertThat(mayLoseFrom(2, 3)).isEqualTo(Exposure.NOTHING);

        exposure.onShortened(1, 50);
        assertThat(mayLoseFrom(2)).isEqualTo(50);
    }

    @Test
    void higherMinIsrCountsOnceTheIsrHasReachedIt() {
        exposure.limitCopies(1);
        exposure.onShortened(3, 50);
        exposure.onIsr(List.of(1), ALL, 2);
        assertThat(mayLoseFrom()).isEqualTo(50);

        exposure.onIsr(List.of(1, 2), ALL, 2);
        assertThat(mayLoseFrom()).isEqualTo(Exposure.NOTHING);
    }
}
