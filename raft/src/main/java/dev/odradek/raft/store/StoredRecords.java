package dev.odradek.raft.store;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The data records that make up the cluster's state in a [MetadataStore].
public final class StoredRecords {
    private StoredRecords() {}

    /// Reads the latest snapshot and the rest of the log in order, including uncommitted records.
    ///
    /// @throws MetadataFileException if a file is corrupt or was written by a newer release
    public static void forEach(
            MetadataStore store, RecordSerde.Filter filter, Consumer<VersionedRecord> consumer)
            throws IOException {
        OffsetAndEpoch snapshot = store.latestSnapshot();
        if (snapshot != null && isState(store, snapshot)) {
            try (var reader =
                    SnapshotReader.open(
                            store.disk(), store.snapshotFiles().path(snapshot), filter)) {
                reader.forEachRemaining(batch -> batch.records().forEach(consumer));
            }
        }
        var batches =
                new LogBatches(store, snapshot == null ? store.startOffset() : snapshot.offset());
        while (batches.next()) {
            batches.read(filter).records().forEach(consumer);
        }
    }

    /// Whether the data records of a snapshot are part of the cluster's state.
    ///
    /// This is true of every snapshot except the one at offset 0. That snapshot holds the bootstrap
    /// records written by formatting, which take effect only when the first active controller
    /// appends them to the log (KIP-1170).
    ///
    /// However, earlier releases of this broker wrote the log on top of that snapshot without
    /// appending the bootstrap records. So if the log begins with other data records, the snapshot
    /// at offset 0 is part of the state.
    public static boolean isState(MetadataStore store, OffsetAndEpoch snapshot) throws IOException {
        if (!snapshot.equals(OffsetAndEpoch.ZERO)) {
            return true;
        }
        var batches = new LogBatches(store, store.startOffset());
        while (batches.next()) {
            List<VersionedRecord> records = batches.read(RecordSerde.Filter.ALL).records();
            if (!records.isEmpty()) {
                Message first = records.getFirst().message();
                return !(first instanceof BeginTransactionRecord
                        || first instanceof FeatureLevelRecord);
            }
        }
        return false;
    }
}
