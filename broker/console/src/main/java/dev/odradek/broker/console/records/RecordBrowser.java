package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Serves one page of records. A position in a topic is an offset for each partition. A response
/// has the positions before (`previous`) and after (`next`) its records, and the neighboring pages
/// are requested with them as `before` and `from`.
public final class RecordBrowser {
    private static final int WAIT_MS_MAX = 5_000;

    private final PartitionLeaders leaders;
    private final Input input;
    private final PageQuery query;

    /// @param input see [PageQuery]
    /// @throws ConsoleException if the input is invalid
    public RecordBrowser(PartitionLeaders leaders, Input input) {
        this.leaders = leaders;
        this.input = input;
        this.query = new PageQuery(leaders, input);
    }

    /// Reads the page. If it would be empty, waits up to `maxWaitMs` for new records first.
    public CompletableFuture<JsonObject> read(Decoding decoding) {
        int waitMs = input.count("maxWaitMs", 0, WAIT_MS_MAX, 0);
        Map<Integer, OffsetRange> logs = OffsetRange.ofLogs(leaders, query.partitions());
        Map<Integer, OffsetRange> ranges = query.ranges(logs);
        if (waitMs == 0
                || !query.isOpenEnded()
                || ranges.values().stream().anyMatch(range -> range.size() > 0)) {
            return CompletableFuture.completedFuture(read(ranges, logs, decoding));
        }
        var starts = new TreeMap<Integer, Long>();
        ranges.forEach((partition, range) -> starts.put(partition, range.from()));
        return leaders.awaitRecords(starts, waitMs).thenApply(_ -> readNew(starts, decoding));
    }

    /// Reads the records that have arrived at the offsets.
    private JsonObject readNew(Map<Integer, Long> starts, Decoding decoding) {
        Map<Integer, OffsetRange> logs = OffsetRange.ofLogs(leaders, starts.keySet());
        var ranges = new TreeMap<Integer, OffsetRange>();
        starts.forEach((partition, start) -> {
            OffsetRange log = logs.get(partition);
            long end = log == null ? start : Math.max(start, log.until());
            ranges.put(partition, new OffsetRange(start, end));
        });
        return read(ranges, logs, decoding);
    }

    private JsonObject read(
            Map<Integer, OffsetRange> ranges, Map<Integer, OffsetRange> logs, Decoding decoding) {
        int limit = query.limit();
        boolean isBackward = query.isBackward();
        var scans = new ArrayList<PartitionScan>();
        ranges.forEach((partition, range) ->
                scans.add(
                        new PartitionScan(
                                partition,
                                range,
                                isBackward,
                                Scans.queue(limit, ranges.size()),
                                limit + 1L,
                                PartitionScan.FETCH_BYTES_MIN)));
        Map<Integer, Long> origin = positionOf(scans);
        var page = new PageReader(leaders, scans, isBackward, limit);
        var selector = new RecordSelector(RecordFilter.NONE, decoding, RecordData.SHOWN_BYTES_MAX);
        List<ScannedRecord> records = page.read(new BatchReader(selector, leaders.clock()));
        if (records.isEmpty()) {
            leaders.requireAny(query.partitions().size());
        }
        Map<Integer, Long> reached = positionOf(scans);
        JsonObject response =
                isBackward
                        ? response(records, reached, origin, logs)
                        : response(records, origin, reached, logs);
        return response.with("unordered", !page.isOrdered());
    }

    /// An unavailable partition keeps its requested offset, so that a later page has its records.
    private Map<Integer, Long> positionOf(List<PartitionScan> scans) {
        var offsets = new TreeMap<>(query.position());
        for (PartitionScan scan : scans) {
            OffsetRange remaining = scan.remaining();
            offsets.put(
                    scan.partition(), query.isBackward() ? remaining.until() : remaining.from());
        }
        return offsets;
    }

    private JsonObject response(
            List<ScannedRecord> records,
            Map<Integer, Long> previous,
            Map<Integer, Long> next,
            Map<Integer, OffsetRange> logs) {
        boolean hasPrevious = false;
        boolean hasNext = false;
        var json =
                new JsonObject()
                        .with("records", records.stream().map(ScannedRecord::toJson).toList());
        for (var entry : logs.entrySet()) {
            OffsetRange log = entry.getValue();
            long nextOffset = next.getOrDefault(entry.getKey(), log.until());
            hasPrevious |= previous.getOrDefault(entry.getKey(), log.from()) > log.from();
            hasNext |= nextOffset < log.until();
            if (input.has("partition") && query.partitions().size() == 1) {
                json.with("nextOffset", nextOffset)
                        .with("start", log.from())
                        .with("end", log.until());
            }
        }
        return json.with("previous", previous)
                .with("next", next)
                .with("hasPrevious", hasPrevious)
                .with("hasNext", hasNext)
                .with("unavailable", leaders.unavailable());
    }
}
