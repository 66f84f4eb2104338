package dev.odradek.broker.tier.restore;

import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.ProducerEntry;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The restorable content of a bucket for one partition.
///
/// @param lineage null if no segment is usable, or all records were deleted
/// @param segments the segments to record: the lineage and its head
/// @param superseded the copies that end with records of another history, most recent first
/// @param producers the producer state at the end of the lineage
/// @param incomplete the number of segments that lack one of their objects
/// @param unused the number of readable copies that are not in `segments`
/// @param unreadable one message for each segment that is damaged or cannot be decrypted
/// @param lastCopiedMs the time of the latest readable copy in epoch ms, or -1
/// @param deletedUntil the log start offset that a leader has stored with a segment, or 0
/// @param lastEpoch the leader epoch of the last record, even if that was deleted, or 0
public record PartitionPlan(
        RemotePartitionId partition,
        @Nullable Lineage lineage,
        List<RemoteSegment> segments,
        List<RemoteSegment> superseded,
        List<ProducerEntry> producers,
        int incomplete,
        int unused,
        List<String> unreadable,
        long lastCopiedMs,
        long deletedUntil,
        int lastEpoch) {
    /// Downloads the state at the end of a segment.
    @FunctionalInterface
    interface States {
        LogState atEnd(RemoteSegment segment) throws StoreException;
    }

    /// Chooses the most recent copy whose state can be read, and the copies that precede it.
    ///
    /// @param logStarts the log start offsets that are stored with some of the copies
    /// @param unreadable the messages about the copies whose manifest could not be read
    /// @throws StoreException if the store is unavailable
    static PartitionPlan of(
            RemotePartitionId partition,
            List<RemoteSegment> copies,
            Map<RemoteSegment, Long> logStarts,
            int incomplete,
            List<String> unreadable,
            States states)
            throws StoreException {
        long lastCopiedMs =
                copies.stream().mapToLong(RemoteSegment::eventTimestampMs).max().orElse(-1);
        var candidates = new ArrayList<>(copies);
        var problems = new ArrayList<>(unreadable);
        candidates.sort(Lineage.RECENCY);
        while (!candidates.isEmpty()) {
            RemoteSegment head = candidates.getLast();
            try {
                LogState state = states.atEnd(head);
                long deletedUntil = deletedUntil(logStarts, state);
                Lineage lineage = null;
                var chosen = new LinkedHashSet<RemoteSegment>();
                if (deletedUntil <= head.endOffset()) {
                    lineage =
                            Lineage.of(
                                    RemoteSegments.of(candidates),
                                    state.epochs().truncateFromStart(deletedUntil));
                    lineage.segments().forEach(counted -> chosen.add(counted.segment()));
                    chosen.add(head);
                }
                return new PartitionPlan(
                        partition,
                        lineage,
                        // The leader derives its log start offset from the recorded epochs.
                        chosen.stream().map(each -> each.withEpochsFrom(deletedUntil)).toList(),
                        candidates.reversed().stream()
                                .filter(copy -> diverges(copy, state.epochs()))
                                .toList(),
                        Objects.requireNonNull(ProducerSnapshot.decode(state.producerSnapshot())),
                        incomplete,
                        candidates.size() - chosen.size(),
                        problems,
                        lastCopiedMs,
                        deletedUntil,
                        Lineage.lastEpoch(head));
            } catch (StoreException e) {
                problems.add(describeUnreadable(e));
                candidates.removeLast();
            }
        }
        return new PartitionPlan(
                partition,
                null,
                List.of(),
                List.of(),
                List.of(),
                incomplete,
                0,
                problems,
                lastCopiedMs,
                0,
                0);
    }

    /// A stored log start offset applies only as far as its segment belongs to the restored log.
    private static long deletedUntil(Map<RemoteSegment, Long> logStarts, LogState state) {
        long offset = 0;
        for (var stored : logStarts.entrySet()) {
            if (CountedSegment.of(stored.getKey(), state.epochs())
                    instanceof CountedSegment counted) {
                offset = Math.max(offset, Math.min(stored.getValue(), counted.lastOffset() + 1));
            }
        }
        return Math.min(offset, state.nextOffset());
    }

    private static boolean diverges(RemoteSegment copy, LeaderEpochs epochs) {
        List<EpochEntry> untilEnd = epochs.truncateFromEnd(copy.endOffset() + 1).entries();
        return !untilEnd.isEmpty() && untilEnd.getLast().epoch() != Lineage.lastEpoch(copy);
    }

    /// Whether a superseded history was continued after a later leader had begun to copy. That
    /// indicates a second cluster, so the higher epoch need not be the history that counts.
    public boolean isForked() {
        return superseded.stream()
                .max(Comparator.comparingLong(RemoteSegment::eventTimestampMs))
                .filter(last ->
                        segments.stream()
                                .anyMatch(chosen ->
                                        Lineage.lastEpoch(chosen) > Lineage.lastEpoch(last)
                                                && chosen.eventTimestampMs()
                                                        < last.eventTimestampMs()))
                .isPresent();
    }

    /// Returns the message of a failure that concerns only one segment, and rethrows any other.
    static String describeUnreadable(StoreException failure) throws StoreException {
        if (failure.kind() == StoreException.Kind.UNAVAILABLE) {
            throw failure;
        }
        return String.valueOf(failure.getMessage());
    }

    /// Returns the log end offset after the restore.
    public long endOffset() {
        return lineage == null ? 0 : lineage.endOffset();
    }

    /// Returns the first offsets of the transactions whose markers were not in remote storage yet.
    public List<Long> openTransactions() {
        return producers.stream()
                .map(ProducerEntry::transactionFirstOffset)
                .filter(offset -> offset >= 0 && lineage != null)
                .sorted()
                .toList();
    }
}
