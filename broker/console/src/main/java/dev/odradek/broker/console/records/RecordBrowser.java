package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Serves one page of records. A position in a topic is an offset for each partition. A response
/// has the positions before (`previous`) and after (`next`) its records, and the neighboring pages
/// are requested with them as `before` and `from`.
public final class RecordBrowser {
    private static final int PARTITIONS_MAX = 100;
    private static final int WAIT_MS_MAX = 5_000;

    private final PartitionLeaders leaders;
    private final Input input;
    private final int limit;
    private final boolean isBackward;
    private final Collection<Integer> partitions;

    /// The position that the request specifies as offsets; otherwise empty.
    private final Map<Integer, Long> position;

    /// @throws ConsoleException if the input is invalid
    public RecordBrowser(PartitionLeaders leaders, Input input) {
        this.leaders = leaders;
        this.input = input;
        this.limit = input.count("limit", 1, Scans.LIMIT_MAX, Scans.DEFAULT_LIMIT);
        this.isBackward = !input.has("from") && !input.has("offset") && !input.has("time");
        this.position = position(input);
        this.partitions = position.isEmpty() ? leaders.partitions(input) : position.keySet();
        if (partitions.size() > PARTITIONS_MAX) {
            throw ConsoleException.badRequest(
                    "Records can be shown for at most "
                            + PARTITIONS_MAX
                            + " partitions at a time; select a partition, or search");
        }
    }

    private static Map<Integer, Long> position(Input input) {
        if (input.has("from")) {
            return parsePosition(input, "from");
        }
        if (input.has("offset")) {
            if (!input.has("partition")) {
                throw ConsoleException.badRequest("offset requires a partition");
            }
            return Map.of(
                    (int) input.number("partition", 0, Integer.MAX_VALUE),
                    input.number("offset", 0, Long.MAX_VALUE));
        }
        return input.has("before") && !input.has("time")
                ? parsePosition(input, "before")
                : Map.of();
    }

    private static Map<Integer, Long> parsePosition(Input input, String name) {
        var offsets = new TreeMap<Integer, Long>();
        for (String pair : input.text(name).split(",", -1)) {
            int colon = pair.indexOf(':');
            try {
                int partition = Integer.parseInt(pair, 0, Math.max(0, colon), 10);
                long offset = Long.parseLong(pair, colon + 1, pair.length(), 10);
                if (partition >= 0 && offset >= 0) {
                    offsets.put(partition, offset);
                    continue;
                }
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw ConsoleException.badRequest(
                    name + " must be a list of partition:offset pairs, such as 0:12,1:40");
        }
        return offsets;
    }

    /// Reads the page, after waiting up to `maxWaitMs` for records at the requested offsets.
    public CompletableFuture<JsonObject> read(Decoding decoding) {
        int waitMs = input.count("maxWaitMs", 0, WAIT_MS_MAX, 0);
        return waitMs == 0 || isBackward || position.isEmpty()
                ? CompletableFuture.completedFuture(readNow(decoding))
                : leaders.awaitRecords(position, waitMs).thenApply(_ -> readNow(decoding));
    }

    private JsonObject readNow(Decoding decoding) {
        Map<Integer, OffsetRange> logs = OffsetRange.ofLogs(leaders, partitions);
        var scans = new ArrayList<PartitionScan>();
        ranges(logs)
                .forEach((partition, range) ->
                        scans.add(
                                new PartitionScan(
                                        partition,
                                        range,
                                        isBackward,
                                        Scans.queue(limit, logs.size()),
                                        limit + 1L,
                                        PartitionScan.FETCH_BYTES_MIN)));
        Map<Integer, Long> origin = positionOf(scans);
        int perPartitionMax = isBackward ? input.count("last", 0, Scans.LIMIT_MAX, limit) : limit;
        List<ScannedRecord> records =
                new PageReader(leaders, scans, isBackward, limit, perPartitionMax)
                        .read(
                                new RecordSelector(
                                        RecordFilter.NONE, decoding, RecordData.SHOWN_BYTES_MAX));
        if (records.isEmpty()) {
            leaders.requireAny(partitions.size());
        }
        Map<Integer, Long> reached = positionOf(scans);
        return isBackward
                ? response(records, reached, origin, logs)
                : response(records, origin, reached, logs);
    }

    /// Returns the offsets to scan in each partition.
    private Map<Integer, OffsetRange> ranges(Map<Integer, OffsetRange> logs) {
        Map<Integer, Long> offsets =
                position.isEmpty() && !isBackward
                        ? leaders.offsetsAt(logs.keySet(), input.number("time", 0, Long.MAX_VALUE))
                        : position;
        // Retention may overtake the position of a page, but an offset that the user has typed must
        // exist.
        boolean isExact = input.has("offset") && !input.has("from");
        var ranges = new TreeMap<Integer, OffsetRange>();
        logs.forEach((partition, log) -> {
            long offset = offsets.getOrDefault(partition, log.until());
            if ((!isBackward && position.getOrDefault(partition, 0L) > log.until())
                    || (isExact && offset < log.from())) {
                leaders.fail(partition, log.outOfRange(offset, leaders.describe(partition)));
            } else if (!leaders.hasFailed(partition)) {
                ranges.put(partition, isBackward ? log.endingAt(offset) : log.startingAt(offset));
            }
        });
        return ranges;
    }

    /// An unavailable partition keeps its requested offset, so that a later page has its records.
    private Map<Integer, Long> positionOf(List<PartitionScan> scans) {
        var offsets = new TreeMap<>(position);
        for (PartitionScan scan : scans) {
            OffsetRange remaining = scan.remaining();
            offsets.put(scan.partition(), isBackward ? remaining.until() : remaining.from());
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
            if (input.has("partition") && partitions.size() == 1) {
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
