package dev.odradek.broker.request.produce;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Preserves the order of a new idempotent producer's batches on one connection, which the log
/// cannot do: a log with no state for a producer accepts any first sequence number. If the
/// producer's first batch were rejected with a retriable error and its later batches were accepted,
/// every retry of the first would be out of sequence. The later batches are therefore rejected with
/// the same error until the first is retried.
///
/// An entry is removed when the rejected batch is retried; when the log knows the producer, for
/// example because the batch went to another leader; when the producer epoch changes; or when more
/// batches follow than could have been in flight before the client saw the error. Entries do not
/// expire, because a paused broker may read the batches from its socket much later. They also
/// outlast the closing of the connection, because batches that were already received are still
/// processed.
@OwnedBy("the connection's event loop")
final class RejectedBatches {
    /// An idempotent producer has at most five requests in flight, including the rejected one. A
    /// producer that sends more has abandoned the rejected batch.
    static final int MAX_LATER_BATCHES = 4;

    private static final int MAX_ENTRIES = 1_000;

    /// @param topic the topic name or ID, whichever the request uses
    private record Key(Object topic, int partition, long producerId) {}

    /// @param laterBatches the number of later batches that were rejected because of this one
    private record Rejection(short epoch, int sequence, ErrorCode error, int laterBatches) {
        Rejection withLaterBatch() {
            return new Rejection(epoch, sequence, error, laterBatches + 1);
        }
    }

    // The oldest entry is evicted when there are more than MAX_ENTRIES.
    private final Map<Key, Rejection> rejected = new LinkedHashMap<>();

    /// One incoming batch for a partition.
    ///
    /// @param sequence the sequence number of its first record
    record IncomingBatch(Key key, short epoch, int sequence) {
        long producerId() {
            return key.producerId;
        }
    }

    /// @param topic the topic name or ID; a connection always uses the same form
    /// @param records the records that the producer sent for the partition
    /// @return the batch, or null if it is not from an idempotent producer
    static @Nullable IncomingBatch arrival(Object topic, int partition, @Nullable ByteBuf records) {
        if (records == null || !BatchLayout.hasProducerId(records)) {
            return null;
        }
        int at = records.readerIndex();
        return new IncomingBatch(
                new Key(topic, partition, records.getLong(at + BatchLayout.PRODUCER_ID_AT)),
                records.getShort(at + BatchLayout.PRODUCER_EPOCH_AT),
                records.getInt(at + BatchLayout.BASE_SEQUENCE_AT));
    }

    /// Records a batch with its connection, if the error makes the producer retry it. This includes
    /// a batch that was appended but not committed, because a truncation may remove it.
    static void track(
            ConnectionState connection, @Nullable IncomingBatch arrival, ErrorCode error) {
        if (arrival == null || !error.retriable()) {
            return;
        }
        connection.attach(RejectedBatches.class, RejectedBatches::new).add(arrival, error);
    }

    boolean isEmpty() {
        return rejected.isEmpty();
    }

    /// Returns the error for a batch that must wait for the retry of an earlier one, or NONE.
    ///
    /// @param log the log that the batch is for
    ErrorCode earlierRejection(IncomingBatch arrival, PartitionLog log) {
        Rejection before = rejected.get(arrival.key);
        if (before == null) {
            return ErrorCode.NONE;
        }
        if (before.epoch != arrival.epoch
                || arrival.sequence == before.sequence
                || before.laterBatches == MAX_LATER_BATCHES
                || log.hasProducer(arrival.key.producerId)) {
            rejected.remove(arrival.key);
            return ErrorCode.NONE;
        }
        if (!isLater(arrival, before)) {
            return ErrorCode.NONE;
        }
        rejected.put(arrival.key, before.withLaterBatch());
        return before.error;
    }

    /// Returns whether the batch comes after the rejected one. Sequence numbers wrap, so a distance
    /// in the lower half of the range counts as later.
    private static boolean isLater(IncomingBatch arrival, Rejection before) {
        int distance = (arrival.sequence - before.sequence) & Integer.MAX_VALUE;
        return distance > 0 && distance <= Integer.MAX_VALUE / 2;
    }

    /// Records that the batch was rejected with a retriable error.
    void add(IncomingBatch arrival, ErrorCode error) {
        Rejection before = rejected.get(arrival.key);
        if (before != null && before.epoch == arrival.epoch && isLater(arrival, before)) {
            return;
        }
        rejected.put(arrival.key, new Rejection(arrival.epoch, arrival.sequence, error, 0));
        if (rejected.size() > MAX_ENTRIES) {
            rejected.remove(rejected.keySet().iterator().next());
        }
    }
}
