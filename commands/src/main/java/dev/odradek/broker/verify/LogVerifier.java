package dev.odradek.broker.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.recover.CrashWindow;
import dev.odradek.log.recover.LeftoverFiles;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.RecoveryRules;
import dev.odradek.log.recover.RecoveryRules.EndOffset;
import dev.odradek.log.recover.RecoveryRules.LastSegment;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.recover.SegmentOverlap;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentDamage;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.SegmentInspection;
import dev.odradek.log.verify.SegmentInspection.Indexes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Verifies the files of one partition directory, and tells damage from the remains of a crash.
final class LogVerifier {
    private static final int STEP_BYTES = 32 * 1024 * 1024;

    private final Disk disk;
    private final Path directory;
    private final RecordedState recorded;
    private final VerifyFindings findings;
    // The expected size of each `.log` file that exists, by base offset.
    private final NavigableMap<Long, Long> segments = new TreeMap<>();
    // The base offsets of the missing segments for which there is an index or another record.
    private final NavigableSet<Long> traces = new TreeSet<>();
    private final List<SegmentFiles.Name> files = new ArrayList<>();
    private final NavigableSet<Long> snapshots = new TreeSet<>();

    private CrashWindow window;

    LogVerifier(Disk disk, Path directory, RecordedState recorded, VerifyFindings findings) {
        this.disk = disk;
        this.directory = directory;
        this.recorded = recorded;
        this.findings = findings;
        this.window = recorded.window(List.of(), SegmentInventory.EMPTY);
        findings.read(directory, Kind.DAMAGE, this::list);
    }

    private List<String> list() throws IOException {
        List<String> names = disk.list(directory);
        for (String fileName : names) {
            if (!(SegmentFiles.parse(fileName) instanceof SegmentFiles.Name name)) {
                continue;
            }

            files.add(name);
            if (name.suffix() == SegmentFiles.Suffix.NONE) {
                switch (name.kind()) {
                    case LOG ->
                            segments.put(
                                    name.offset(), disk.sizeBytes(directory.resolve(fileName)));
                    case PRODUCER_SNAPSHOT -> snapshots.add(name.offset());
                    case OFFSET_INDEX, TIME_INDEX, TRANSACTION_INDEX -> traces.add(name.offset());
                }
            }
        }
        if (recorded.summary() instanceof LogSummary summary) {
            summary.segments()
                    .forEach(each ->
                            segments.computeIfPresent(
                                    each.baseOffset(),
                                    (_, bytes) -> Math.max(bytes, each.log().sizeBytes())));
            summary.segments().stream().skip(1).forEach(each -> traces.add(each.baseOffset()));
        }
        SegmentInventory inventory =
                names.contains(SegmentFiles.INVENTORY)
                        ? SegmentInventory.read(disk, directory)
                                .ifDescribes(segments.navigableKeySet())
                        : SegmentInventory.EMPTY;
        window = recorded.window(names, inventory);
        segments.replaceAll(
                (baseOffset, bytes) -> Math.max(bytes, inventory.entry(baseOffset).sizeBytes()));
        inventory.entries().keySet().stream().filter(inventory::expects).forEach(traces::add);
        traces.removeAll(segments.keySet());
        return names;
    }

    long sizeBytes() {
        return segments.values().stream().mapToLong(Long::longValue).sum();
    }

