package dev.odradek.log.node;

import dev.odradek.log.LogOffsets;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A model of what a log must contain, and what it may contain after a crash: the appended batches,
/// the offset up to which they must survive, and the earlier versions that a lost truncation may
/// bring back.
///
/// Each operation is announced to the model before it runs, because a crash during the operation
/// may keep all, some or none of its effects. [#done] confirms that it has returned.
final class LogModel {
    /// One possible content of the log on disk.
    private static final class Version {
        // The current batches, and the same batches as they were written, before any cleaning.
        final List<ModelBatch> batches;
        final List<ModelBatch> history;
        // Records below the first offset survive a power loss; those below the second, a process
        // crash.
        long durableOffset;
        long writtenOffset;
        // The upper bound of the log start offset.
        long startAtMost;
        // The first offset at which this version differs from the later ones.
        long divergesAt = Long.MAX_VALUE;
        // Whether the truncation that superseded this version is still in progress.
        boolean duringCall;
        // The log end offset before that truncation. A compacted log may end after its last batch.
        long endBeforeTruncation;
        // What was known about cleaning then, which a full truncation resets.
        long cleanedTo;
        boolean producersForgotten;

        Version(
                List<ModelBatch> batches,
                List<ModelBatch> history,
                long durableOffset,
                long writtenOffset,
                long startAtMost) {
            this.batches = new ArrayList<>(batches);
            this.history = new ArrayList<>(history);
            this.durableOffset = durableOffset;
            this.writtenOffset = writtenOffset;
            this.startAtMost = startAtMost;
        }

        long end() {
            long last = batches.isEmpty() ? 0 : batches.getLast().nextOffset();
            return Math.max(Math.max(last, writtenOffset), endBeforeTruncation);
        }
    }

    private final boolean compacts;
    private final ModelCleaning cleaning;
    private Version current = new Version(List.of(), List.of(), 0, 0, 0);
    private final List<Version> earlier = new ArrayList<>();
    private long end;
    private long start;
    private long startAtLeast;
    private long highWatermark;
    private long highWatermarkAtLeast;
    private long highWatermarkAtMost;
    private int leaderEpoch;
    // The highest log start offset so far. Leader epochs before it are discarded, and may stay
    // discarded when a crash brings the records back.
    private long startReached;
    // Records below this offset may have been cleaned.
    private long cleanedTo;
    private boolean producersForgotten;
    private final Set<ModelBatch> cleanedBeforeTruncation = new HashSet<>();

    /// @param compacts whether cleaning leaves offset gaps. As in Kafka, these are
    ///   indistinguishable from the gaps that a power loss leaves in unflushed data.
    /// @param deleteRetentionMs how long a tombstone is retained after it is first cleaned
    LogModel(boolean compacts, long deleteRetentionMs) {
        this.compacts = compacts;
        cleaning = new ModelCleaning(deleteRetentionMs);
    }

    /// Whether a truncation may have removed the last batches of producers whose earlier batches
    /// the cleaner had already removed.
    boolean areProducersForgotten() {
        return producersForgotten;
    }

    /// Returns the offset below which keys may be missing.
    long cleanedTo() {
        return cleanedTo;
    }

    /// The model learns the result of a cleaning by reading the log, so not below its start offset.
    private boolean mayBeCleanedUnseen(long offset) {
        return offset < Math.min(startReached(), cleanedTo);
    }

    /// Whether the cleaner has removed the batch that ends at this offset.
    boolean isCleanedAway(long lastOffset) {
        return current.batches.stream().noneMatch(batch -> batch.lastOffset() == lastOffset)
                || current.history.stream()
                        .filter(batch -> batch.lastOffset() == lastOffset)
                        .anyMatch(cleanedBeforeTruncation::contains);
    }

    List<ModelBatch> history() {
        return current.history;
    }

    List<ModelBatch> batches() {
        return current.batches;
    }

    long end() {
        return end;
    }

    long start() {
        return start;
    }

    /// Returns the highest log start offset so far. State about the records before it may be lost,
    /// even if a crash brings the records back.
    long startReached() {
        return Math.max(start, startReached);
    }

