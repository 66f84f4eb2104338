package dev.odradek.compat.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Tampering;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TrafficVerifiersTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = Tampering.INTACT.size();

    @ParameterizedTest
    @EnumSource
    void historyNotices(Tampering tampering) {
        for (Keeping keeping : Keeping.values()) {
            tampering.assertNoticedBy(
                    numbers -> checkHistory(keeping, numbers, position -> position));
            tampering.assertNoticedBy(numbers -> checkHistory(keeping, numbers, numbers::get));
        }
    }

    @Test
    void historyNoticesChangedValue() {
        Strand strand = acknowledged(Keeping.ALL);
        var history = History.afterwards(List.of(strand));
        ConsumerRecord<byte[], byte[]> record = record(strand, 0, 0);
        record.value()[0]++;

        history.read(record);

        assertThat(history.violations()).singleElement().asString().contains("not the one sent");
    }

    @ParameterizedTest
    @EnumSource
    void groupNotices(Tampering tampering) {
        tampering.assertNoticedBy(offsets -> {
            var group = new GroupProgress();
            group.onAssigned("member", ORDERS, 0);
            offsets.forEach(offset -> group.onRead("member", ORDERS, offset));
            group.onCommitted(Map.of(ORDERS, new OffsetAndMetadata(RECORDS)));
            assertThat(group.violations()).isEmpty();
            assertThat(group.hasReached(Map.of(ORDERS, (long) RECORDS))).isTrue();
        });
    }

    @Test
    void groupMustSeeCommitsThatPrecedeThePoll() {
        var group = new GroupProgress();
        group.beforePoll("early");
        group.onCommitted(Map.of(ORDERS, new OffsetAndMetadata(7)));
        group.beforePoll("late");

        group.onAssigned("early", ORDERS, 1);
        group.onAssigned("late", ORDERS, 2);

        assertThat(group.violations()).singleElement().asString().contains("starts at 2");
    }

    /// Share groups promise no order.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REORDERED")
    void shareGroupNotices(Tampering tampering) {
        tampering.assertNoticedBy(offsets -> {
            var deliveries = new Deliveries(5);
            for (int offset : offsets) {
                deliveries.read("accept 0 0 " + offset + ":1");
                deliveries.read("accepted 0 0 " + offset);
            }
            deliveries.checkAllProcessed(0, RECORDS);
            assertThat(deliveries.violations()).isEmpty();
        });
    }

    @ParameterizedTest
    @EnumSource
    void bulkCheckNotices(Tampering tampering) {
        for (int keys : List.of(0, 2)) {
            var bulk = new Bulk(ORDERS.topic(), 1, RECORDS, 20, keys);
            tampering.assertNoticedBy(numbers ->
                    BulkCheck.verify(
                            Tampering.consumerOf(
                                    ORDERS, numbers, number -> bulk.record(number).value()),
                            bulk));
        }
    }

    /// @param offsets returns the offset of the record at a position in `numbers`
    private static void checkHistory(
            Keeping keeping, List<Integer> numbers, IntUnaryOperator offsets) {
        Strand strand = acknowledged(keeping);
        var history = History.afterwards(List.of(strand));
        for (int position = 0; position < numbers.size(); position++) {
            history.read(record(strand, numbers.get(position), offsets.applyAsInt(position)));
        }
        history.end();
        assertThat(history.violations()).isEmpty();
        assertThat(history.lostAtEnd()).isZero();
    }

    private static Strand acknowledged(Keeping keeping) {
        // The first records of this writer have different keys, and none is a tombstone.
        var strand = new Strand(1, ORDERS, keeping);
        Tampering.INTACT.forEach(offset -> strand.acknowledge(strand.next(0), offset, 0));
        return strand;
    }

    private static ConsumerRecord<byte[], byte[]> record(Strand strand, int number, long offset) {
        var sent = Numbered.record(strand, number, 20);
        var record = new ConsumerRecord<>(ORDERS.topic(), 0, offset, sent.key(), sent.value());
        sent.headers().forEach(record.headers()::add);
        return record;
    }
}
