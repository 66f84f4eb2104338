package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.ActiveProducer;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.LogRead;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.remote.IndexType;
import dev.odradek.sim.Exemption;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;

/// Compares a tiered log, and the segments that it leases, with the log of its leader.
///
/// @param deletedBelow the highest log start offset so far; state of earlier records may be lost
record TieredLogChecks(ModelLeader leader, long deletedBelow) {
    void checkLog(PartitionLog log) {
        long end = log.logEndOffset();
        LogInvariant.CONTENT_MATCHES.check(() -> checkRecords(log));
        LogInvariant.EPOCHS_MATCH.check(() -> checkEpochs(log.epochs(), end));
        LogInvariant.PRODUCERS_MATCH.check(() -> checkProducers(log.activeProducers(), end));
        LogInvariant.ABORTED_TRANSACTIONS_MATCH.check(() -> checkAborted(log));
    }

    private void checkRecords(PartitionLog log) {
        long localStart = log.localStartOffset();
        try {
            assertThat(ModelBatch.read(TestNode.readAll(log, localStart, ReadBound.LOG_END)))
                    .as("local records of %s", log)
                    .isEqualTo(leader.batches(localStart, log.logEndOffset()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (log.logStartOffset() < localStart) {
            assertThat(log.read(localStart - 1, 1, ReadBound.LOG_END, true))
                    .isInstanceOf(LogRead.Remote.class);
        }
    }

    private void checkEpochs(LeaderEpochs epochs, long end) {
        assertThat(leader.epochs().divergence(epochs, deletedBelow))
                .as("first difference of %s from %s", epochs, leader.epochs())
                .isGreaterThanOrEqualTo(end);
    }

    private void checkProducers(List<ActiveProducer> found, long offset) {
        var expected = leader.producersAt(offset).byId;
        assertThat(expected.keySet())
                .as("producers at offset %d", offset)
                .containsAll(found.stream().map(ActiveProducer::producerId).toList());
        for (ModelProducers.Producer producer : expected.values()) {
            ModelBatch last = Objects.requireNonNull(producer.lastBatch);
            long open = producer.transactionFirstOffset;
            if (!Exemption.STATE_OF_DELETED_RECORDS.appliesIf(
                    last.baseOffset() < deletedBelow || (open >= 0 && open < deletedBelow))) {
                assertThat(found)
                        .as("%s at offset %d", producer, offset)
                        .anyMatch(each ->
                                each.producerId() == producer.id
                                        && each.lastSequence() == producer.lastSequence
                                        && each.transactionFirstOffset() == open);
            }
        }
    }

    private void checkAborted(PartitionLog log) {
        long end = log.logEndOffset();
        List<String> expected =
                leader.producersAt(end).aborted.stream()
                        .filter(each -> each.firstOffset() >= deletedBelow)
                        .filter(each -> each.markerOffset() >= log.localStartOffset())
                        .map(each -> each.firstOffset() + ".." + each.markerOffset())
                        .toList();
        assertThat(log.tiering().abortedTransactions(0, end).transactions())
                .map(each -> each.firstOffset() + ".." + each.lastOffset())
                .containsAll(expected);
    }

    /// @param unused a disk that is never accessed
    void checkCopy(ClosedSegment segment, Disk unused) throws IOException {
        long next = segment.endOffset() + 1;
        var records = ByteBuffer.allocate(segment.sizeBytes());
        segment.records().read(records, 0);
        LogInvariant.CONTENT_MATCHES.check(() ->
                assertThat(ModelBatch.read(Unpooled.wrappedBuffer(records.flip())))
                        .isEqualTo(leader.batches(segment.startOffset(), next)));
        byte[] epochFile = Objects.requireNonNull(segment.index(IndexType.LEADER_EPOCH));
        var epochs = LeaderEpochs.of(EpochCheckpoint.decode(epochFile));
        LogInvariant.EPOCHS_MATCH.check(() -> checkEpochs(epochs, next));
        var producers =
                new ProducerStates(unused, SimulatedNode.PARTITION, ProducerSettings.defaults());
        assertThat(producers.resume(segment.index(IndexType.PRODUCER_SNAPSHOT), next, 0)).isTrue();
        List<ActiveProducer> found = producers.entries().stream().map(ActiveProducer::of).toList();
        LogInvariant.PRODUCERS_MATCH.check(() -> checkProducers(found, next));
    }
}
