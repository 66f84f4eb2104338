package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.metadata.SnapshotTrigger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Snapshots of the metadata on a node without a controller, which would write them: without any,
/// the log there grows for ever, and each start reads all of it. Source: Kafka class
/// SnapshotGenerator, which runs on every node.
@OwnedBy("the queue of the quorum")
public final class ObserverSnapshots {
    private static final Logger log = LoggerFactory.getLogger(ObserverSnapshots.class);

    private final SnapshotTrigger trigger;
    private final Consumer<ClusterImage> writer;

    /// @param writer has a snapshot of a committed image written, without waiting for it
    public ObserverSnapshots(SnapshotTrigger trigger, Consumer<ClusterImage> writer) {
        this.trigger = trigger;
        this.writer = writer;
    }

    /// The latest snapshot was read.
    void onSnapshot() {
        trigger.onSnapshot();
    }

    /// A batch was replayed.
    void onBatch(ImageLoader loader, long sizeBytes) {
        ClusterImage image = loader.image();
        // While the past is replayed at the start, a snapshot would be of the past.
        if (trigger.onRecords(sizeBytes)
                && !loader.isHeld()
                && loader.transactionStartOffset() < 0
                && image.features().metadataVersion().isPresent()) {
            trigger.onSnapshot();
            try {
                writer.accept(image);
            } catch (QueueClosedException e) {
                log.debug("The node stops before snapshot {}", image.provenance(), e);
            }
        }
    }
}
