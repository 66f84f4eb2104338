package dev.odradek.compat.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Consume;
import dev.odradek.compat.clients.programs.Produce;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TopicVerifiersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = Tampering.INTACT.size();

    /// Only a timeout reveals that the last record is missing.
    private static Duration timeout(List<Integer> numbers) {
        return numbers.equals(Tampering.LAST_LOST.numbers())
                ? Duration.ofMillis(50)
                : Duration.ofMinutes(1);
    }

    @ParameterizedTest
    @EnumSource
    void numberedTopicNotices(Tampering tampering) {
        var topic = new NumberedTopic("", ORDERS.topic(), 1, RECORDS);

        tampering.assertNoticedBy(numbers -> {
            var consumer =
                    Tampering.consumerOf(
                            ORDERS, numbers, number -> new String(Produce.value(number), US_ASCII));
            topic.check(consumer, ORDERS, numbers::size, timeout(numbers));
        });
    }

    @ParameterizedTest
    @EnumSource
    void consumeProgramNotices(Tampering tampering) {
        tampering.assertNoticedBy(numbers ->
                Consume.read(
                        Tampering.consumerOf(ORDERS, numbers, Produce::value),
                        RECORDS,
                        true,
                        new long[1],
                        System.nanoTime() + timeout(numbers).toNanos()));
    }

    @ParameterizedTest
    @EnumSource
    void roundTripNotices(Tampering tampering) {
        tampering.assertNoticedBy(numbers -> {
            var consumer =
                    Tampering.consumerOf(
                            ORDERS, numbers, number -> Integer.toString(number).getBytes(US_ASCII));
            assertThat(RoundTrip.readThrough(consumer, numbers.size() - 1))
                    .containsExactly("0", "1", "2", "3");
        });
    }
}
