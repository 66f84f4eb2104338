package dev.odradek.broker.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionTransactionsTest {
    private final ManualClock clock = new ManualClock();
    private final List<Integer> queried = new ArrayList<>();

    private final class SilentBrokers implements UserRequests {
        @Override
        public <Q extends Message, R extends Message> Call<R> send(
                int broker, Api<Q, R> api, Q request) {
            queried.add(broker);
            return timeoutMs -> {
                clock.advance(Duration.ofMillis(timeoutMs));
                throw ConsoleException.of(ErrorCode.REQUEST_TIMED_OUT, "No response");
            };
        }
    }

    @Test
    void searchEndsAtItsDeadlineAndReportsTheRestAsUnavailable() {
        var topic = TestTopics.spreadOver(30);
        long startMs = clock.monotonicMs();

        var found =
                new PartitionTransactions(new SilentBrokers(), clock, topic)
                        .find(topic.partitions().keySet());

        assertThat(clock.monotonicMs() - startMs)
                .isEqualTo(PartitionTransactions.SEARCH_TIMEOUT_MS);
        assertThat(queried).containsExactly(0, 1, 2);
        assertThat(found.unavailable()).hasSize(30);
    }
}
