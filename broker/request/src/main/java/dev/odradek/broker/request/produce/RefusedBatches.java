package dev.odradek.broker.request.produce;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Keeps what one connection brings for a partition in order where the log cannot: a log that knows
/// nothing of an idempotent producer takes any first sequence number. So when a new producer's
/// first batch is refused for now, and the batches behind it on the connection were taken, the
/// first would be out of sequence for ever. They are refused alike until it has come again.
///
/// An entry ends with that batch; when the log knows the producer, as after the batch went to
/// another leader; with another epoch of the producer; with the connection; and once more batches
/// came behind it than can have been on their way before its client knew. Time does not end it: a
/// paused broker may find them in its socket much later.
@OwnedBy("the event loop of the connection")
final class RefusedBatches {
    /// An idempotent producer has at most five requests in flight, the refused one among them. Who
    /// sends more has given the refused batch up.
    static final int BEHIND_MAX = 4;

    private static final int LINES_MAX = 1_000;

    /// @param topic its name, or its id, as the request has it
    private record Line(Object topic, int partition, long producerId) {}

    /// @param behind how many batches behind it were refused since
    private record Refused(short epoch, int sequence, ErrorCode error, int behind) {
        Refused oneMoreBehind() {
            return new Refused(epoch, sequence, error, behind + 1);
        }
    }

    // The oldest goes first when there are too many.
    private final Map<Line, Refused> refused = new LinkedHashMap<>();

    /// One batch on its way into a partition.
    ///
    /// @param sequence of its first record
    record Arrival(Line line, short epoch, int sequence) {}

    /// @param topic its name or id, always the same one on one connection
    /// @param records what a producer sent for the partition
    /// @return null when no idempotent producer sent it
    static @Nullable Arrival arrival(Object topic, int partition, @Nullable ByteBuf records) {
        if (records == null || records.readableBytes() < BatchLayout.HEADER_BYTES) {
            return null;
        }
        int at = records.readerIndex();
        long producerId = records.getLong(at + BatchLayout.PRODUCER_ID_AT);
        boolean idempotent =
                records.getByte(at + BatchLayout.MAGIC_AT) == BatchLayout.MAGIC
                        && producerId != BatchLayout.NO_PRODUCER_ID;
        return idempotent
                ? new Arrival(
                        new Line(topic, partition, producerId),
                        records.getShort(at + BatchLayout.PRODUCER_EPOCH_AT),
                        records.getInt(at + BatchLayout.BASE_SEQUENCE_AT))
                : null;
    }

    boolean isEmpty() {
        return refused.isEmpty();
    }

    /// Why the batch must wait for one before it; NONE when it need not.
    ///
    /// @param log that the batch is for
    ErrorCode refusalBefore(Arrival arrival, PartitionLog log) {
        Refused before = refused.get(arrival.line);
        if (before == null) {
            return ErrorCode.NONE;
        }
        if (before.epoch != arrival.epoch
                || arrival.sequence == before.sequence
                || before.behind == BEHIND_MAX
                || log.knowsProducer(arrival.line.producerId)) {
            refused.remove(arrival.line);
            return ErrorCode.NONE;
        }
        if (!isBehind(arrival, before)) {
            return ErrorCode.NONE;
        }
        refused.put(arrival.line, before.oneMoreBehind());
        return before.error;
    }

    /// Sequences wrap: the lower half of the distances is behind.
    private static boolean isBehind(Arrival arrival, Refused before) {
        int distance = (arrival.sequence - before.sequence) & Integer.MAX_VALUE;
        return distance > 0 && distance <= Integer.MAX_VALUE / 2;
    }

    /// The batch was refused with an error after which clients try again.
    void add(Arrival arrival, ErrorCode error) {
        Refused before = refused.get(arrival.line);
        if (before != null && before.epoch == arrival.epoch && isBehind(arrival, before)) {
            return;
        }
        refused.put(arrival.line, new Refused(arrival.epoch, arrival.sequence, error, 0));
        if (refused.size() > LINES_MAX) {
            refused.remove(refused.keySet().iterator().next());
        }
    }
}
