package dev.odradek.broker.metadata;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.StoredRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Builds the metadata image from a node's copy of the metadata log, without joining the quorum.
public final class StoredImage {
    private final ImageLoader loader = new ImageLoader((_, _) -> {});
    private final List<VersionedRecord> batch = new ArrayList<>();
    private long replayed;

    private StoredImage() {}

    /// Replays all records, including uncommitted ones. The provenance of the image is meaningless.
    ///
    /// @param environment its disk is written, because the log is recovered first
    /// @throws dev.odradek.raft.store.MetadataFileException if a file is corrupt or unsupported
    /// @throws dev.odradek.metadata.MetadataReplayException if a record cannot be applied
    public static ClusterImage read(BrokerConfig config, NodeEnvironment environment)
            throws IOException {
        try (MetadataStore store = open(config, environment)) {
            return replay(store).image();
        }
    }

    /// Opens the store of a node that does not run. The disk is written, as for [#read].
    public static MetadataStore open(BrokerConfig config, NodeEnvironment environment)
            throws IOException {
        return QuorumSetup.openStore(config, environment, QuorumSetup.openLog(config, environment));
    }

    /// Like [#read], for an open store.
    public static ImageLoader replay(MetadataStore store) throws IOException {
        var image = new StoredImage();
        StoredRecords.forEach(store, RecordSerde.Filter.ALL, image::add);
        image.replayBatch();
        return image.loader;
    }

    private void add(VersionedRecord record) {
        batch.add(record);
        if (batch.size() == ClusterImage.SNAPSHOT_BATCH_RECORDS) {
            replayBatch();
        }
    }

    private void replayBatch() {
        loader.replayBatch(replayed, replayed + batch.size() - 1, 0, 0, batch);
        replayed += batch.size();
        batch.clear();
    }
}
