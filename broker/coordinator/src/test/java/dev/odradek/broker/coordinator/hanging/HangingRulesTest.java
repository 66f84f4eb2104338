package dev.odradek.broker.coordinator.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.hanging.CoordinatorView.Phase;
import dev.odradek.broker.coordinator.hanging.HangingRules.Verdict;
import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The transaction is open in producer epoch 5.
class HangingRulesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final short EPOCH = 5;
    private static final int TIMEOUT_MS = 1_000;

    @ParameterizedTest
    @CsvSource({
        "EMPTY,       false, FORGOTTEN, FORGOTTEN",
        "IN_PROGRESS, false, PENDING,   PENDING",
        "COMPLETE,    false, FORGOTTEN, UNKNOWN_OUTCOME",
        "COMPLETE,    true,  FORGOTTEN, FORGOTTEN"
    })
    void isForgottenOnlyIfTheCoordinatorCannotHaveEndedIt(
            Phase phase, boolean bumps, Verdict inEarlierEpoch, Verdict inSameEpoch) {
        assertThat(decide(TIMEOUT_MS, 4, phase, bumps, Set.of())).isEqualTo(inEarlierEpoch);
        assertThat(decide(TIMEOUT_MS, 5, phase, bumps, Set.of())).isEqualTo(inSameEpoch);
        assertThat(decide(TIMEOUT_MS, 6, phase, bumps, Set.of()))
                .isEqualTo(Verdict.UNKNOWN_OUTCOME);
        assertThat(decide(TIMEOUT_MS - 1, 5, phase, bumps, Set.of())).isEqualTo(Verdict.PENDING);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void isLeftToACoordinatorThatListsItsPartition(int epoch) {
        assertThat(decide(Long.MAX_VALUE, epoch, Phase.IN_PROGRESS, false, Set.of(ORDERS)))
                .isEqualTo(Verdict.KNOWN);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an earlier epoch,             4,  3,  0, -1, false, false",
        "a later epoch,                6, -1,  0, -1, true,  true",
        "records and a marker,         5,  3,  0, -1, true,  true",
        "only a marker,                5, -1,  0, -1, false, true",
        "open records after a marker,  5,  3,  0,  9, false, true",
        "only open records,            5,  3, -1,  9, false, false"
    })
    void anotherPartitionMayShowItsEnd(
            String content,
            short epoch,
            int sequence,
            int coordinatorEpoch,
            long firstOffset,
            boolean withBumps,
            boolean withoutBumps) {
        var states =
                List.of(
                        new ActiveProducer(7, EPOCH, 0, 0, -1, 0),
                        new ActiveProducer(7, epoch, sequence, 0, coordinatorEpoch, firstOffset));

        assertThat(HangingRules.mayHaveEnded(EPOCH, true, states)).as(content).isEqualTo(withBumps);
        assertThat(HangingRules.mayHaveEnded(EPOCH, false, states))
                .as(content)
                .isEqualTo(withoutBumps);
    }

    private static Verdict decide(
            long openMs, int epoch, Phase phase, boolean bumps, Set<TopicPartition> partitions) {
        var view =
                new CoordinatorView(
                        1, "billing", 7, (short) epoch, phase, partitions, TIMEOUT_MS, bumps);
        return HangingRules.decide(ORDERS, EPOCH, openMs, view);
    }
}
