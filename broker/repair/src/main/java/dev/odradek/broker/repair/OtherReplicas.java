package dev.odradek.broker.repair;

import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.log.PartitionLog;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;

/// The rest of the cluster, as a damaged replica needs it. Thread-safe; no method blocks.
interface OtherReplicas {
    /// The result of a read from another replica.
    sealed interface Read {
        /// @param batches on the heap; the last may be incomplete
        record Records(ByteBuf batches) implements Read {}

        /// @param reason completes the sentence "broker 2 ..."
        /// @param untilOffset the source is known to have no intact record from the requested
        ///   offset up to this one; -1 if it has not said so
        record Failed(String reason, Fault fault, long untilOffset) implements Read {
            Failed(String reason, Fault fault) {
                this(reason, fault, -1);
            }
        }
    }

    /// Why a source has not supplied a batch.
    enum Fault {
        /// It may have the batch, but cannot be read now.
        UNAVAILABLE,
        /// Its copy is damaged too, or it has none.
        NO_COPY,
        /// Its batch is intact, but contradicts the leader epochs of this replica.
        DISAGREES
    }

    /// Another copy of a log.
    interface Source {
        /// Returns "broker 2" or "remote storage".
        String name();

        /// Whether it has all committed records.
        boolean isInSync();

        /// Reads committed records, without changing any state of replication.
        void read(long offset, Consumer<Read> onDone);
    }

    /// Returns the other copies of a log, the most promising first.
    List<Source> of(PartitionLog log);

    /// Returns the offsets of a log that the operator has given up.
    List<PartitionRange> givenUp(PartitionLog log);

    /// Returns the command with which an operator gives up offsets.
    String commandToGiveUp(PartitionRange range);

    /// Advances the log start offset of the log's partition.
    ///
    /// @return false if this broker is not the leader, or the offset is not committed
    boolean startAt(PartitionLog log, long offset);

    /// Gives up the leadership of the log's partition.
    ///
    /// @return false if this broker is not the leader, or no other replica can take over
    boolean resign(PartitionLog log);
}
