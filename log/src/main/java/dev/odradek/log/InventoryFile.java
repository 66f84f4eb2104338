package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.InternalTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [SegmentInventory] of a log up to date. Callers hold the segments lock, which appends
/// do not need.
final class InventoryFile {
    private static final Logger log = LoggerFactory.getLogger(InventoryFile.class);

    private final LogState state;
    private final Disk disk;
    // Null before the first use, and after a failed write.
    private @Nullable SegmentInventory stored;

    InventoryFile(LogState state) {
        this.state = state;
        this.disk = state.environment.disk();
    }

    /// Lists the closed segments up to an offset. On a full disk, the file stays as it is.
    ///
    /// @param flushedOffset see [PartitionLog#checkpointOffset]
    void update(long flushedOffset) throws IOException {
        update(flushedOffset, true);
    }

    /// Like [#update(long)], but does not sync a new file, because all logs need one at once after
    /// a migration from Kafka.
    void catchUp(long flushedOffset) throws IOException {
        update(flushedOffset, false);
    }

    /// Lists the segments that have replaced listed ones.
    void afterSwap() throws IOException {
        update(0, true);
    }

    private void update(long flushedOffset, boolean syncsNewFile) throws IOException {
        if (!isNeeded()) {
            return;
        }
        Path file = SegmentInventory.file(state.directory);
        try {
            SegmentInventory old = stored();
            // After a crash, the checkpoint can be behind the inventory.
            var current =
                    SegmentInventory.of(
                            state.segments.all(), Math.max(flushedOffset, old.endOffset()));
            if (current.equals(old)) {
                return;
            }
            stored = null;
            if (syncsNewFile || disk.exists(file)) {
                disk.writeAtomically(file, current.encode());
            } else {
                disk.stage(file, current.encode(), false);
                disk.rename(Disk.staged(file), file);
            }
            stored = current;
        } catch (IOException e) {
            if (DiskFailureKind.of(e) == DiskFailureKind.BROKEN) {
                throw e;
            }
            log.debug(
                    "Failed to write {}; the next retention check retries: {}", file, e.toString());
        }
    }

    /// Must be called before closed segments are deleted, replaced or truncated, so that recovery
    /// does not report them as lost.
    ///
    /// @param remaining the segments of the log after that change
    void beforeRemoval(List<Segment> remaining) throws IOException {
        if (isNeeded()) {
            SegmentInventory limited = stored().limitedTo(remaining);
            stored = null;
            stored = limited.writeOrDelete(disk, state.directory);
        }
    }

    /// The metadata log needs no inventory, because any gap in it is damage.
    private boolean isNeeded() {
        state.segmentsLock.checkHeld();
        return state.segments.size() > 1
                && !state.topicPartition.topic().equals(InternalTopics.CLUSTER_METADATA);
    }

    private SegmentInventory stored() throws IOException {
        if (stored == null) {
            stored =
                    disk.exists(SegmentInventory.file(state.directory))
                            ? SegmentInventory.read(disk, state.directory)
                            : SegmentInventory.EMPTY;
        }
        return stored;
    }
}
