package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.coordinator.TransactionLogValue.PartitionsSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Loads a transactional ID in an arbitrary state, often with nearly exhausted epochs, and sends it
/// requests of all versions while writes, markers and producer ID allocations are delayed or fail.
/// No operation may throw, because a failed assertion stops the whole shard, and every request must
/// complete exactly once.
class TransactionScheduleFuzzTest {
    @Test
    void oddRequestsFailNoAssertion() {
        Seeds.forEach(500, seed -> new Schedule(new Random(seed)).run(150));
    }

    private static final class Schedule {
        private final Random random;
        private final List<CapturedResponse<?>> responses = new ArrayList<>();
        private TransactionScenario scenario;

        Schedule(Random random) {
            this.random = random;
            var topic = new PartitionsSchema().topic(P.topic()).partitionIds(List.of(0));
            int epoch = random.nextInt(4) == 0 ? -1 : Short.MAX_VALUE - random.nextInt(5);
            var value =
                    new TransactionLogValue()
                            .producerId(7)
                            .previousProducerId(random.nextBoolean() ? 6 : -1)
                            .nextProducerId(random.nextBoolean() ? 8 : -1)
                            .producerEpoch((short) epoch)
                            .clientTransactionVersion((short) random.nextInt(3))
                            .transactionTimeoutMs(TransactionScenario.TIMEOUT_MS)
                            .transactionStatus(
                                    (byte) random.nextInt(TransactionState.values().length))
                            .transactionPartitions(random.nextBoolean() ? List.of(topic) : null);
            scenario = TransactionScenario.loading(random.nextInt(3), value);
        }

        void run(int steps) {
            for (int i = 0; i < steps; i++) {
                if (random.nextBoolean()) {
                    responses.add(request());
                } else {
                    disturb();
                }
            }
            scenario.unload();
            assertThat(responses).allMatch(response -> response.count() == 1);
        }

        private CapturedResponse<?> request() {
            Producer producer = producer();
            return switch (random.nextInt(8)) {
                case 0 -> scenario.sendInit(null);
                case 1 -> scenario.sendInit(producer);
                case 2, 3 -> scenario.sendAdd(3, producer, random.nextBoolean() ? P : Q);
                case 4 -> scenario.sendAddFromLocalBroker(producer, false, Q);
                default -> scenario.sendEnd(random.nextInt(4, 6), producer, random.nextBoolean());
            };
        }

        /// Returns the producer of a recent record, sometimes with a neighboring epoch.
        private Producer producer() {
            int index = scenario.log().size() - (random.nextInt(4) == 0 ? 2 : 1);
            if (!(scenario.log().get(Math.max(0, index)).value()
                    instanceof TransactionLogValue value)) {
                return new Producer(7, 0);
            }
            int shift = random.nextInt(3) == 0 ? random.nextInt(-1, 3) : 0;
            return new Producer(value.producerId(), value.producerEpoch() + shift);
        }

        private void disturb() {
            boolean fails = random.nextInt(3) == 0;
            switch (random.nextInt(12)) {
                case 0 -> scenario.setAutoCommit(!fails);
                case 1, 2 -> scenario.setAutoAppend(!fails);
                case 3 -> scenario.failAppends(fails ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
                case 4 -> scenario.failProducerIds(fails ? ErrorCode.REQUEST_TIMED_OUT : null);
                case 5 ->
                        scenario.setMarkerError(
                                Q, fails ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE);
                case 6 -> scenario.completeMarkers(!fails);
                case 7 -> scenario.completeMarkersTwice();
                case 8 -> scenario.setTransactionVersion(random.nextInt(3));
                case 9 -> {
                    if (fails) {
                        scenario.unload();
                        scenario = scenario.failover(random.nextInt(2));
                    }
                }
                default -> scenario.advance(random.nextInt(fails ? 100_000 : 1_000));
            }
        }
    }
}
