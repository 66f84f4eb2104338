package dev.odradek.broker.simulation.workload.mirror;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.fault.LogDamage;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Entry;
import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Kind;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Compares each batch that one partition of a mirror commits with the true history of the source.
public final class MirroredPartition {
    public static final NamedInvariant MATCHES_SOURCE = NamedInvariant.of("MirrorMatchesSource");
    public static final NamedInvariant NO_SILENT_GAP = NamedInvariant.of("NoSilentGap");
    public static final NamedInvariant ONE_WRITER = NamedInvariant.of("OneWriter");
    public static final NamedInvariant STOP_ENDS_TRANSACTIONS =
            NamedInvariant.of("StopEndsTransactions");
    public static final NamedInvariant BECOMES_STABLE = NamedInvariant.of("MirrorBecomesStable");

    /// The timestamp of the batches that clients write to the target. The source has only later
    /// ones.
    static final long CLIENT_TIMESTAMP_MS = SimClock.WALL_START_MS - 1;

    private static final int BATCH_BYTES_MAX = 1024;

    private final TopicPartition name;
    private final SimCluster cluster;
    private final SourceCluster source;
    private final RecordCursor cursor = new RecordCursor(BATCH_BYTES_MAX);

    /// The last batch of each transaction that needs a marker, by copied producer ID.
    private final Map<Long, SourceBatch> openTransactions = new TreeMap<>();

    /// The offset of each key's last value.
    private final Map<Long, Long> liveKeys = new HashMap<>();

    private @Nullable SourceBatch last;

    /// The highest leader epoch of the source topic when the mirror was created, or -1.
    private int createdEpoch = -1;

    /// The offset at which the copy last continued after it had deleted all its records.
    private long continuedAt;

    private long start;
    private long end;
    private long copiedEnd;
    private long lastStableOffset;
    private boolean hasClientWrite;
    private boolean hasOwnMarker;
    private long ownMarkerMs = Long.MIN_VALUE;

    MirroredPartition(TopicPartition name, SimCluster cluster, SourceCluster source) {
        this.name = name;
        this.cluster = cluster;
        this.source = source;
    }

    /// Returns the offset after the last batch that a copier wrote.
    long copiedEnd() {
        return copiedEnd;
    }

    /// Whether a stop has aborted a transaction.
    boolean hasOwnMarker() {
        return hasOwnMarker;
    }

    boolean hasLost() {
        return Exemption.MIRROR_LOST_RECORDS.appliesIf(cluster.durability.hasLost(name));
    }

    void inspect(ClusterNode node, PartitionLog log) {
        if (log.logStartOffset() > source.highestStart(name)) {
            ViolationException.check(
                    log.logStartOffset() <= cluster.durability.retainedFrom(name) || hasLost(),
                    NO_SILENT_GAP,
                    "%s on %s starts after the source's offset %d",
                    log,
                    node,
                    source.highestStart(name));
        }
        if (createdEpoch < 0
                && TopicMirror.of(cluster.durability.image(), name.topic())
                        instanceof TopicMirror mirror) {
            createdEpoch = mirror.firstEpoch() - TopicMirror.EPOCH_DISTANCE;
        }
        if (log.logStartOffset() > start) {
            checkKeepsDeletedTopic(log.logStartOffset());
            start = log.logStartOffset();
        }
        if (log.highWatermark() > end) {
            ReplicaFiles.scan(
                    node.machine.disk(),
                    log,
                    end,
                    log.highWatermark(),
                    batch -> onCommitted(batch, log.logStartOffset()));
        }
        if (start == end) {
            continuedAt = end;
        }
        inspectTransactions(node, log);
    }

    /// A leader may forget a transaction whose records are all deleted, and then writes no marker
    /// for it. So such a transaction must not hold the last stable offset of any leader.
    private void inspectTransactions(ClusterNode node, PartitionLog log) {
        Predicate<SourceBatch> isDeleted = batch -> batch.nextOffset() <= log.logStartOffset();
        openTransactions
                .entrySet()
                .removeIf(open ->
                        isDeleted.test(open.getValue())
                                && log.activeProducer(open.getKey()) == null);
        lastStableOffset = log.lastStableOffset();
        boolean isCurrent =
                log.logStartOffset() == start
                        && log.highWatermark() == end
                        && log.logEndOffset() == end;
        ViolationException.check(
                lastStableOffset >= copiedEnd
                        || !isCurrent
                        || !openTransactions.values().stream().allMatch(isDeleted)
                        || hasLost()
                        || Exemption.MIRRORED_MARKER_DAMAGED.appliesIf(hasDamagedMarker(node)),
                BECOMES_STABLE,
                "%s on %s is stable only up to offset %d, although no later record is undecided",
                log,
                node,
                lastStableOffset);
    }

    private boolean hasDamagedMarker(ClusterNode node) {
        return LogDamage.of(cluster).segments().stream()
                .filter(each -> each.node.equals(node) && each.partition.equals(name))
                .anyMatch(each -> each.isInMarkerAfter(lastStableOffset));
    }

