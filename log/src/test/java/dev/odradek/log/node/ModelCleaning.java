package dev.odradek.log.node;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A model of what a cleaning may remove from a log, including a cleaning that a crash interrupted.
final class ModelCleaning {
    private final long deleteRetentionMs;
    // The time of the first cleaning that retained each tombstone. It outlasts a truncation, which
    // a crash may undo.
    private final Map<ModelBatch.Entry, Long> tombstones = new HashMap<>();
    // Nothing at or after this offset may be removed. 0 if no cleaning is in progress.
    private long bound;
    private long nowMs;

    ModelCleaning(long deleteRetentionMs) {
        this.deleteRetentionMs = deleteRetentionMs;
    }

    /// Records the start of a cleaning.
    ///
    /// @param firstUncleanable the offset from which all batches must be retained
    void begins(long firstUncleanable, long wallMs) {
        bound = firstUncleanable;
        nowMs = wallMs;
    }

    boolean isInProgress() {
        return bound > 0;
    }

    long bound() {
        return bound;
    }

    /// Records that the cleaning completed or crashed, leaving `found`.
    void ended(List<ModelBatch> found) {
        for (ModelBatch batch : found) {
            for (ModelBatch.Entry entry : batch.records()) {
                if (batch.nextOffset() <= bound && isTombstone(entry)) {
                    tombstones.putIfAbsent(entry, nowMs);
                }
            }
        }
        bound = 0;
    }

    private static boolean isTombstone(ModelBatch.Entry entry) {
        return entry.key() != null && entry.value() == null;
    }

    /// Returns why `found` is not a valid result of cleaning `before`, or null if it is valid.
    ///
    /// @param before the batches before the cleaning, limited to the offset range of the log that
    ///   was found
    @Nullable String findProblem(List<ModelBatch> before, List<ModelBatch> found) {
        Map<Long, ModelBatch> left = new HashMap<>();
        found.forEach(batch -> left.put(batch.baseOffset(), batch));
        if (left.size() != found.size()) {
            return "contains duplicate batches: " + found;
        }
        Map<String, Long> newest = new HashMap<>();
        for (ModelBatch batch : before) {
            if (batch.nextOffset() <= bound && !isAborted(batch, before)) {
                batch.records().forEach(entry -> newest.put(entry.key(), entry.offset()));
            }
        }
        for (ModelBatch batch : before) {
            ModelBatch remainder = left.remove(batch.baseOffset());
            String problem = findProblem(batch, remainder, before, newest);
            if (problem != null) {
                return problem;
            }
            if (remainder != null && remainder.transactional() && !remainder.control()) {
                ModelBatch marker = markerOf(batch, before);
                if (marker != null && !found.contains(marker)) {
                    return "contains " + remainder + " without its marker " + marker;
                }
            }
        }
        return left.isEmpty() ? null : "contains unexpected batches: " + left.values();
    }

    private @Nullable String findProblem(
            ModelBatch batch,
            @Nullable ModelBatch remainder,
            List<ModelBatch> before,
            Map<String, Long> newest) {
        if (batch.equals(remainder)) {
            return null;
        }
        if (batch.nextOffset() > bound) {
            return "has " + remainder + " instead of " + batch + ", which was not cleanable";
        }
        if (remainder != null && !remainder.isRemainderOf(batch)) {
            return "has " + remainder + " instead of " + batch;
        }
        if (batch.control() || isAborted(batch, before)) {
            return null;
        }
        Set<ModelBatch.Entry> removed = new HashSet<>(batch.records());
        if (remainder != null) {
            remainder.records().forEach(removed::remove);
        }
        for (ModelBatch.Entry entry : removed) {
            Long newer = newest.get(entry.key());
            boolean superseded = newer != null && newer > entry.offset();
            boolean expired =
                    isTombstone(entry)
                            && nowMs >= tombstones.getOrDefault(entry, nowMs) + deleteRetentionMs;
            if (!superseded && !expired) {
                return "is missing " + entry + " of " + batch + ", the latest record of its key";
            }
        }
        return null;
    }

    private static boolean isAborted(ModelBatch batch, List<ModelBatch> all) {
        ModelBatch marker = batch.transactional() ? markerOf(batch, all) : null;
        return marker != null && marker.marker() != null && !marker.marker().committed();
    }

    /// Returns the control batch that ended the transaction of `batch`, or null if it is still
    /// open.
    private static @Nullable ModelBatch markerOf(ModelBatch batch, List<ModelBatch> all) {
        for (ModelBatch each : all) {
            if (each.control()
                    && each.producerId() == batch.producerId()
                    && each.baseOffset() > batch.baseOffset()) {
                return each;
            }
        }
        return null;
    }

    /// Describes a key that occurs twice in `[from, until)`, or returns null if the range is clean.
    static @Nullable String findDuplicateKey(long from, long until, List<ModelBatch> found) {
        Map<String, ModelBatch.Entry> seen = new HashMap<>();
        for (ModelBatch batch : found) {
            if (batch.control() || isAborted(batch, found)) {
                continue;
            }
            for (ModelBatch.Entry entry : batch.records()) {
                if (entry.offset() >= from && entry.offset() < until) {
                    ModelBatch.Entry older = seen.put(String.valueOf(entry.key()), entry);
                    if (older != null) {
                        return "checkpointed as clean up to "
                                + until
                                + ", but contains both "
                                + older
                                + " and "
                                + entry;
                    }
                }
            }
        }
        return null;
    }
}
