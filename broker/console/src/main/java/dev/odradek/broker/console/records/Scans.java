package dev.odradek.broker.console.records;

import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;

/// Operations on the scans of several partitions.
final class Scans {
    /// The maximum size of the records in one response.
    static final int RESPONSE_BYTES_MAX = 1024 * 1024;

    static final int LIMIT_MAX = 500;
    static final int DEFAULT_LIMIT = 100;

    /// The number of bytes that are fetched at a time. Each leader may add one batch to it.
    private static final int ROUND_BYTES_MAX = 4 * 1024 * 1024;

    /// The time for reading fetched records, even if the fetch has used up the deadline. With a
    /// slow leader, each request would otherwise read one batch and discard the rest.
    private static final long READ_MS_MIN = 250;

    private Scans() {}

    /// Returns the queue for the scan of one of `partitions` partitions. It holds a record more
    /// than a response, so that a scan whose last record ends a page also passes the markers after
    /// it.
    static FoundRecords queue(int limit, int partitions) {
        return new FoundRecords(
                limit + 1, Math.max(RecordData.SHOWN_BYTES_MAX, RESPONSE_BYTES_MAX / partitions));
    }

    /// Returns as many of the first scans as can be fetched at a time.
    static List<PartitionScan> nextRound(Collection<PartitionScan> scans) {
        var round = new ArrayList<PartitionScan>();
        long bytes = 0;
        for (PartitionScan scan : scans) {
            bytes += scan.nextFetch().bytesMax();
            if (bytes > ROUND_BYTES_MAX) {
                break;
            }
            round.add(scan);
        }
        return round;
    }

    /// Fetches the next records of each scan, and returns those that have advanced.
    static List<PartitionScan> fetch(
            PartitionLeaders leaders,
            List<PartitionScan> round,
            BatchReader reader,
            Deadline deadline) {
        Map<Integer, PartitionData> results =
                leaders.fetch(round.stream().map(PartitionScan::nextFetch).toList());
        var advanced = new ArrayList<>(read(round, results, reader, deadline));
        // A cursor does not keep the last stable offset. If these scans waited for their next turn,
        // each step of a search could end before it reads anything.
        List<PartitionScan> unstable =
                advanced.stream().filter(PartitionScan::needsRefetch).toList();
        if (!unstable.isEmpty()) {
            advanced.removeAll(unstable);
            advanced.addAll(fetch(leaders, unstable, reader, deadline));
        }
        for (PartitionScan scan : round) {
            PartitionData data = results.get(scan.partition());
            if (data != null && !BrowsedBatches.isUsable(data) && recover(leaders, scan, data)) {
                advanced.add(scan);
            }
        }
        return advanced;
    }

    /// Reads the usable results until the deadline, and returns the scans that have advanced.
    static List<PartitionScan> read(
            List<PartitionScan> round,
            Map<Integer, PartitionData> results,
            BatchReader reader,
            Deadline deadline) {
        Deadline reading = deadline.atLeast(READ_MS_MIN);
        var advanced = new ArrayList<PartitionScan>();
        for (PartitionScan scan : round) {
            PartitionData data = results.get(scan.partition());
            if (data != null
                    && BrowsedBatches.isUsable(data)
                    && scan.accept(data, reader, reading)) {
                advanced.add(scan);
                if (reading.hasPassed()) {
                    break;
                }
            }
        }
        return advanced;
    }

    /// Skips records that were deleted during the scan, and fails the partition on other errors.
    ///
    /// @return whether the scan can continue
    private static boolean recover(
            PartitionLeaders leaders, PartitionScan scan, PartitionData data) {
        int partition = scan.partition();
        ErrorCode error = ErrorCode.of(data.errorCode());
        if (error == ErrorCode.OFFSET_OUT_OF_RANGE) {
            long start =
                    leaders.offsetsAt(List.of(partition), OffsetForTime.EARLIEST)
                            .getOrDefault(partition, 0L);
            if (start > scan.nextFetch().offset()) {
                scan.skipTo(start);
                return true;
            }
        }
        leaders.fail(partition, error);
        return false;
    }

    /// Moves queued records to `target` by timestamp, keeping each partition in offset order.
    ///
    /// @param proceeds called with the scan of each moved record; returns whether to go on
    static void merge(
            Collection<PartitionScan> scans,
            boolean isBackward,
            FoundRecords target,
            Predicate<PartitionScan> proceeds) {
        Queue<PartitionScan> heads = byFirstRecord(scans, isBackward);
        while (!target.isFull() && !heads.isEmpty()) {
            PartitionScan scan = heads.remove();
            target.add(scan.found().removeFirst());
            if (!proceeds.test(scan)) {
                return;
            }
            if (!scan.found().isEmpty()) {
                heads.add(scan);
            }
        }
    }

    /// Empties and returns the scans that cannot contribute to `target`, because the first records
    /// of other scans would fill it. Memory therefore does not grow with the number of partitions.
    static Set<PartitionScan> unreadSurplus(
            Collection<PartitionScan> scans, boolean isBackward, FoundRecords target) {
        Queue<PartitionScan> heads = byFirstRecord(scans, isBackward);
        FoundRecords firsts = target.emptyCopy();
        while (!firsts.isFull() && !heads.isEmpty()) {
            firsts.add(heads.remove().found().first());
        }
        Set<PartitionScan> surplus = Set.copyOf(heads);
        surplus.forEach(PartitionScan::unread);
        return surplus;
    }

    private static Queue<PartitionScan> byFirstRecord(
            Collection<PartitionScan> scans, boolean isBackward) {
        Comparator<PartitionScan> oldestFirst =
                Comparator.comparingLong((PartitionScan scan) -> scan.found().first().timestampMs())
                        .thenComparingInt(PartitionScan::partition);
        // Damage without a timestamp would otherwise hold back the rest of its partition.
        var heads =
                new PriorityQueue<>(
                        Comparator.comparing((PartitionScan scan) ->
                                        !scan.found().first().isUndatedDamage())
                                .thenComparing(isBackward ? oldestFirst.reversed() : oldestFirst));
        scans.stream().filter(scan -> !scan.found().isEmpty()).forEach(heads::add);
        return heads;
    }
}
