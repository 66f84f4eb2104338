package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.TopicPartition;

/// The faults that every verifier of records must notice.
public enum Tampering {
    FIRST_LOST,
    MIDDLE_LOST,
    LAST_LOST,
    MIDDLE_DUPLICATED,
    LAST_DUPLICATED,
    REORDERED;

    /// The record numbers of an intact partition.
    public static final List<Integer> INTACT = List.of(0, 1, 2, 3);

    /// Returns the record numbers that a consumer receives instead of [#INTACT].
    public List<Integer> numbers() {
        return switch (this) {
            case FIRST_LOST -> List.of(1, 2, 3);
            case MIDDLE_LOST -> List.of(0, 1, 3);
            case LAST_LOST -> List.of(0, 1, 2);
            case MIDDLE_DUPLICATED -> List.of(0, 1, 1, 2, 3);
            case LAST_DUPLICATED -> List.of(0, 1, 2, 3, 3);
            case REORDERED -> List.of(0, 2, 1, 3);
        };
    }

    /// Asserts that a verifier accepts the intact records, and throws for the tampered ones.
    public void assertNoticedBy(Consumer<List<Integer>> verifier) {
        verifier.accept(INTACT);
        assertThatThrownBy(() -> verifier.accept(numbers()), "%s went unnoticed", this)
                .isInstanceOfAny(AssertionError.class, IllegalStateException.class);
    }

    /// Returns a consumer of one partition that receives one record per poll, at consecutive
    /// offsets.
    public static <V> MockConsumer<V, V> consumerOf(
            TopicPartition partition, List<Integer> numbers, IntFunction<V> values) {
        var consumer = new MockConsumer<V, V>("earliest");
        consumer.assign(List.of(partition));
        consumer.updateBeginningOffsets(Map.of(partition, 0L));
        consumer.updateEndOffsets(Map.of(partition, (long) numbers.size()));
        for (int offset = 0; offset < numbers.size(); offset++) {
            V value = values.apply(numbers.get(offset));
            var record =
                    new ConsumerRecord<>(
                            partition.topic(), partition.partition(), offset, value, value);
            consumer.schedulePollTask(() -> consumer.addRecord(record));
        }
        return consumer;
    }
}
