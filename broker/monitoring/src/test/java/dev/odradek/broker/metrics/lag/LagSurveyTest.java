package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupProgress.Position;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LagSurveyTest {
    private static final int LIMIT = 100;
    private static final int PARTITIONS = 3_000;
    private static final long END = 1_000;

    private final Map<Integer, Long> ages = new HashMap<>();
    private final Set<Integer> offline = new HashSet<>();
    private final LagSurveys surveys = new LagSurveys(this::lookUp, LIMIT);
    private int searches;

    private List<Lag> lookUp(List<Position> positions) {
        assertThat(positions).hasSizeLessThanOrEqualTo(LIMIT + 1);
        return positions.stream().map(this::lag).toList();
    }

    private Lag lag(Position position) {
        int partition = position.partition().partition();
        if (offline.contains(partition)) {
            return Lag.UNKNOWN;
        }
        if (position.offset() < 0) {
            return new Lag(END, null, null);
        }
        searches++;
        return new Lag(END, END - position.offset(), ages.getOrDefault(partition, 1L));
    }

    private LagSum survey(IntToLongFunction lagOfPartition) {
        var sum = new LagSum();
        LagSurvey survey = surveys.begin((_, _, _) -> {});
        for (int i = 0; i < PARTITIONS; i++) {
            survey.add(
                    "g",
                    new Position(new TopicPartition("t", i), END - lagOfPartition.applyAsLong(i)),
                    sum,
                    null);
        }
        survey.finish();
        return sum;
    }

    @Test
    void countsAllRecordsAndReadsTheLargestLag() {
        ages.put(7, 60_000L);

        LagSum sum = survey(partition -> partition == 7 ? 502 : 2);

        assertThat(sum.records()).isEqualTo(2L * PARTITIONS + 500);
        assertThat(sum.unknownRecords()).isZero();
        assertThat(sum.ms()).isEqualTo(60_000);
        assertThat(searches)
                .isLessThanOrEqualTo(LIMIT + 1)
                .isEqualTo(PARTITIONS - sum.unknownAges());
    }

    @Test
    void timeIsExactIfFewPositionsAreBehind() {
        assertThat(survey(partition -> partition < LIMIT ? 1 : 0).unknownAges()).isZero();
    }

    @Test
    void findsAndKeepsAStuckConsumerWithTheSmallestLag() {
        ages.put(1_234, 60_000L);
        int cycle = 2 * PARTITIONS / LIMIT + 2;

        List<Long> seen =
                IntStream.range(0, 2 * cycle)
                        .mapToObj(_ ->
                                Objects.requireNonNull(
                                        survey(partition -> partition == 1_234 ? 1 : 9).ms()))
                        .toList();

        assertThat(seen).isSorted().element(cycle).isEqualTo(60_000L);
    }

    @Test
    void countsWhatIsUnknown() {
        offline.add(1);

        LagSum sum = survey(partition -> partition == 2 ? END + 1 : 0);

        assertThat(
                        List.of(
                                sum.unavailable(),
                                sum.uncommitted(),
                                sum.unknownRecords(),
                                sum.unknownAges()))
                .containsExactly(1, 1, 2, 2);
    }
}