    void verify(VerifyProgress progress) {
        findings.read(
                directory.resolve(PartitionMetadata.FILE_NAME),
                recorded.unlessCrashed(),
                () -> PartitionMetadata.read(disk, directory));
        LeaderEpochs epochs =
                findings.read(
                        directory.resolve(EpochCheckpoint.FILE_NAME),
                        recorded.unlessCrashed(),
                        () -> LeaderEpochs.of(EpochCheckpoint.read(disk, directory)));
        snapshots.forEach(this::verifySnapshot);
        var ranges =
                new RangeReport(
                        disk,
                        window,
                        Objects.requireNonNullElse(epochs, LeaderEpochs.EMPTY),
                        recorded.isCompacted(),
                        findings);
        long endOffset = -1;
        for (var segment = segments.firstEntry();
                segment != null;
                segment = segments.higherEntry(segment.getKey())) {
            long baseOffset = segment.getKey();
            if (!ranges.isCut()) {
                checkGap(endOffset, baseOffset);
            }
            var extent =
                    new SegmentExtent(
                            directory,
                            baseOffset,
                            Objects.requireNonNullElse(
                                    segments.higherKey(baseOffset), logEndOffset()),
                            Math.clamp(segment.getValue(), 0, Integer.MAX_VALUE),
                            Objects.requireNonNullElse(epochs, LeaderEpochs.EMPTY));
            Long reached =
                    findings.read(
                            extent.file(SegmentFiles.Kind.LOG),
                            Kind.DAMAGE,
                            () -> inspect(extent, ranges, progress));
            endOffset = Objects.requireNonNullElse(reached, extent.endOffset());
        }
        checkEnd(Math.max(endOffset, recorded.startOffset()));
    }

    private long logEndOffset() {
        return recorded.summary() instanceof LogSummary summary
                ? summary.logEndOffset()
                : SegmentExtent.UNKNOWN_END;
    }

    private void verifySnapshot(long offset) {
        Path file = SegmentFiles.path(directory, offset, SegmentFiles.Kind.PRODUCER_SNAPSHOT);
        if (Boolean.FALSE.equals(
                findings.read(
                        file, Kind.DAMAGE, () -> ProducerSnapshot.isValid(disk.read(file))))) {
            findings.add(
                    isFlushed(offset) ? Kind.DAMAGE : Kind.NOTE,
                    file,
                    "has a wrong checksum or is incomplete");
        }
    }

    /// Whether the files that were complete when the log reached `offset` have been flushed.
    private boolean isFlushed(long offset) {
        return recorded.isClean() || offset < recorded.flushedOffset();
    }

    /// @return the offset up to which the segment's offsets are accounted for
    private long inspect(SegmentExtent segment, RangeReport ranges, VerifyProgress progress)
            throws IOException {
        Indexes audited = recorded.isCompacted() ? Indexes.OF_COMPACTED_LOG : Indexes.ALL;
        var inspection =
                new SegmentInspection(
                        disk,
                        Disk.Access.READ_DEVICE,
                        segment,
                        !window.contains(segment.endOffset())
                                        && (segment.sizeBytes() > 0
                                                || (segments.containsKey(segment.endOffset())
                                                        && hasIndex(segment.baseOffset())))
                                ? audited
                                : Indexes.NONE,
                        recorded.startOffset());
        for (long left = segment.sizeBytes();
                inspection.step(STEP_BYTES) || left > 0;
                left -= Math.min(left, STEP_BYTES)) {
            progress.onRead(Math.min(left, STEP_BYTES));
        }
        progress.onSegment();
        SegmentDamage damage = inspection.result();
        if (!damage.ranges().isEmpty() && skipReplaced(segment) instanceof Long replacedUntil) {
            return replacedUntil;
        }
        ranges.add(
                segment,
                segments.navigableKeySet().tailSet(segment.baseOffset(), false),
                damage.ranges());
        if (damage.suspicion() instanceof String fault) {
            findings.add(Kind.DAMAGE, segment.file(SegmentFiles.Kind.LOG), fault);
        }
        damage.indexes()
                .forEach((kind, problem) ->
                        findings.add(
                                Kind.DAMAGE,
                                segment.file(kind),
                                disk.exists(segment.file(kind)) ? problem : "is missing"));
        return damage.ranges().isEmpty()
                ? inspection.nextOffset()
                : Math.max(inspection.nextOffset(), damage.ranges().getLast().untilOffset());
    }