    /// Checks that a recreated topic deletes no records that were copied from its predecessor.
    private void checkKeepsDeletedTopic(long newStart) {
        if (last == null
                || last.nextOffset() <= start
                || newStart <= last.log.start
                || last.log.equals(source.log(name.topic(), name.partition()))) {
            return;
        }
        ViolationException.check(
                hasLost()
                        || cluster.durability.retainedFrom(name) > source.highestStart(name)
                        || Exemption.COMPARED_BATCH_GONE.appliesIf(
                                source.isOld && source.hasHadStart(name, newStart)),
                NO_SILENT_GAP,
                "%s has deleted the only copy of the records before offset %d of %s",
                name,
                newStart,
                last.log);
    }

    private void onCommitted(RecordBatchView batch, long logStart) {
        if (batch.baseOffset() < end) {
            return;
        }
        boolean isFiller = batch.maxTimestamp() == BatchLayout.NO_TIMESTAMP;
        if (start >= end) {
            continuedAt = isFiller ? batch.nextOffset() : batch.baseOffset();
        }
        end = batch.nextOffset();
        SourceBatch original = source.batchesByTimestamp.get(batch.maxTimestamp());
        if (batch.maxTimestamp() == CLIENT_TIMESTAMP_MS) {
            hasClientWrite = true;
        } else if (batch.recordCount() > 0
                && !isFiller
                && kindOf(batch) == Kind.ABORT
                && (original == null
                        || batch.maxTimestamp() == ownMarkerMs
                        || original.kind != Kind.ABORT
                        || original.baseOffset() != batch.baseOffset())) {
            // A marker of the stop, whose offset and time may equal those of an uncopied batch.
            hasOwnMarker = true;
            ownMarkerMs = batch.maxTimestamp();
            cluster.events.count(MirrorEvent.COPIED_TRANSACTION_ABORTED);
            ViolationException.check(
                    openTransactions.remove(batch.producerId()) == null
                            || !hasClientWrite
                            || hasLost(),
                    STOP_ENDS_TRANSACTIONS,
                    "%s was writable before the abort at offset %d",
                    name,
                    batch.baseOffset());
        } else {
            ViolationException.check(
                    !(hasClientWrite || hasOwnMarker) || hasLost(),
                    ONE_WRITER,
                    "%s has the copied %s after a write of its own",
                    name,
                    batch);
            copiedEnd = end;
            if (batch.recordCount() > 0 && isFiller) {
                onSkipMarker(batch);
            } else if (batch.recordCount() > 0) {
                ViolationException.check(
                        original != null
                                && original.kind == kindOf(batch)
                                && (original.baseOffset() == batch.baseOffset()
                                        || batch.baseOffset() <= source.highestStart(name))
                                && original.nextOffset() == end,
                        MATCHES_SOURCE,
                        "%s has %s for %s",
                        name,
                        batch,
                        original);
                onCopied(batch, requireNonNull(original), logStart);
            }
        }
    }

    /// Handles a marker that a copier has written in place of records that the source has deleted.
    private void onSkipMarker(RecordBatchView batch) {
        cluster.events.count(MirrorEvent.SKIPPED_TRANSACTION_ABORTED);
        openTransactions.remove(batch.producerId());
        ViolationException.check(
                kindOf(batch) == Kind.ABORT && end <= source.highestStart(name),
                MATCHES_SOURCE,
                "%s has the marker %s, which the source never had",
                name,
                batch);
    }

    private Kind kindOf(RecordBatchView batch) {
        if (!batch.isControl()) {
            return batch.isTransactional() ? Kind.TRANSACTIONAL : Kind.PLAIN;
        }
        cursor.open(batch).next();
        EndTxnMarker marker = ControlRecords.endTxnMarker(cursor);
        ViolationException.check(
                marker != null, MATCHES_SOURCE, "%s has the foreign control batch %s", name, batch);
        return requireNonNull(marker).committed() ? Kind.COMMIT : Kind.ABORT;
    }

