package dev.odradek.log.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Follows the transactions of a log from some offset on. A transaction may have begun before that
/// offset, so its first offset is known only to lie in an interval.
public final class TransactionTracker {
    private static final long NONE = -1;

    /// The bounds of a transaction's first offset.
    ///
    /// @param latest the first of its batches that was seen, or -1 if there was none
    /// @param epoch the producer's epoch in an open transaction
    record Start(long earliest, long latest, short epoch) {
        private static final Start UNKNOWN = notBefore(0);

        private static Start notBefore(long offset) {
            return new Start(offset, NONE, (short) 0);
        }

        boolean isOpen() {
            return latest != NONE;
        }

        boolean admits(long firstOffset) {
            return firstOffset >= earliest && (!isOpen() || firstOffset <= latest);
        }
    }

    /// @param firstOffset the first of its batches that was seen
    public record Open(long producerId, short epoch, long firstOffset) {}

    private final Map<Long, Start> byProducer = new HashMap<>();
    private final NavigableSet<Long> firstOffsets = new TreeSet<>();

    /// Returns the state in a producer snapshot, or null if that is missing, corrupt or empty. An
    /// empty snapshot may stand in for one that was lost.
    ///
    /// @param offset the offset of the snapshot
    public static @Nullable TransactionTracker ofSnapshot(Disk disk, Path snapshot, long offset)
            throws IOException {
        var state = new TransactionTracker();
        var isEmpty = new AtomicBoolean(true);
        try {
            boolean isValid =
                    ProducerSnapshot.read(
                            disk,
                            snapshot,
                            offset,
                            entry -> {
                                isEmpty.set(false);
                                state.load(entry, offset);
                            });
            return isValid && !isEmpty.get() ? state : null;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /// Skips producers without transactions, of which there may be more than the heap can hold.
    private void load(ProducerEntry entry, long offset) {
        long first = entry.transactionFirstOffset();
        if (first != NONE) {
            set(entry.producerId(), new Start(first, first, entry.epoch()));
        } else if (entry.coordinatorEpoch() >= 0) {
            set(entry.producerId(), Start.notBefore(offset));
        }
    }

    /// Applies the next batch of the log, of which only the header is needed.
    public void apply(RecordBatchView batch) {
        if (!batch.isTransactional()) {
            return;
        }
        Start start = startOf(batch.producerId());
        if (batch.isControl()) {
            set(batch.producerId(), Start.notBefore(batch.nextOffset()));
        } else if (!start.isOpen() && batch.recordCount() > 0) {
            set(
                    batch.producerId(),
                    new Start(start.earliest(), batch.baseOffset(), batch.producerEpoch()));
        }
    }

    private void set(long producerId, Start start) {
        Start before = byProducer.put(producerId, start);
        if (before != null) {
            firstOffsets.remove(before.latest());
        }
        if (start.isOpen()) {
            firstOffsets.add(start.latest());
        }
    }

    /// Returns the open transactions, oldest first.
    public List<Open> open() {
        return byProducer.entrySet().stream()
                .filter(each -> each.getValue().isOpen())
                .map(each ->
                        new Open(each.getKey(), each.getValue().epoch(), each.getValue().latest()))
                .sorted(Comparator.comparingLong(Open::firstOffset))
                .toList();
    }

    Start startOf(long producerId) {
        return byProducer.getOrDefault(producerId, Start.UNKNOWN);
    }

    /// Returns the first offset of the oldest open transaction, or `otherwise` if none is open.
    long firstOffsetOr(long otherwise) {
        return firstOffsets.isEmpty() ? otherwise : firstOffsets.getFirst();
    }
}
