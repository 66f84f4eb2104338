package dev.odradek.log.producer;

import static dev.odradek.log.Batches.batch;

import dev.odradek.log.Batches;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.SplittableRandom;

/// The producer state of a log on a simulated disk. Every batch has one record.
final class SimulatedProducers {
    static final long EXPIRATION_MS = 1_000;

    final SimDisk disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    final ProducerStates states = newStates();

    /// Returns an empty state with the same directory.
    ProducerStates newStates() {
        return new ProducerStates(
                disk.mount(), Path.of("/"), new ProducerSettings(EXPIRATION_MS, true));
    }

    /// Applies a batch as a follower does.
    void replicate(Batches batch) {
        replay(batch.offset(states.endOffset()).of("a"));
    }

    void commit(long producerId, int epoch) {
        replay(batch().offset(states.endOffset()).producer(producerId, epoch, -1).marker(true, 0));
    }

    private void replay(ByteBuf batch) {
        if (states.replay(new RecordBatchView().wrap(batch, 0))
                instanceof CompletedTransaction completed) {
            states.complete(completed);
        }
    }

    static Batches transactional(long producerId, int epoch, int sequence) {
        return batch().producer(producerId, epoch, sequence).transactional();
    }
}