    private void onCopied(RecordBatchView batch, SourceBatch original, long logStart) {
        cluster.events.count(MirrorEvent.BATCH_COPIED);
        checkContinues(original.previous, logStart);
        last = original;
        if (original.isMarker()) {
            openTransactions.remove(batch.producerId());
            return;
        }
        if (batch.isTransactional()) {
            openTransactions.put(batch.producerId(), original);
        }
        List<Entry> needed = original.expiredTombstones.stream().filter(this::isLive).toList();
        List<Entry> entries = new ArrayList<>();
        cursor.open(batch);
        while (cursor.next()) {
            var entry =
                    new Entry(
                            cursor.offset(),
                            cursor.buffer().getLong(cursor.keyAt()),
                            cursor.value() == null
                                    ? Entry.TOMBSTONE
                                    : cursor.buffer().getLong(cursor.valueAt()));
            entries.add(entry);
            if (entry.value() == Entry.TOMBSTONE) {
                liveKeys.remove(entry.key());
            } else if (!batch.isTransactional()) {
                // The source never compacts the others, so they outlive a tombstone there too.
                liveKeys.put(entry.key(), entry.offset());
            }
        }
        ViolationException.check(
                entries.containsAll(needed) || hasLost(),
                NO_SILENT_GAP,
                "%s has %s without the tombstones %s",
                name,
                entries,
                needed);
        ViolationException.check(
                original.entries.containsAll(entries)
                        && (original.retained.stream()
                                        .filter(entry -> entry.offset() >= batch.baseOffset())
                                        .allMatch(entries::contains)
                                || hasLost()),
                MATCHES_SOURCE,
                "%s has %s instead of %s",
                name,
                entries,
                original.entries);
    }

    /// Checks a mirror that has not halted against the source's history, which ends with `newest`.
    void checkLeadsTo(@Nullable SourceBatch newest, long logStart) {
        ViolationException.check(
                requireNonNull(source.topics.get(name.topic())).logs().stream()
                        .anyMatch(log -> log.epoch() >= createdEpoch),
                NO_SILENT_GAP,
                "%s continues although its source was recreated, and no longer has epoch %d",
                name,
                createdEpoch);
        checkContinues(newest, logStart);
    }

    /// Checks that the history that ends with `newest` includes the last copied batch, and that the
    /// copy needs none of the batches between the two.
    private void checkContinues(@Nullable SourceBatch newest, long logStart) {
        if (hasLost()) {
            return;
        }
        SourceBatch copied = last != null && last.nextOffset() > logStart ? last : null;
        long from = last == null ? 0 : last.nextOffset();
        SourceBatch each = newest;
        for (; each != null && each.baseOffset() >= from; each = each.previous) {
            if (last != null && each.isBeforeLogStart && each.nextOffset() <= continuedAt) {
                onSkipped(each);
                continue;
            }
            // The log start may be inside a batch, of which only deleted records are left.
            long deletedBefore = Math.min(continuedAt, each.log.start);
            boolean isNeeded =
                    each.kind != Kind.FOREIGN_CONTROL
                            && (each.retained.stream()
                                            .anyMatch(entry -> entry.offset() >= deletedBefore)
                                    || each.expiredTombstones.stream().anyMatch(this::isLive));
            ViolationException.check(
                    !isNeeded || (last == null && isBeforeCopy(each, logStart)),
                    NO_SILENT_GAP,
                    "%s lacks %s with %s, after %s",
                    name,
                    each,
                    each.retained,
                    last);
        }
        if (copied != null && !copied.equals(each)) {
            ViolationException.check(
                    Exemption.COMPARED_BATCH_GONE.appliesIf(
                            (source.isOld || newest == null || newest.log.equals(copied.log))
                                    && (each == null
                                            || !each.isServed()
                                            || each.nextOffset() <= copied.baseOffset())),
                    NO_SILENT_GAP,
                    "%s has %s, which the source has replaced with %s",
                    name,
                    copied,
                    each);
        }
    }

    /// Whether the copy keeps a value for the key of a tombstone.
    private boolean isLive(Entry tombstone) {
        return liveKeys.getOrDefault(tombstone.key(), -1L) >= source.highestStart(name);
    }

    /// Handles a batch that the source deleted before it was copied. A transaction that it ends
    /// must not stay open in the copy, unless a later marker of the producer will end it.
    private void onSkipped(SourceBatch batch) {
        cluster.events.count(MirrorEvent.DELETED_RECORDS_SKIPPED);
        long producerId = batch.writer.id();
        ViolationException.check(
                !batch.isMarker()
                        || openTransactions.values().stream()
                                .noneMatch(open -> open.writer.id() == producerId)
                        || source.batchesByTimestamp.values().stream()
                                .anyMatch(later ->
                                        later.log.equals(batch.log)
                                                && later.writer.id() == producerId
                                                && later.nextOffset() > continuedAt),
                NO_SILENT_GAP,
                "%s has skipped %s, and left its transaction open",
                name,
                batch);
    }

    /// Whether a copy that has no batch yet may begin after this one.
    private boolean isBeforeCopy(SourceBatch batch, long logStart) {
        return batch.isBeforeLogStart
                || Exemption.COMPARED_BATCH_GONE.appliesIf(
                        source.isOld
                                && source.mayHalt(name.topic())
                                && batch.baseOffset() < logStart);
    }

    void checkNoOpenTransaction() {
        ViolationException.check(
                (openTransactions.isEmpty() && lastStableOffset >= copiedEnd) || hasLost(),
                STOP_ENDS_TRANSACTIONS,
                "%s is writable and stable up to offset %d, with open transactions of %s",
                name,
                lastStableOffset,
                openTransactions);
    }
}
