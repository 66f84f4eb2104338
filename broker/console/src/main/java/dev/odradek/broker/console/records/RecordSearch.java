package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One step of a search. It ends after half a second, 64 MiB or `limit` matches, and returns a
/// cursor for the next step, so a search that is canceled or abandoned leaves nothing behind.
///
/// The search runs forward from `offset`, `time` or `from=start`, and otherwise backward from the
/// end. It covers the records that existed when it began. The partitions take turns.
///
/// Without a text, a step is one page of a [PageReader], for topics whose position exceeds a URL.
public final class RecordSearch {
    private static final long STEP_MS_MAX = 500;
    private static final long STEP_BYTES_MAX = 64L * 1024 * 1024;

    private final PartitionLeaders leaders;
    private final Input input;
    private final int limit;
    private final boolean isBackward;
    private final boolean isListing;

    /// The unfinished scans, in the order of their turns.
    private final Set<PartitionScan> scans = new LinkedHashSet<>();

    /// See [SearchCursor#stalledMs()].
    private final Map<Integer, Integer> stalledMs = new HashMap<>();

    /// The partitions that are unavailable, which the user can retry later.
    private final List<SearchCursor> skipped = new ArrayList<>();

    /// See [PageReader#isOrdered()].
    private boolean isUnordered;

    /// @throws ConsoleException if the input is invalid
    public RecordSearch(PartitionLeaders leaders, Input input) {
        this.leaders = leaders;
        this.input = input;
        this.limit = input.count("limit", 1, Scans.LIMIT_MAX, Scans.DEFAULT_LIMIT);
        this.isBackward = !input.has("time") && !input.has("offset") && !input.has("from");
        this.isListing = !RecordFilter.hasText(input);
        if (input.has("from") && !input.text("from").equals("start")) {
            throw ConsoleException.badRequest("from must be start");
        }
        if (input.has("offset") && !input.has("partition")) {
            throw ConsoleException.badRequest("offset requires a partition");
        }
    }

    public JsonObject step(Decoding decoding) {
        begin(
                input.has("cursor")
                        ? SearchCursor.parse(input.text("cursor"))
                        : leaders.partitions(input).stream().map(SearchCursor::startOf).toList());
        RecordFilter filter =
                RecordFilter.parse(input, new Deadline(leaders.clock(), BatchReader.BATCH_MS_MAX));
        var selector = new RecordSelector(filter, decoding, RecordData.SHOWN_BYTES_MAX);
        long offsets = remainingOffsets();
        var reader = new BatchReader(selector, leaders.clock());
        List<ScannedRecord> records = isListing ? list(reader) : search(reader);
        return new JsonObject()
                .with("records", records.stream().map(ScannedRecord::toJson).toList())
                .with("cursor", SearchCursor.format(scans.stream().map(this::cursorOf).toList()))
                .with("skippedCursor", SearchCursor.format(skipped))
                .with("unavailable", leaders.unavailable())
                .with("unordered", isUnordered)
                .with("passedOffsets", offsets - remainingOffsets())
                .with("remainingOffsets", remainingOffsets())
                .with("scannedRecords", reader.scannedRecords())
                .with("scannedBytes", reader.scannedBytes())
                .with("undecodedRecords", selector.undecodedRecords())
                .with("throttleMs", leaders.throttledMs());
    }

    private void begin(List<SearchCursor> cursors) {
        Map<Integer, OffsetRange> ranges =
                lookUp(
                        cursors.stream()
                                .filter(each -> each.range() == null)
                                .map(SearchCursor::partition)
                                .toList());
        for (SearchCursor cursor : cursors) {
            OffsetRange known = cursor.range();
            OffsetRange range = known == null ? ranges.get(cursor.partition()) : known;
            if (range == null || leaders.hasFailed(cursor.partition())) {
                skipped.add(cursor);
            } else if (range.size() > 0) {
                stalledMs.put(cursor.partition(), cursor.stalledMs());
                // Small first fetches let many partitions contribute to the first matches.
                int fetchBytes =
                        known == null || isListing
                                ? PartitionScan.FETCH_BYTES_MIN
                                : PartitionScan.FETCH_BYTES_MAX;
                scans.add(
                        new PartitionScan(
                                cursor.partition(),
                                range,
                                isBackward,
                                Scans.queue(limit, cursors.size()),
                                isListing
                                        ? Math.ceilDiv(limit, cursors.size()) + 1L
                                        : cursor.windowOffsets(),
                                fetchBytes));
            }
        }
    }

