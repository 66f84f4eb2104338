package dev.odradek.groups.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.coordinator.share.PersisterStateBatchCombiner;
import org.apache.kafka.server.share.persister.PersisterStateBatch;
import org.junit.jupiter.api.Test;

class StateBatchesTest {
    private static final int RUNS = Integer.getInteger("runs", 20_000);

    private static StateBatch batch(long first, long last, int state, int count) {
        return new StateBatch(first, last, (byte) state, (short) count);
    }

    @Test
    void higherDeliveryStateSplitsOverlappingBatch() {
        assertThat(
                        StateBatches.combine(
                                List.of(batch(10, 19, 0, 1)), List.of(batch(13, 15, 2, 1)), -1))
                .containsExactly(batch(10, 12, 0, 1), batch(13, 15, 2, 1), batch(16, 19, 0, 1));
    }

    @Test
    void dropsOffsetsBelowStartOffset() {
        assertThat(
                        StateBatches.combine(
                                List.of(batch(0, 4, 2, 1), batch(5, 9, 0, 1)), List.of(), 7))
                .containsExactly(batch(7, 9, 0, 1));
    }

    /// Kafka's combiner may loop forever on such batches.
    @Test
    void dropsEmptyBatches() {
        assertThat(StateBatches.combine(List.of(batch(4, 9, 0, 1)), List.of(batch(9, 3, 2, 1)), -1))
                .containsExactly(batch(4, 9, 0, 1));
    }

    @Test
    void combinesRandomBatchesLikeKafka() {
        var random = new Random(Long.getLong("seed", 1));
        for (int run = 0; run < RUNS; run++) {
            List<StateBatch> known = random(random);
            List<StateBatch> newer = random(random);
            long startOffset = random.nextInt(3) == 0 ? -1 : random.nextInt(20);

            assertThat(StateBatches.combine(known, newer, startOffset))
                    .as("run %d: %s, %s from %d", run, known, newer, startOffset)
                    .isEqualTo(
                            new PersisterStateBatchCombiner(
                                            toKafka(known), toKafka(newer), startOffset)
                                    .combineStateBatches().stream()
                                            .map(each ->
                                                    new StateBatch(
                                                            each.firstOffset(),
                                                            each.lastOffset(),
                                                            each.deliveryState(),
                                                            each.deliveryCount()))
                                            .toList());
        }
    }

    private static List<StateBatch> random(Random random) {
        var batches = new ArrayList<StateBatch>();
        for (int i = random.nextInt(7); i > 0; i--) {
            int first = random.nextInt(30);
            batches.add(
                    batch(
                            first,
                            first + random.nextInt(10),
                            random.nextInt(5),
                            1 + random.nextInt(3)));
        }
        return batches;
    }

    private static List<PersisterStateBatch> toKafka(List<StateBatch> batches) {
        return batches.stream()
                .map(each ->
                        new PersisterStateBatch(
                                each.firstOffset(),
                                each.lastOffset(),
                                each.deliveryState(),
                                each.deliveryCount()))
                .toList();
    }
}
