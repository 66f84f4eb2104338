package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.metadata.SnapshotTrigger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes metadata snapshots on a node that has no controller to write them. Without snapshots, the
/// metadata log would grow without bound and every startup would replay all of it. Source: Kafka
/// class SnapshotGenerator, which runs on every node.
@OwnedBy("the quorum queue")
public final class ObserverSnapshots {
    private static final Logger log = LoggerFactory.getLogger(ObserverSnapshots.class);

    private final SnapshotTrigger trigger;
    private final BooleanSupplier takeRequest;
    private final Consumer<ClusterImage> writer;

    /// @param takeRequest whether a snapshot is needed before it is due
    /// @param writer writes a snapshot of a committed image asynchronously
    public ObserverSnapshots(
            SnapshotTrigger trigger, BooleanSupplier takeRequest, Consumer<ClusterImage> writer) {
        this.takeRequest = takeRequest;
        this.trigger = trigger;
        this.writer = writer;
    }

    /// Called when a snapshot has been loaded.
    void onSnapshot() {
        trigger.onSnapshot();
    }

    /// Called when a batch has been replayed.
    void onBatch(ImageLoader loader, long sizeBytes) {
        ClusterImage image = loader.image();
        boolean isDue = trigger.onRecords(sizeBytes);
        // Write no snapshot while the log is being replayed at startup, because it would already be
        // out of date.
        if (!loader.isHeld()
                && loader.transactionStartOffset() < 0
                && image.features().metadataVersion().isPresent()
                && (isDue || takeRequest.getAsBoolean())) {
            trigger.onSnapshot();
            log.debug("Starting a snapshot up to {}", image.provenance());
            writer.accept(image);
        }
    }
}