    /// Leaves out the later segments that startup sets aside in favor of this one.
    ///
    /// @return the offset after them, or null if there are none
    private @Nullable Long skipReplaced(SegmentExtent segment) throws IOException {
        Long next = segments.higherKey(segment.baseOffset());
        if (next == null) {
            return null;
        }
        long endOffset =
                SegmentOverlap.replacedUntil(
                        disk,
                        directory,
                        segment.baseOffset(),
                        segments.navigableKeySet().tailSet(next, true));
        if (endOffset == next) {
            return null;
        }
        Map<Long, Long> outdated = segments.subMap(next, endOffset);
        for (long baseOffset : outdated.keySet()) {
            findings.add(
                    Kind.NOTE,
                    SegmentFiles.path(directory, baseOffset, SegmentFiles.Kind.LOG),
                    "is outdated, as after a copy in two passes; startup sets it aside");
        }
        outdated.clear();
        return Objects.requireNonNullElse(segments.ceilingKey(endOffset), logEndOffset());
    }

    /// @param endOffset the end of the previous segment, or -1 before the first
    private void checkGap(long endOffset, long baseOffset) {
        if (baseOffset <= Math.max(endOffset, recorded.startOffset())) {
            return;
        }
        Long lost = traces.ceiling(endOffset);
        if (lost != null
                && lost < baseOffset
                && (endOffset >= 0 || hasIndex(lost) || window.inventory().expects(lost))) {
            var index =
                    new SegmentFiles.Name(
                            lost, SegmentFiles.Kind.TIME_INDEX, SegmentFiles.Suffix.NONE);
            boolean isDamage =
                    window.isLost(
                            lost,
                            baseOffset,
                            endOffset < 0,
                            hasIndex(lost),
                            recorded.summary() == null
                                    && (hasSwap()
                                            || (!window.inventory().expects(lost)
                                                    && LeftoverFiles.isBeingDeleted(
                                                            index,
                                                            endOffset < 0,
                                                            window.trust(),
                                                            files))));
            reportMissing(
                    isDamage ? Kind.DAMAGE : Kind.NOTE, lost, baseOffset, "the file is missing");
        } else if (endOffset >= 0 && !recorded.isCompacted()) {
            reportMissing(
                    Kind.NOTE,
                    endOffset,
                    baseOffset,
                    "no segment has them, which is normal only if the topic has ever been compacted");
        }
    }

    /// Operators delete the oldest segments together with their indexes.
    private boolean hasIndex(long baseOffset) {
        return disk.exists(SegmentFiles.path(directory, baseOffset, SegmentFiles.Kind.TIME_INDEX));
    }

    private void checkEnd(long endOffset) {
        long expected =
                recorded.summary() instanceof LogSummary summary
                        ? summary.logEndOffset()
                        : recorded.flushedOffset();
        long listedEnd = window.inventory().endOffset();
        var last =
                new LastSegment(
                        window.trust(), listedEnd >= 0, segments.ceilingKey(listedEnd) != null);
        if (RecoveryRules.isLoss(new EndOffset(endOffset, expected))) {
            reportMissing(
                    Kind.DAMAGE, endOffset, expected, "the log ends before its flushed records do");
        } else if (RecoveryRules.isLoss(last)) {
            reportMissing(Kind.DAMAGE, endOffset, Long.MAX_VALUE, "the last segment is missing");
        }
    }

    private void reportMissing(Kind kind, long fromOffset, long untilOffset, String problem) {
        Path file = SegmentFiles.path(directory, fromOffset, SegmentFiles.Kind.LOG);
        findings.add(kind, file, new DamagedRange(fromOffset, untilOffset, 0, 0, problem), problem);
    }

    /// Whether startup will complete a swap, which explains missing segments.
    private boolean hasSwap() {
        return files.stream().anyMatch(name -> name.suffix() == SegmentFiles.Suffix.SWAP);
    }
}
