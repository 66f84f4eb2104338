package dev.odradek.broker.repair;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// The committed batches of a partition: random keys, tombstones, transactions and leader epochs.
final class Records {
    private static final int KEYS = 30;
    private static final int PRODUCERS = 3;

    private final RandomGenerator random;
    private final NavigableMap<Long, ByteBuf> batches = new TreeMap<>();
    private final Map<Long, List<Long>> openBatches = new TreeMap<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    private final Set<Long> committed = new TreeSet<>();
    private long endOffset;
    private int epoch;

    Records(RandomGenerator random) {
        this.random = random;
    }

    /// @param hasTransactions whether the batch may be part of a transaction
    void append(long timestampMs, boolean hasTransactions) {
        epoch += random.nextInt(15) == 0 ? 1 : 0;
        long producerId = hasTransactions ? random.nextInt(-1, PRODUCERS) : -1;
        if (openBatches.containsKey(producerId) && random.nextInt(3) == 0) {
            end(producerId, timestampMs);
            return;
        }
        ByteBuf batch = Unpooled.buffer();
        int count = 1 + random.nextInt(3);
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE)) {
            if (producerId >= 0) {
                builder.producer(
                                producerId,
                                (short) 0,
                                sequences.merge(producerId, count, Integer::sum) - count)
                        .transactional(true);
                openBatches.computeIfAbsent(producerId, _ -> new ArrayList<>()).add(endOffset);
            } else {
                committed.add(endOffset);
            }
            for (int i = 0; i < count; i++) {
                var value = new byte[1 + random.nextInt(60)];
                random.nextBytes(value);
                builder.append(
                        timestampMs + endOffset,
                        new byte[] {(byte) random.nextInt(KEYS)},
                        random.nextInt(5) == 0 ? null : value);
            }
            builder.finish();
        }
        add(batch);
    }

    void endTransactions(long timestampMs) {
        List.copyOf(openBatches.keySet()).forEach(producerId -> end(producerId, timestampMs));
    }

    private void end(long producerId, long timestampMs) {
        boolean commits = random.nextBoolean();
        List<Long> offsets = Objects.requireNonNull(openBatches.remove(producerId));
        committed.addAll(commits ? offsets : List.of());
        add(
                ControlRecords.markerBatch(
                        producerId,
                        (short) 0,
                        timestampMs + endOffset,
                        new EndTxnMarker(commits, 0)));
    }

    private void add(ByteBuf batch) {
        var view = new RecordBatchView().wrap(batch, 0);
        view.baseOffset(endOffset);
        view.partitionLeaderEpoch(epoch);
        batches.put(endOffset, batch);
        endOffset = view.nextOffset();
    }

    long endOffset() {
        return endOffset;
    }

    /// Returns all batches by base offset. The caller must not move their indexes.
    NavigableMap<Long, ByteBuf> batches() {
        return batches;
    }

    /// Returns the next sequence number of each producer.
    Map<Long, Integer> nextSequences() {
        return sequences;
    }

    /// Returns the base offsets of the batches that a `read_committed` consumer must get.
    Set<Long> committed() {
        return committed;
    }

    /// Returns the base offsets of the batches before `offset` whose marker is not before it.
    Set<Long> openAt(long offset) {
        var producers = new HashMap<Long, Long>();
        batches.headMap(offset)
                .forEach((baseOffset, bytes) -> {
                    var batch = new RecordBatchView().wrap(bytes, 0);
                    if (batch.isControl()) {
                        producers.values().removeIf(id -> id == batch.producerId());
                    } else if (batch.isTransactional()) {
                        producers.put(baseOffset, batch.producerId());
                    }
                });
        return producers.keySet();
    }
}
