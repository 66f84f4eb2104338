package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.EndTxnMarker;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// The complete log of a partition's leader, which [TieredLogSchedule] replicates. Nothing is ever
/// deleted from its start.
final class ModelLeader {
    private static final int PRODUCERS = 6;
    private static final int TRANSACTIONAL_FROM = 4;

    private final SplittableRandom random;
    private final List<ModelBatch> batches = new ArrayList<>();
    private int epoch;
    private int batchesCreated;

    ModelLeader(SplittableRandom random) {
        this.random = random;
    }

    long end() {
        return batches.isEmpty() ? 0 : batches.getLast().nextOffset();
    }

    /// Returns the batches that start in `[from, until)`.
    List<ModelBatch> batches(long from, long until) {
        return batches.stream()
                .filter(batch -> from <= batch.baseOffset() && batch.baseOffset() < until)
                .toList();
    }

    /// Returns a random batch boundary in `[from, to]`, where `from` is one.
    long boundary(long from, long to) {
        List<ModelBatch> within = batches(from, to);
        int index = random.nextInt(within.size() + 1);
        return index == 0 ? from : within.get(index - 1).nextOffset();
    }

    LeaderEpochs epochs() {
        return LeaderEpochs.of(
                batches.stream()
                        .map(batch -> new EpochEntry(batch.leaderEpoch(), batch.baseOffset()))
                        .toList());
    }

    ModelProducers producersAt(long offset) {
        return new ModelProducers(batches(0, offset));
    }

    /// Returns the producer snapshot that the leader would store with a segment.
    byte[] snapshotAt(long offset, Disk unused) {
        var producers =
                new ProducerStates(unused, SimulatedNode.PARTITION, ProducerSettings.defaults());
        for (ModelBatch batch : batches(0, offset)) {
            var scanner = new BatchScanner().over(batch.bytes());
            CompletedTransaction completed =
                    scanner.next() ? producers.replay(scanner.batch()) : null;
            if (completed != null) {
                producers.complete(completed);
            }
        }
        return ProducerSnapshot.encode(producers.entries());
    }

    /// Replaces the leader by one that lacks the records from `offset` on.
    void loseFrom(long offset) {
        batches.removeIf(batch -> batch.baseOffset() >= offset);
        epoch++;
    }

    /// Appends a batch of a random producer, or the marker that ends its transaction.
    void append(long nowMs) {
        epoch += random.nextInt(8) == 0 ? 1 : 0;
        long offset = end();
        long id = random.nextInt(PRODUCERS);
        ModelProducers.Producer known = producersAt(offset).byId.get(id);
        boolean ends = known != null && known.transactionFirstOffset >= 0 && random.nextInt(3) > 0;
        int count = ends ? 1 : 1 + random.nextInt(3);
        var records = new ArrayList<ModelBatch.Entry>();
        for (int i = 0; i < count; i++) {
            String value = ends ? null : "v" + batchesCreated + "x".repeat(random.nextInt(60));
            records.add(new ModelBatch.Entry(offset + i, nowMs, null, value));
        }
        batchesCreated++;
        int sequence = known == null ? 0 : known.lastSequence + 1;
        batches.add(
                new ModelBatch(
                        offset,
                        offset + count - 1,
                        epoch,
                        id,
                        0,
                        ends ? -1 : sequence,
                        id >= TRANSACTIONAL_FROM,
                        ends,
                        ends ? new EndTxnMarker(random.nextBoolean(), 0) : null,
                        nowMs,
                        records));
    }
}
