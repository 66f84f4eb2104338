package dev.odradek.broker.partition;

import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;

/// Reads the records that a partition has only in remote storage (KIP-405).
///
/// Thread-safe. No method waits for the store.
public interface RemoteReader {
    /// The reader of a broker without tiered storage.
    RemoteReader NONE =
            (_, _, _, _, _) ->
                    new RemoteRead.Waiting(new RemoteWait(), 0, ErrorCode.REPLICA_NOT_AVAILABLE);

    /// Returns the whole batches from `offset` on that are in memory, or starts to download them.
    /// The download continues even if the caller does not wait for it.
    ///
    /// @param offset an offset for which the log returned [dev.odradek.log.LogRead.Remote]
    /// @param atLeastOneBatch whether to return the first batch even if it exceeds `bytesMax`
    /// @throws dev.odradek.base.disk.NotResidentException if a non-blocking read needs a local
    ///   transaction index from the disk
    /// @throws dev.odradek.log.LogFailureException if that index cannot be read
    RemoteRead read(
            Partition partition,
            long offset,
            int bytesMax,
            ReadBound bound,
            boolean atLeastOneBatch);

    /// Like [#read], for a committed offset that is also in the local log.
    ///
    /// @return [RemoteRead.Empty] if the offset has not been copied
    default RemoteRead readCopy(Partition partition, long offset, int bytesMax) {
        return new RemoteRead.Empty();
    }

    /// Returns the size to which a response should currently limit its remote records, so that a
    /// few slow clients cannot hold all the memory.
    default int responseBytesMax() {
        return Integer.MAX_VALUE;
    }

    /// Returns the memory that is held for downloads and for responses that have not been sent.
    default long bufferBytes() {
        return 0;
    }
}
