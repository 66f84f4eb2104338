package dev.odradek.broker.mirror.compare;

import static dev.odradek.wire.record.BatchLayout.ATTRIBUTES_AT;
import static dev.odradek.wire.record.BatchLayout.PRODUCER_ID_AT;
import static dev.odradek.wire.record.BatchLayout.RECORD_COUNT_AT;

import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.Objects;

/// Tests batches and records for equality as a consumer sees them.
final class RecordEquality {
    private RecordEquality() {}

    /// Whether two batches have the same bytes, apart from the leader epoch, the producer and the
    /// checksum. If not, their records may still be equal.
    static boolean haveSameBytes(RecordBatchView first, RecordBatchView second) {
        return first.baseOffset() == second.baseOffset()
                && first.sizeBytes() == second.sizeBytes()
                && haveSameBytes(first, second, ATTRIBUTES_AT, PRODUCER_ID_AT)
                && haveSameBytes(first, second, RECORD_COUNT_AT, first.sizeBytes());
    }

    private static boolean haveSameBytes(
            RecordBatchView first, RecordBatchView second, int from, int until) {
        ByteBuf one = first.buffer();
        ByteBuf other = second.buffer();
        return one.nioBuffer(first.at() + from, until - from)
                .equals(other.nioBuffer(second.at() + from, until - from));
    }

    /// Whether the current records have the same timestamp and timestamp type, key, value and
    /// headers.
    static boolean areEqual(FetchCursor source, FetchCursor target) {
        RecordCursor first = source.record();
        RecordCursor second = target.record();
        boolean areEqual =
                source.batch().isLogAppendTime() == target.batch().isLogAppendTime()
                        && first.timestamp() == second.timestamp()
                        && Objects.equals(first.key(), second.key())
                        && Objects.equals(first.value(), second.value())
                        && first.headerCount() == second.headerCount();
        while (areEqual && first.nextHeader() && second.nextHeader()) {
            areEqual =
                    headerKey(first).equals(headerKey(second))
                            && Objects.equals(first.headerValue(), second.headerValue());
        }
        return areEqual;
    }

    private static ByteBuf headerKey(RecordCursor record) {
        return record.buffer().slice(record.headerKeyAt(), record.headerKeySizeBytes());
    }
}
