package dev.odradek.broker.coordinator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
    private final ArrayDeque<Consumer<ProducerIds.Block>> requests = new ArrayDeque<>();
    private final ProducerIds ids = new ProducerIds(requests::add);
    private final List<String> allocated = new ArrayList<>();

    private void next() {
        ids.next((id, error) -> allocated.add(id + " " + error));
    }

    private void respond(ErrorCode error, long first, int count) {
        requests.remove().accept(new ProducerIds.Block(error, first, count));
    }

    @Test
    void allocatesIdsSequentiallyFromBlock() {
        next();
        respond(ErrorCode.NONE, 1000, 2);
        next();

        assertThat(allocated).containsExactly("1000 NONE", "1001 NONE");
        assertThat(requests).isEmpty();
    }

    @Test
    void skipsTheIdsOfRestoredProducersEvenInABlockInFlight() {
        next();
        ids.skipBelow(5_000);
        respond(ErrorCode.NONE, 0, 1_000);
        assertThat(allocated).isEmpty();
        respond(ErrorCode.NONE, 5_000, 1_000);
        ids.skipBelow(5_500);
        next();

        assertThat(allocated).containsExactly("5000 NONE", "5500 NONE");
    }

    @Test
    void waitersShareOneRequestUntilBlockIsExhausted() {
        next();
        next();
        next();
        assertThat(requests).hasSize(1);

        respond(ErrorCode.NONE, 0, 2);
        assertThat(allocated).containsExactly("0 NONE", "1 NONE");
        assertThat(requests).hasSize(1);
        respond(ErrorCode.NONE, 5000, 2);

        assertThat(allocated).endsWith("5000 NONE");
    }

    /// The model is a controller that issues single IDs: each is granted to this broker, is issued
    /// once, and follows the IDs of restored producers.
    @Test
    void issuesOnlyIdsThatTheControllerCouldIssueOneByOne() {
        var random = new Random(1);
        var unused = new TreeSet<Long>();
        var blocks = new ArrayDeque<ProducerIds.Block>();
        var waiting = new HashSet<Integer>();
        long controllerNext = 0;
        for (int step = 0; step < 2_000 || !requests.isEmpty(); step++) {
            int client = step;
            switch (step < 2_000 ? random.nextInt(10) : 0) {
                case 0, 1, 2 -> {
                    if (!blocks.isEmpty()) {
                        requests.remove().accept(blocks.remove());
                    }
                }
                case 3 -> {
                    ids.skipBelow(controllerNext);
                    unused.headSet(controllerNext).clear();
                }
                default -> {
                    waiting.add(client);
                    ids.next((id, error) -> {
                        assertThat(waiting.remove(client)).isTrue();
                        assertThat(unused.remove(id)).isEqualTo(error == ErrorCode.NONE);
                    });
                }
            }
            if (requests.size() > blocks.size()) {
                // Other brokers take IDs too.
                long first = controllerNext + random.nextInt(3);
                boolean fails = random.nextInt(5) == 0;
                controllerNext = fails ? first : first + 5;
                LongStream.range(first, controllerNext).forEach(unused::add);
                blocks.add(
                        new ProducerIds.Block(
                                fails ? ErrorCode.NOT_CONTROLLER : ErrorCode.NONE, first, 5));
            }
        }
        assertThat(waiting).isEmpty();
    }

    @Test
    void failedAllocationIsRetriableAndRequestedAgain() {
        next();
        respond(ErrorCode.STALE_BROKER_EPOCH, 0, 0);
        next();
        respond(ErrorCode.NONE, 7, 1);

        assertThat(allocated).containsExactly("-1 COORDINATOR_LOAD_IN_PROGRESS", "7 NONE");
    }
}
