package dev.odradek.log;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Compares the leader epochs of the batches in a [Patch] with those of the damaged log.
final class PatchEpochs {
    private final LogState state;
    private final DamagedRange range;
    // The leader epochs that begin in the range, and that recovery could not read.
    private final List<EpochEntry> hiddenEpochs = new ArrayList<>();

    PatchEpochs(LogState state, DamagedRange range) {
        this.state = state;
        this.range = range;
    }

    /// Takes the next batch.
    ///
    /// @return how it contradicts the log, or null
    @Nullable String add(RecordBatchView batch) {
        int own = state.epochs.epochForOffset(batch.lastOffset());
        int expected = hiddenEpochs.isEmpty() ? own : Math.max(own, hiddenEpochs.getLast().epoch());
        int epoch = batch.partitionLeaderEpoch();
        if (batch.magic() != BatchLayout.MAGIC || expected < 0 || epoch == expected) {
            return null;
        }
        if (epoch > expected && mayHide(epoch, own)) {
            hiddenEpochs.add(new EpochEntry(epoch, batch.baseOffset()));
            return null;
        }
        return "has leader epoch %d instead of %d at offset %d"
                .formatted(epoch, expected, batch.baseOffset());
    }

    void clear() {
        hiddenEpochs.clear();
    }

    /// Whether the damage may have hidden the start of an epoch from recovery, which then lets the
    /// next one start just after the range. The records there are committed, so this log has not
    /// diverged before them.
    private boolean mayHide(int epoch, int ownEpoch) {
        return state.highWatermark > range.untilOffset()
                && ownEpoch == state.epochs.epochForOffset(range.untilOffset() - 1)
                && epoch <= state.epochs.epochForOffset(range.untilOffset());
    }

    /// Returns the epochs with those that the accepted batches have revealed.
    LeaderEpochs complete(LeaderEpochs known) {
        if (hiddenEpochs.isEmpty()) {
            return known;
        }
        LeaderEpochs all = known.truncateFromEnd(hiddenEpochs.getFirst().startOffset());
        for (EpochEntry entry :
                Stream.concat(hiddenEpochs.stream(), known.entries().stream()).toList()) {
            all =
                    entry.epoch() > all.latestEpoch()
                            ? all.assign(entry.epoch(), entry.startOffset())
                            : all;
        }
        return all;
    }
}
