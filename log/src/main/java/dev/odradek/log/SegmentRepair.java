package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One attempt to repair a damaged segment: [#inspect] it, fill a [Patch] for each of its
/// [#ranges], and [#install] them. The log does not change before the last step.
///
/// Not thread-safe. Methods that throw [IOException] block; a failed attempt may be repeated.
public final class SegmentRepair {
    private static final int STEP_BYTES = 4 * 1024 * 1024;

    private final PartitionLog log;
    private final LogState state;
    private final PartitionLog.Checkpoints checkpoints;
    private final Segment segment;
    private final int truncations;
    private SegmentDamage damage;

    SegmentRepair(
            PartitionLog log,
            LogState state,
            PartitionLog.Checkpoints checkpoints,
            Segment segment) {
        this.log = log;
        this.state = state;
        this.checkpoints = checkpoints;
        this.segment = segment;
        this.truncations = state.truncations;
        this.damage = segment.damage();
    }

    public Path file() {
        return SegmentFiles.path(state.directory, segment.baseOffset(), SegmentFiles.Kind.LOG);
    }

    /// Whether the segment may have other damage than its [#ranges].
    public boolean needsInspection() {
        return damage.suspicion() != null || damage.isEmpty();
    }

    /// Locates the damage. Bytes that are still intact in the page cache need no patch.
    ///
    /// @return false if the attempt ends here: the segment is intact, or the log has changed
    public boolean inspect(BooleanSupplier isCanceled) throws IOException {
        var cached = new SegmentCheck(state, segment, Disk.Access.READ);
        try (var source = SegmentBytes.of(segment)) {
            while (cached.advance(source.fileIfExists(), STEP_BYTES)) {
                if (isCanceled.getAsBoolean()) {
                    return false;
                }
            }
        }
        SegmentDamage found = cached.result();
        if (found != null && found.isEmpty()) {
            found = inspectDevice(isCanceled);
        }
        if (found == null || !cached.record(found)) {
            return false;
        }
        damage = found;
        if (segment.replayMark() == ReplayMark.TRANSACTIONS && !ranges().isEmpty()) {
            segment.decidedOffset(
                    new BoundarySnapshots(state)
                            .decidedBefore(segment, ranges().getFirst().fromOffset()));
        }
        // The damage may be smaller than was known.
        state.listeners.onRepaired.run();
        return segment.isDamaged();
    }

    /// @return damage without ranges if only the device has wrong bytes
    private @Nullable SegmentDamage inspectDevice(BooleanSupplier isCanceled) throws IOException {
        var device = new SegmentCheck(state, segment, Disk.Access.READ_DEVICE);
        while (device.advance(STEP_BYTES)) {
            if (isCanceled.getAsBoolean()) {
                return null;
            }
        }
        SegmentDamage found = device.result();
        return found == null || found.isEmpty()
                ? found
                : SegmentDamage.NONE.suspected("the device differs from the page cache");
    }

    /// Returns the ranges that need a patch.
    public List<DamagedRange> ranges() {
        return damage.ranges();
    }

    /// Starts an empty patch for one of the [#ranges]. The caller must close it.
    public Patch newPatch(DamagedRange range) {
        return new Patch(state, segment, range, log.durableStartOffset(), false);
    }

    /// Replaces the segment with a verified copy that has the patches, and new indexes.
    ///
    /// @param patches an accepted patch for each of the [#ranges], in order
    /// @return false, with nothing changed, if the log has changed or is being rewritten
    public boolean install(List<Patch> patches, BooleanSupplier isCanceled) throws IOException {
        if (patches.stream().anyMatch(Patch::needsCompaction)) {
            checkpoints.uncompacted(state.topicPartition);
        }
        for (Patch patch : patches) {
            state.changeEpochs(epochs ->
                    state.truncations == truncations ? patch.epochs().complete(epochs) : epochs);
        }
        try (var replacement = new SegmentReplacement(log, state, truncations)) {
            return replacement.add(segment, patches, null, isCanceled) && replacement.install();
        }
    }
}
