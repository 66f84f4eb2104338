package dev.odradek.broker.console.records;

import dev.odradek.broker.console.json.ConsoleException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Fills one page with the next records of several partitions, merged by timestamp.
final class PageReader {
    /// The time after which a page is returned with the records that it has.
    private static final long PAGE_MS_MAX = 20_000;

    private final PartitionLeaders leaders;
    private final boolean isBackward;
    private final FoundRecords page;

    /// The scans that may contribute more records.
    private final List<PartitionScan> active;

    private boolean isOrdered = true;

    PageReader(
            PartitionLeaders leaders,
            Collection<PartitionScan> scans,
            boolean isBackward,
            int limit) {
        this.leaders = leaders;
        this.isBackward = isBackward;
        this.page = new FoundRecords(limit, Scans.RESPONSE_BYTES_MAX);
        this.active = new ArrayList<>(scans);
    }

    /// Returns the records, oldest first.
    ///
    /// @throws ConsoleException if a quota prevents reading any record
    List<ScannedRecord> read(BatchReader reader) {
        var deadline = new Deadline(leaders.clock(), PAGE_MS_MAX);

        while (isOrdered && !page.isFull() && !active.isEmpty()) {
            isOrdered = refill(reader, deadline);
            // The merge must pause when a partition's queue is empty, because that partition's next
            // record may precede those of the others.
            Scans.merge(active, isBackward, page, scan -> !scan.needsFetch());
            active.removeIf(scan -> scan.remaining().size() == 0);
        }
        long throttledMs = leaders.throttledMs();
        if (page.isEmpty() && !active.isEmpty() && throttledMs > 0) {
            throw ConsoleException.throttled(throttledMs);
        }
        List<ScannedRecord> records = MarkerLookup.resolve(leaders, page.toList());
        return isBackward ? records.reversed() : records;
    }

    /// False if the deadline or a quota has left partitions unread, whose records may belong on
    /// this page.
    boolean isOrdered() {
        return isOrdered;
    }

    /// Fetches until the next record of every partition is known. Partitions that return nothing,
    /// as on a stalled disk or during a long download from remote storage, are given up.
    ///
    /// @return false if the deadline or a quota has ended the fetches
    private boolean refill(BatchReader reader, Deadline deadline) {
        Deadline patience = patience();
        while (true) {
            active.removeIf(scan -> leaders.hasFailed(scan.partition()));
            List<PartitionScan> empty = active.stream().filter(PartitionScan::needsFetch).toList();
            if (empty.isEmpty()) {
                return true;
            }
            if (deadline.hasPassed() || leaders.throttledMs() > 0) {
                return false;
            }
            if (!Scans.fetch(leaders, Scans.nextRound(empty), reader, deadline).isEmpty()) {
                active.removeAll(Scans.unreadSurplus(active, isBackward, page));
                patience = patience();
            } else if (patience.hasPassed()) {
                empty.forEach(scan -> leaders.failAsStalled(scan.partition()));
            }
        }
    }

    private Deadline patience() {
        boolean hasRecords =
                !page.isEmpty() || active.stream().anyMatch(scan -> !scan.found().isEmpty());
        return new Deadline(
                leaders.clock(),
                hasRecords ? PartitionLeaders.SHORT_TIMEOUT_MS : PartitionLeaders.LONG_TIMEOUT_MS);
    }
}
