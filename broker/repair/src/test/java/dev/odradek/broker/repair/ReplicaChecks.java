package dev.odradek.broker.repair;

import static dev.odradek.broker.repair.RepairInvariant.NO_DAMAGED_STATE;
import static dev.odradek.broker.repair.RepairInvariant.NO_SILENT_GAP;
import static dev.odradek.broker.repair.RepairInvariant.REPAIR_LOSES_NOTHING;
import static dev.odradek.broker.repair.RepairInvariant.REPAIR_REVIVES_NO_KEY;

import dev.odradek.broker.repair.Replicas.Fetched;
import dev.odradek.log.ReadBound;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.verify.AbortIndexAudit;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares a replica with the [Records], through reads and through its files.
record ReplicaChecks(Replica replica, Records records) {
    /// Reads at every batch, as a new follower would.
    void checkNoGap() {
        for (long offset : records.batches().headMap(replica.log().logEndOffset()).keySet()) {
            if (Replicas.fetch(replica.log(), offset, ReadBound.LOG_END)
                    instanceof Fetched fetched) {
                var scanner = new BatchScanner().over(fetched.batches());
                boolean isSkipped =
                        scanner.next()
                                && scanner.batch().isCrcValid()
                                && scanner.batch().baseOffset() > offset;
                NO_SILENT_GAP.check(!isSkipped, "a read of %s skips offset %d", replica, offset);
            }
        }
    }

    /// @param damaged the base offsets of the batches that were ever damaged on the replica
    void checkKept(long flushedOffset, Set<Long> damaged) {
        var files = new StringBuilder();
        replica.segments()
                .values()
                .forEach(each -> files.append(new String(each, StandardCharsets.ISO_8859_1)));
        int from = 0;
        for (var batch : records.batches().headMap(flushedOffset).entrySet()) {
            if (!damaged.contains(batch.getKey())) {
                from = files.indexOf(batch.getValue().toString(StandardCharsets.ISO_8859_1), from);
                REPAIR_LOSES_NOTHING.check(
                        from >= 0, "%s has lost offset %d", replica, batch.getKey());
            }
        }
    }

    boolean hasOriginalBytes() {
        return Unpooled.wrappedBuffer(replica.segments().values().toArray(byte[][]::new))
                .equals(Unpooled.wrappedBuffer(records.batches().values().toArray(ByteBuf[]::new)));
    }

    /// @param batches the base offsets of the batches that a consumer has received
    /// @param endOffset where it has stopped
    record Consumed(Set<Long> batches, long endOffset) {}

    /// Filters aborted batches as Kafka's consumer does.
    Consumed readCommitted() {
        Set<Long> read = new TreeSet<>();
        long offset = 0;
        while (Replicas.fetch(replica.log(), offset, ReadBound.LAST_STABLE)
                        instanceof Fetched fetched
                && fetched.batches().isReadable()) {
            List<AbortedTransaction> upcoming = new ArrayList<>(fetched.aborted());
            Set<Long> aborting = new HashSet<>();
            for (var scanner = new BatchScanner().over(fetched.batches()); scanner.next(); ) {
                RecordBatchView batch = scanner.batch();
                upcoming.stream()
                        .filter(each -> each.firstOffset() <= batch.lastOffset())
                        .forEach(each -> aborting.add(each.producerId()));
                upcoming.removeIf(each -> each.firstOffset() <= batch.lastOffset());
                if (batch.isControl()) {
                    if (AbortIndexAudit.isAbort(batch)) {
                        aborting.remove(batch.producerId());
                    }
                } else if (batch.recordCount() > 0 && !aborting.contains(batch.producerId())) {
                    read.add(batch.baseOffset());
                }
                offset = batch.nextOffset();
            }
        }
        return new Consumed(read, offset);
    }

    private Set<Long> readAllCommitted() {
        Consumed consumed = readCommitted();
        NO_DAMAGED_STATE.check(
                consumed.endOffset() == records.endOffset(),
                "%s serves no committed records at offset %d",
                replica,
                consumed.endOffset());
        return consumed.batches();
    }

    void checkReadCommitted() {
        Set<Long> read = readAllCommitted();
        NO_DAMAGED_STATE.check(
                read.equals(records.committed()),
                "%s serves the batches %s instead of %s",
                replica,
                read,
                records.committed());
    }

    void checkProducers() {
        Map<Long, Integer> sequences = new TreeMap<>();
        replica.log()
                .activeProducers()
                .forEach(each -> sequences.put(each.producerId(), each.lastSequence() + 1));
        NO_DAMAGED_STATE.check(
                sequences.equals(records.nextSequences()),
                "%s expects the sequence numbers %s instead of %s",
                replica,
                sequences,
                records.nextSequences());
    }

    /// Returns all batches, or null if a read fails.
    @Nullable List<ByteBuf> readAll() {
        var batches = new ArrayList<ByteBuf>();
        for (long offset = 0; offset < records.endOffset(); ) {
            Fetched fetched = Replicas.fetch(replica.log(), offset, ReadBound.HIGH_WATERMARK);
            if (fetched == null) {
                return null;
            }
            for (var scanner = new BatchScanner().over(fetched.batches()); scanner.next(); ) {
                batches.add(scanner.batch().slice());
                offset = scanner.batch().nextOffset();
            }
        }
        return batches;
    }

    /// @param batches the result of [#readAll]
    void checkCommittedTable(List<ByteBuf> batches) {
        checkTable(
                only(readAllCommitted(), batches),
                only(records.committed(), records.batches().values()));
    }

    private static List<ByteBuf> only(Set<Long> baseOffsets, Collection<ByteBuf> batches) {
        return batches.stream()
                .filter(each -> baseOffsets.contains(each.getLong(each.readerIndex())))
                .toList();
    }

    static void checkTable(Collection<ByteBuf> read, Collection<ByteBuf> written) {
        REPAIR_REVIVES_NO_KEY.check(
                table(read).equals(table(written)),
                "a log yields %s instead of %s",
                table(read),
                table(written));
    }

    private static Map<String, String> table(Collection<ByteBuf> batches) {
        var table = new TreeMap<String, String>();
        try (var cursor = new RecordCursor(Replicas.FETCH_BYTES)) {
            for (ByteBuf batch : batches) {
                cursor.open(new RecordBatchView().wrap(batch, batch.readerIndex()));
                while (cursor.next()) {
                    ByteBuf value = cursor.value();
                    table.compute(
                            ByteBufUtil.hexDump(cursor.key()),
                            (_, _) -> value == null ? null : ByteBufUtil.hexDump(value));
                }
            }
        }
        return table;
    }
}