    long highWatermark() {
        return highWatermark;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    void leaderEpoch(int epoch) {
        leaderEpoch = epoch;
    }

    // --- Operations ------------------------------------------------------------------------------

    void appends(List<ModelBatch> appended) {
        current.batches.addAll(appended);
        current.history.addAll(appended);
        end = appended.getLast().nextOffset();
        leaderEpoch = Math.max(leaderEpoch, appended.getLast().leaderEpoch());
    }

    /// Learns before a truncation what the cleaner has removed below the log start offset.
    ///
    /// @param from the base offset of the first segment, below which retention has deleted batches
    /// @param stored the last offsets of the batches in the segment files
    void observeSegments(long from, Set<Long> stored) {
        for (ModelBatch batch : within(current.history, from, end)) {
            if (mayBeCleanedUnseen(batch.lastOffset()) && !stored.contains(batch.lastOffset())) {
                cleanedBeforeTruncation.add(batch);
            }
        }
    }

    void truncatesTo(long offset) {
        supersede(
                offset,
                Math.min(current.durableOffset, offset),
                Math.min(current.writtenOffset, offset),
                current.startAtMost);
        current.batches.removeIf(batch -> batch.nextOffset() > offset);
        current.history.removeIf(batch -> batch.nextOffset() > offset);
        producersForgotten |= cleanedTo > 0;
        end = offset;
        start = Math.min(start, offset);
        highWatermark = Math.min(highWatermark, offset);
        highWatermarkAtLeast = Math.min(highWatermarkAtLeast, offset);
        current.startAtMost = Math.min(current.startAtMost, offset);
        startAtLeast = Math.min(startAtLeast, offset);
        leaderEpoch++;
    }

    void restartsAt(long offset) {
        for (Version version : earlier) {
            version.durableOffset = 0;
            version.startAtMost = Long.MAX_VALUE;
        }
        supersede(offset, 0, 0, Long.MAX_VALUE);
        current.batches.clear();
        current.history.clear();
        cleanedTo = 0;
        producersForgotten = false;
        current.durableOffset = offset;
        current.startAtMost = offset;
        end = offset;
        start = offset;
        highWatermark = offset;
        highWatermarkAtMost = Math.max(highWatermarkAtMost, offset);
        highWatermarkAtLeast = 0;
        startAtLeast = 0;
        leaderEpoch++;
    }

    private void supersede(
            long divergesAt, long durableOffset, long writtenOffset, long startAtMost) {
        for (Version version : earlier) {
            version.divergesAt = Math.min(version.divergesAt, divergesAt);
            version.durableOffset = Math.min(version.durableOffset, divergesAt);
        }
        var left =
                new Version(
                        current.batches,
                        current.history,
                        durableOffset,
                        writtenOffset,
                        startAtMost);
        left.divergesAt = divergesAt;
        left.duringCall = true;
        left.endBeforeTruncation = end;
        left.cleanedTo = cleanedTo;
        left.producersForgotten = producersForgotten;
        earlier.add(left);
        current.durableOffset = Math.min(current.durableOffset, divergesAt);
        current.writtenOffset = Math.min(current.writtenOffset, divergesAt);
    }

    /// Announces a cleaning. Batches that start at or after `firstUncleanable` must be retained.
    void cleans(long firstUncleanable, long wallMs) {
        cleaning.begins(firstUncleanable, wallMs);
    }

    /// Checks the result of a completed cleaning.
    ///
    /// @return a description of the problem, or null if the result is valid
    @Nullable String cleaned(List<ModelBatch> found) {
        String problem = cleaning.findProblem(within(current.batches, start, end), found);
        if (problem == null) {
            adopt(found);
        }
        return problem;
    }

    /// Adopts the result of a cleaning as the model's state.
    private void adopt(List<ModelBatch> found) {
        long bound = cleaning.bound();
        cleaning.ended(found);
        cleanedTo = Math.max(cleanedTo, bound);
        List<ModelBatch> clean =
                found.stream().filter(batch -> batch.nextOffset() <= bound).toList();
        adopt(current, clean, bound);
        earlier.forEach(version -> adopt(version, clean, bound));
    }

    private void adopt(Version version, List<ModelBatch> clean, long bound) {
        if (version.divergesAt >= bound) {
            version.batches.removeIf(
                    batch -> batch.nextOffset() > start && batch.nextOffset() <= bound);
            version.batches.addAll(clean);
            version.batches.sort(Comparator.comparingLong(ModelBatch::baseOffset));
        }
    }

    private static List<ModelBatch> within(List<ModelBatch> batches, long from, long until) {
        return batches.stream()
                .filter(batch -> batch.nextOffset() > from && batch.baseOffset() < until)
                .toList();
    }

    void raisesHighWatermark(long offset) {
        highWatermark = Math.max(highWatermark, Math.min(offset, end));
        highWatermarkAtMost = Math.max(highWatermarkAtMost, highWatermark);
    }

    /// Announces that the records before `offset` may be deleted.
    void deletesBefore(long offset) {
        startReached = Math.max(startReached, offset);
        current.startAtMost = Math.max(current.startAtMost, offset);
    }

    void startsAt(long offset) {
        start = Math.max(start, offset);
        highWatermark = Math.max(highWatermark, start);
        highWatermarkAtMost = Math.max(highWatermarkAtMost, start);
        current.startAtMost = start;
        startReached = Math.max(startReached, start);
    }

    void checkpointedStart() {
        startAtLeast = start;
    }

    void checkpointsHighWatermark() {
        highWatermarkAtLeast = Math.min(highWatermarkAtLeast, highWatermark);
    }

    void checkpointedHighWatermark() {
        highWatermarkAtLeast = highWatermark;
    }

    /// Confirms that the announced operation has returned.
    void done() {
        current.writtenOffset = end;
        current.startAtMost = start;
        // A truncation that has returned is durable.
        earlier.clear();
        startReached = Math.max(start, Math.min(startReached, end));
    }

    /// Records that everything below `offset` is durable.
    void markDurable(long offset) {
        current.durableOffset = Math.max(current.durableOffset, Math.min(offset, end));
        earlier.removeIf(version -> version.divergesAt < current.durableOffset);
    }

    /// Records that the log was deleted and a new one with the same name begins.
    void dropped() {
        earlier.clear();
        current = new Version(List.of(), List.of(), 0, 0, 0);
        cleanedTo = 0;
        producersForgotten = false;
        startReached = 0;
        end = 0;
        start = 0;
        startAtLeast = 0;
        highWatermark = 0;
        highWatermarkAtLeast = 0;
        highWatermarkAtMost = 0;
        leaderEpoch++;
    }

    // --- Expectations ----------------------------------------------------------------------------

    /// Checks the state recovered after a crash and, if the model allows it, adopts it.
    ///
    /// @param powerCut false if only the process crashed
    /// @param durableBelow the offset below which the log reports its data as durable
    /// @throws ViolationException if the model does not allow the recovered state
    void recovered(
            List<ModelBatch> found, LogOffsets offsets, boolean powerCut, long durableBelow) {

        String problem = mismatch(current, found, offsets, powerCut);
        Version matched = problem == null ? current : null;
        if (cleaning.isInProgress() && matched == null) {
            problem = mismatchAfterCleaning(found, offsets, powerCut);
            matched = problem == null ? current : null;
        }
        for (Version version : earlier) {
            // An empty log may match any version. Only the producer state distinguishes it from a
            // fully truncated log.
            if ((matched == null || (found.isEmpty() && matched.batches.isEmpty()))
                    && (powerCut || version.duringCall)
                    && mismatch(version, found, offsets, powerCut) == null) {
                matched = version;
            }
        }
        if (matched == null) {
            LogInvariant broken =
                    offsets.logEndOffset() < endAtLeast(current, powerCut)
                            ? LogInvariant.FLUSHED_RECORDS_KEPT
                            : LogInvariant.RECOVERED_RECORDS_MATCH;
            throw new ViolationException(broken, "the recovered log %s", problem);
        }
        checkRecoveredOffsets(offsets);
        cleanedTo = Math.max(cleanedTo, matched.cleanedTo);
        long foundEnd = offsets.logEndOffset();
        boolean isPartlyTruncated = foundEnd < matched.endBeforeTruncation;
        producersForgotten |= matched.producersForgotten || (isPartlyTruncated && cleanedTo > 0);
        long foundStart = offsets.logStartOffset();
        long high = offsets.highWatermark();
        if (powerCut) {
            earlier.clear();
        } else if (!matched.equals(current)) {
            // The process crash interrupted an operation, whose outcome therefore remains possible.
            earlier.remove(matched);
            current.divergesAt = foundEnd;
            earlier.add(current);
        }
        matched.batches.removeIf(batch -> batch.nextOffset() > foundEnd);
        matched.history.removeIf(batch -> batch.nextOffset() > foundEnd);
        List<ModelBatch> left = expected(matched, found, offsets);

        matched.batches.removeIf(batch -> batch.nextOffset() > foundStart);
        matched.batches.addAll(left);
        current = new Version(matched.batches, matched.history, durableBelow, foundEnd, foundStart);
        startReached = Math.max(startReached, foundStart);
        for (Version version : earlier) {
            version.durableOffset = Math.min(version.durableOffset, foundEnd);
            version.duringCall = false;
        }
        earlier.removeIf(version -> version.divergesAt < foundEnd);
        end = foundEnd;
        start = foundStart;
        highWatermark = high;
        if (cleaning.isInProgress()) {
            adopt(found);
        }
        // Checkpoints written after a lost truncation may be lost with it.
        startAtLeast = Math.min(startAtLeast, foundStart);
        highWatermarkAtLeast = Math.min(highWatermarkAtLeast, high);
    }

    private void checkRecoveredOffsets(LogOffsets offsets) {
        long foundEnd = offsets.logEndOffset();
        long foundStart = offsets.logStartOffset();
        LogInvariant.LOG_START_KEPT.check(
                foundStart >= Math.min(startAtLeast, foundEnd),
                "recovered %s, but the start offset %d was checkpointed",
                offsets,
                startAtLeast);
        long lowest = Math.max(foundStart, Math.min(highWatermarkAtLeast, foundEnd));
        long highest = Math.min(foundEnd, Math.max(highWatermarkAtMost, foundStart));
        LogInvariant.HIGH_WATERMARK_KEPT.check(
                lowest <= offsets.highWatermark() && offsets.highWatermark() <= highest,
                "recovered %s, but the high watermark must be between %d and %d",
                offsets,
                lowest,
                highest);
    }

    private @Nullable String mismatchAfterCleaning(
            List<ModelBatch> found, LogOffsets offsets, boolean powerCut) {
        String problem = checkOffsets(offsets, current, powerCut);
        return problem != null
                ? problem
                : cleaning.findProblem(expected(current, found, offsets), found);
    }

    /// Returns the batches of a version that must be present. Excludes those that a power loss may
    /// have destroyed, and those that were below the log start offset when the log was cleaned.
    private List<ModelBatch> expected(Version version, List<ModelBatch> found, LogOffsets offsets) {
        List<ModelBatch> batches =
                within(version.batches, offsets.logStartOffset(), offsets.logEndOffset());
        if (!compacts) {
            return batches;
        }
        Map<Long, ModelBatch> byOffset = new HashMap<>();
        found.forEach(batch -> byOffset.put(batch.baseOffset(), batch));
        var expected = new ArrayList<ModelBatch>();
        for (ModelBatch batch : batches) {
            ModelBatch left = byOffset.get(batch.baseOffset());
            boolean wasDeleted = batch.nextOffset() <= startReached();

            if (wasDeleted && left != null && left.isRemainderOf(batch)) {
                expected.add(left);
            } else if (left != null || !wasDeleted) {
                expected.add(batch);
            }
        }
        return expected;
    }

    /// The offset below which no record of this version may be lost.
    private long endAtLeast(Version version, boolean powerCut) {
        long safe = powerCut ? version.durableOffset : version.writtenOffset;
        if (!compacts) {
            return safe;
        }
        // A truncation into an offset gap leaves a log end offset that no batch reflects.
        long last = 0;
        for (ModelBatch batch : version.batches) {
            boolean mayBeCleaned = mayBeCleanedUnseen(batch.lastOffset());
            last = batch.baseOffset() < safe && !mayBeCleaned ? batch.nextOffset() : last;
        }
        return Math.min(safe, last);
    }

    private @Nullable String checkOffsets(LogOffsets offsets, Version version, boolean powerCut) {
        long foundStart = offsets.logStartOffset();
        long foundEnd = offsets.logEndOffset();
        long endAtLeast = endAtLeast(version, powerCut);
        if (foundEnd < endAtLeast) {
            return "ends at "
                    + foundEnd
                    + ", but all records below "
                    + endAtLeast
                    + " must survive";
        }
        return foundStart > version.startAtMost
                ? "starts at " + foundStart + ", expected at most " + version.startAtMost
                : null;
    }

    private @Nullable String mismatch(
            Version version, List<ModelBatch> found, LogOffsets offsets, boolean powerCut) {
        String problem = checkOffsets(offsets, version, powerCut);
        if (problem != null) {
            return problem;
        }
        long foundStart = offsets.logStartOffset();
        long foundEnd = offsets.logEndOffset();
        if (found.isEmpty() && foundStart == foundEnd) {
            // Every missing record was either deleted or not durable.
            return null;
        }
        if (foundEnd > version.end()) {
            return "ends at " + foundEnd + ", expected at most " + version.end();
        }
        List<ModelBatch> expected = expected(version, found, offsets);
        if (!found.equals(expected)) {
            return "contains " + found + ", expected " + expected;
        }
        return compacts || (!found.isEmpty() && found.getLast().nextOffset() == foundEnd)
                ? null
                : "contains " + found + " between " + foundStart + " and " + foundEnd;
    }

    /// Returns the producer state derived from every batch that was written.
    ModelProducers producers() {
        return new ModelProducers(current.history);
    }

    /// Returns the producer state derived from the batches that remain after cleaning.
    ModelProducers producersOfRemainingBatches() {
        return new ModelProducers(current.batches);
    }

    /// Whether no earlier version can reappear and no record can be lost.
    boolean isSettled() {
        return earlier.isEmpty() && current.durableOffset >= end;
    }

    /// Whether `found` matches the leader epochs of the records in the log. With offset gaps, an
    /// epoch may have no records, or may start at a later record.
    boolean matchesEpochs(List<EpochEntry> found) {
        for (long from = start; from <= Math.max(start, startReached); from++) {
            if (epochs(from).equals(found)
                    || (compacts && matchesEpochsOfRemainingBatches(found))) {
                return true;
            }
        }
        return false;
    }

    private boolean matchesEpochsOfRemainingBatches(List<EpochEntry> found) {
        for (ModelBatch batch : within(current.batches, startReached(), end)) {
            int epoch = -1;
            for (EpochEntry entry : found) {
                epoch = entry.startOffset() <= batch.lastOffset() ? entry.epoch() : epoch;
            }
            if (epoch != batch.leaderEpoch()) {
                return false;
            }
        }
        return true;
    }

    List<EpochEntry> epochs(long from) {
        var entries = new ArrayList<EpochEntry>();
        for (ModelBatch batch : current.history) {
            boolean begins = entries.isEmpty() || entries.getLast().epoch() != batch.leaderEpoch();
            if (batch.nextOffset() > from && begins) {
                entries.add(
                        new EpochEntry(batch.leaderEpoch(), Math.max(from, batch.baseOffset())));
            }
        }
        return entries;
    }

    /// Whether no batch reflects the log end offset, after a truncation into a cleaned range.
    boolean endsInGap() {
        return producersForgotten
                && current.batches.stream().noneMatch(batch -> batch.nextOffset() == end);
    }
}