    /// Returns the offsets to search in partitions that have not been started.
    private Map<Integer, OffsetRange> lookUp(List<Integer> partitions) {
        Map<Integer, OffsetRange> ranges = OffsetRange.ofLogs(leaders, partitions);
        if (input.has("offset")) {
            long offset = input.number("offset", 0, Long.MAX_VALUE);
            ranges.replaceAll((_, log) -> log.startingAt(offset));
        }
        return input.has("time") && !input.has("offset")
                ? OffsetRange.since(leaders, ranges, input.number("time", 0, Long.MAX_VALUE))
                : ranges;
    }

    private List<ScannedRecord> list(BatchReader reader) {
        var page = new PageReader(leaders, scans, isBackward, limit);
        List<ScannedRecord> oldestFirst = page.read(reader);
        isUnordered = !page.isOrdered();
        removeEndedScans();
        return isBackward ? oldestFirst.reversed() : oldestFirst;
    }

    /// Every partition has its turn before matches are taken, so that the first partitions cannot
    /// fill the page with older ones.
    private List<ScannedRecord> search(BatchReader reader) {
        var matches = new FoundRecords(limit, Scans.RESPONSE_BYTES_MAX);
        var deadline = new Deadline(leaders.clock(), STEP_MS_MAX);
        while (!scans.isEmpty() && !matches.isFull() && mayFetch(reader, deadline)) {
            var waiting = new LinkedHashSet<>(scans);
            while (!waiting.isEmpty() && mayFetch(reader, deadline)) {
                List<PartitionScan> round = Scans.nextRound(waiting);
                round.forEach(waiting::remove);
                takeTurn(round, reader, deadline);
                var _ = Scans.unreadSurplus(scans, isBackward, matches);
            }
            Scans.merge(scans, isBackward, matches, _ -> true);
            isUnordered = matches.isFull() && !waiting.isEmpty();
            removeEndedScans();
        }
        return MarkerLookup.resolve(leaders, matches.toList());
    }

    private boolean mayFetch(BatchReader reader, Deadline deadline) {
        return reader.scannedBytes() < STEP_BYTES_MAX
                && !deadline.hasPassed()
                && leaders.throttledMs() == 0;
    }

    /// Fetches for some scans and moves them to the end of the queue.
    private void takeTurn(List<PartitionScan> round, BatchReader reader, Deadline deadline) {
        long startMs = leaders.clock().monotonicMs();
        List<PartitionScan> advanced = Scans.fetch(leaders, round, reader, deadline);
        advanced.forEach(scan -> stalledMs.remove(scan.partition()));
        if (advanced.isEmpty()) {
            long waitedMs = leaders.clock().monotonicMs() - startMs;
            round.forEach(scan -> onStall(scan.partition(), waitedMs));
        }

        for (PartitionScan scan : round) {
            // A fetch returns an oversized batch only for its first partition, so a scan that got
            // nothing keeps its place unless it was first.
            if (advanced.contains(scan) || scan.equals(round.getFirst())) {
                scans.remove(scan);
                scans.add(scan);
            }
        }
    }

    private void removeEndedScans() {
        scans.removeIf(scan -> scan.remaining().size() == 0);
        for (PartitionScan scan : List.copyOf(scans)) {
            if (leaders.hasFailed(scan.partition())) {
                scans.remove(scan);
                skipped.add(SearchCursor.of(scan, 0));
            }
        }
    }

    /// Gives up a partition that keeps returning nothing, so that the search can end.
    private void onStall(int partition, long waitedMs) {
        long totalMs = stalledMs.getOrDefault(partition, 0) + waitedMs;
        if (totalMs >= PartitionLeaders.LONG_TIMEOUT_MS) {
            leaders.failAsStalled(partition);
        } else {
            stalledMs.put(partition, (int) totalMs);
        }
    }

    private SearchCursor cursorOf(PartitionScan scan) {
        return SearchCursor.of(scan, stalledMs.getOrDefault(scan.partition(), 0));
    }

    private long remainingOffsets() {
        return scans.stream().mapToLong(scan -> scan.remaining().size()).sum();
    }
}
