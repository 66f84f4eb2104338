package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;

/// Checks that a log never continues an open transaction in a later producer epoch. The marker of
/// the later transaction would decide both, which a consumer notices only if their outcomes differ.
public final class TransactionEpochs {
    public static final NamedInvariant ONE_EPOCH = NamedInvariant.of("OneEpochPerTransaction");

    private TransactionEpochs() {}

    /// @param batches the committed local batches of the partition's log
    static void check(TopicPartition partition, ByteBuf batches) {
        Map<Long, Short> open = new HashMap<>();
        var scanner = new BatchScanner().over(batches);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.isControl()) {
                open.remove(batch.producerId());
            } else if (batch.isTransactional() && batch.recordCount() > 0) {
                Short before = open.put(batch.producerId(), batch.producerEpoch());
                ViolationException.check(
                        before == null || before == batch.producerEpoch(),
                        ONE_EPOCH,
                        "%s has epoch %d of producer %d at offset %d, within its transaction of epoch %d",
                        partition,
                        batch.producerEpoch(),
                        batch.producerId(),
                        batch.baseOffset(),
                        before);
            }
        }
    }
}
