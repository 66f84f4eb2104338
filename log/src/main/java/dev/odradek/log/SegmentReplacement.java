package dev.odradek.log;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.verify.TransactionTracker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The repaired copies of consecutive segments, which replace the originals all at once or not at
/// all.
///
/// Not thread-safe. The methods block.
final class SegmentReplacement implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(SegmentReplacement.class);

    private final PartitionLog log;
    private final LogState state;
    private final int truncations;
    private final SegmentSwap swap;
    private final List<Segment> originals = new ArrayList<>();
    private final List<Segment> copies = new ArrayList<>();
    private boolean hasNames;

    /// @param truncations the log's count before anything was read from it
    SegmentReplacement(PartitionLog log, LogState state, int truncations) {
        this.log = log;
        this.state = state;
        this.truncations = truncations;
        this.swap = new SegmentSwap(state);
    }

    /// Writes the copy of the next segment. The active segment is rolled first.
    ///
    /// @param transactions the state at its base offset, or null to find that in the log; advanced
    /// @return false if the replacement must be abandoned, because the log has changed, the cleaner
    ///   is still writing, or the copy is damaged too
    boolean add(
            Segment original,
            List<Patch> patches,
            @Nullable TransactionTracker transactions,
            BooleanSupplier isCanceled)
            throws IOException {
        hasNames = hasNames || swap.begin();
        if (!hasNames || original.isRetired() || !isCurrent()) {
            return false;
        }
        long addedBytes =
                patches.stream()
                        .mapToLong(each -> each.sizeBytes() - each.range().sizeBytes())
                        .sum();
        state.health.checkSpareBytes(state.environment.disk(), original.sizeBytes() + addedBytes);
        if (original.equals(state.segments.active())) {
            log.roll();
        }
        try {
            originals.add(original);
            copies.add(swap.create(original.baseOffset()));
            return new SegmentRewrite(state, original, copies.getLast(), isCanceled)
                    .write(patches, transactions);
        } catch (DamagedSegmentException | CorruptIndexException | RepairException e) {
            throw e;
        } catch (IOException e) {
            if (DiskFailureKind.of(e) == DiskFailureKind.BROKEN) {
                throw state.health.failed("repair of " + original.logFile(), e);
            }
            throw e;
        }
    }

    /// @return false, with nothing changed, if the log has changed
    boolean install() throws IOException {
        // Recovery must not find a copy after unflushed records, or without the next segment.
        log.maintenance().flush();
        state.segmentsLock.lock();
        try {
            if (!isCurrent() || !state.segments.hasSealed(originals)) {
                return false;
            }
            // If the swap fails partway, the copies may be the only ones.
            List<Segment> handedOver = List.copyOf(copies);
            copies.clear();
            for (int i = 0; i < originals.size(); i++) {
                handedOver.get(i).replayMark(originals.get(i).replayMark());
            }
            swap.replace(originals, handedOver);
            for (Segment installed : handedOver) {
                if (installed.replayMark() != null) {
                    new ProducerRepair(state, installed).run();
                }
            }
            return true;
        } finally {
            state.segmentsLock.unlock();
        }
    }

    private boolean isCurrent() {
        return state.truncations == truncations
                && !state.health.isFrozen()
                && log.maintenance().isUsable();
    }

    /// Deletes the copies unless they were installed. If that fails, the log keeps its temporary
    /// names until the next startup has deleted them.
    @Override
    public void close() {
        try {
            for (Segment copy : copies) {
                copy.file().deleteUnused();
            }
            if (hasNames) {
                swap.end();
            }
        } catch (IOException e) {
            logger.warn(
                    "Failed to delete the temporary files of a repair in {}; the log is not compacted or repaired until the next startup: {}",
                    state.directory,
                    e.toString());
        }
        copies.clear();
        hasNames = false;
    }
}
