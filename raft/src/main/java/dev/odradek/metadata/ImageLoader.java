package dev.odradek.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.raft.driver.SnapshotContents;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.AbortTransactionRecord;
import dev.odradek.wire.metadata.BeginTransactionRecord;
import dev.odradek.wire.metadata.EndTransactionRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replays the batches and snapshots of the metadata log in order, and publishes the resulting
/// images. The records of a metadata transaction (KIP-868) become visible atomically when it ends,
/// and never if it is aborted. Source: Kafka 4.3.1 MetadataBatchLoader.
@OwnedBy("the queue that feeds it")
public final class ImageLoader {
    /// Receives each new image. An image never contains part of a transaction.
    public interface Listener {
        /// @param delta the changes since the previous image
        /// @param image the new image
        void onImage(ImageDelta delta, ClusterImage image);
    }

    private final Listener listener;
    private final List<Uuid> heldDeletions = new ArrayList<>();
    private @Nullable ClusterImage held;
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable ImageDelta transaction;
    private long transactionStartOffset = -1;

    public ImageLoader(Listener listener) {
        this.listener = listener;
    }

    /// The newest image.
    public ClusterImage image() {
        return image;
    }

    /// Returns the offset of the record that began the open transaction, or -1 if no transaction is
    /// open.
    public long transactionStartOffset() {
        return transactionStartOffset;
    }

    /// Suspends notifications while the existing log is replayed, until [#release()].
    public void hold() {
        held = image;
    }

    /// Ends [#hold()], and notifies the listener of all changes since then as one delta. Does
    /// nothing if notifications are not suspended.
    public void release() {
        if (held != null) {
            var delta = ImageDelta.between(held, image);
            delta.topics().addRecordedDeletions(heldDeletions);
            heldDeletions.clear();
            held = null;
            listener.onImage(delta, image);
        }
    }

    public boolean isHeld() {
        return held != null;
    }

    /// Reverts to an earlier image and discards everything replayed since, including an open
    /// transaction. The listener is not notified.
    public void reset(ClusterImage earlier) {
        image = earlier;
        transaction = null;
        transactionStartOffset = -1;
    }

    /// Applies one batch of the log.
    ///
    /// @param baseOffset the offset of the first record
    /// @param lastOffset the last offset of the batch, which is greater than the offset of the last
    ///   metadata record if control records follow
    public void replayBatch(
            long baseOffset,
            long lastOffset,
            int epoch,
            long timestampMs,
            List<VersionedRecord> records) {
        var delta = transaction == null ? new ImageDelta(image) : transaction;
        long offset = baseOffset;
        for (var record : records) {
            switch (record.message()) {
                case BeginTransactionRecord _ -> {
                    if (transaction != null) {
                        throw new MetadataReplayException(
                                "A metadata transaction begins at offset "
                                        + offset
                                        + " while another is still open");
                    }
                    if (offset > baseOffset) {
                        publish(delta, new Provenance(offset - 1, epoch, timestampMs));
                    }
                    delta = new ImageDelta(image);
                    transaction = delta;
                    transactionStartOffset = offset;
                }
                case EndTransactionRecord _ -> {
                    requireTransaction(offset);
                    publish(delta, new Provenance(offset, epoch, timestampMs));
                    delta = new ImageDelta(image);
                }
                case AbortTransactionRecord _ -> {
                    // An abort without an open transaction is not an error: this loader was reset
                    // while the transaction was open, so there is nothing to undo.
                    delta = new ImageDelta(image);
                    transaction = null;
                    transactionStartOffset = -1;
                }
                default -> delta.replay(record);
            }
            offset++;
        }
        if (transaction == null) {
            publish(delta, new Provenance(lastOffset, epoch, timestampMs));
        }
    }

    private void requireTransaction(long offset) {
        if (transaction == null) {
            throw new MetadataReplayException(
                    "A metadata transaction ends at offset "
                            + offset
                            + ", but no transaction is open");
        }
    }

    /// Replaces the entire state with a snapshot. Must be called before the listener method that
    /// received `snapshot` returns.
    public void replaySnapshot(SnapshotContents snapshot) {
        var delta = ImageDelta.ofSnapshot(image);
        for (var batch : snapshot) {
            batch.records().forEach(delta::replay);
        }
        var id = snapshot.id();
        publish(
                delta,
                new Provenance(
                        id.offset() - 1, id.epoch(), snapshot.lastContainedLogTimestampMs()));
    }

    private void publish(ImageDelta delta, Provenance provenance) {
        transaction = null;
        transactionStartOffset = -1;
        image = delta.apply(provenance);
        if (held == null) {
            listener.onImage(delta, image);
        } else {
            heldDeletions.addAll(delta.topics().recordedDeletions());
        }
    }
}
