package dev.odradek.broker.console.records;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The parameters that select the records of a page. The first that is given sets the start:
///
/// | parameter | start in each partition |
/// | --- | --- |
/// | `from=0:12,1:40`, `from=start` | these offsets, or the log start offset |
/// | `offset` | this offset of `partition` |
/// | `time` | the first record with this or a later timestamp |
/// | `last` | this many offsets before the end |
/// | `before=0:12,1:40`, `before=end` | the log start offset; the range ends at these offsets |
/// | none of them | `limit` offsets before the end |
///
/// A page has the oldest `limit` records of that range, or with `last` or `before` the newest. A
/// start offset that has been deleted is an error, unless `skipDeleted` is true.
final class PageQuery {
    private static final int PARTITIONS_MAX = 100;

    private final PartitionLeaders leaders;
    private final Input input;
    private final int limit;

    /// Whether `before` applies, so that `position` is the end of the range instead of its start.
    private final boolean isBefore;

    /// The offsets that the parameters specify; empty if they have to be looked up.
    private final Map<Integer, Long> position;

    private final Collection<Integer> partitions;

    /// @throws ConsoleException if the input is invalid
    PageQuery(PartitionLeaders leaders, Input input) {
        this.leaders = leaders;
        this.input = input;
        this.limit = input.count("limit", 1, Scans.LIMIT_MAX, Scans.DEFAULT_LIMIT);
        this.isBefore =
                input.has("before")
                        && Stream.of("from", "offset", "time", "last").noneMatch(input::has);
        this.position = isBefore ? parsePosition(input, "before", "end") : parseStart(input);
        this.partitions = position.isEmpty() ? leaders.partitions(input) : position.keySet();
        if (partitions.size() > PARTITIONS_MAX) {
            throw ConsoleException.badRequest(
                    "Records can be shown for at most "
                            + PARTITIONS_MAX
                            + " partitions at a time; select a partition, or search");
        }
    }

    private static Map<Integer, Long> parseStart(Input input) {
        if (input.has("from")) {
            return parsePosition(input, "from", "start");
        }
        if (!input.has("offset")) {
            return Map.of();
        }
        if (!input.has("partition")) {
            throw ConsoleException.badRequest("offset requires a partition");
        }
        return Map.of(partition(input), input.number("offset", 0, Long.MAX_VALUE));
    }

    /// Returns only the offset of `partition` if that is given and listed.
    ///
    /// @param edge the word for the start or the end of the logs, for which the result is empty
    private static Map<Integer, Long> parsePosition(Input input, String name, String edge) {
        if (input.text(name).equals(edge)) {
            return Map.of();
        }
        Map<Integer, Long> offsets = parsePairs(input, name);
        Long selected = input.has("partition") ? offsets.get(partition(input)) : null;
        return selected == null ? offsets : Map.of(partition(input), selected);
    }

    private static Map<Integer, Long> parsePairs(Input input, String name) {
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

    private static int partition(Input input) {
        return (int) input.number("partition", 0, Integer.MAX_VALUE);
    }

    int limit() {
        return limit;
    }

    /// Whether the page has the newest records of the range.
    boolean isBackward() {
        return isBefore || input.has("last");
    }

    Map<Integer, Long> position() {
        return position;
    }

    Collection<Integer> partitions() {
        return partitions;
    }

    /// Returns the offsets to scan in each partition that has not failed.
    ///
    /// @throws ConsoleException if a start offset is out of range
    Map<Integer, OffsetRange> ranges(Map<Integer, OffsetRange> logs) {
        var ranges = new TreeMap<>(logs);
        if (isBefore) {
            ranges.replaceAll((partition, log) ->
                    log.endingAt(position.getOrDefault(partition, log.until())));
        } else if (!position.isEmpty()) {
            ranges.replaceAll(this::fromPosition);
        } else if (!input.has("from")) {
            ranges.putAll(input.has("time") ? fromTime(logs) : fromLast(logs));
        }
        ranges.keySet().removeIf(leaders::hasFailed);
        return ranges;
    }

    private OffsetRange fromPosition(int partition, OffsetRange log) {
        long offset = position.getOrDefault(partition, log.until());
        // An offset after the high watermark is valid if the leader has yet to replicate it.
        boolean isAhead = offset > log.until();
        if (isAhead
                ? leaders.isOutOfRange(partition, offset)
                : offset < log.from() && !input.flag("skipDeleted")) {
            throw log.outOfRange(offset, leaders.describe(partition));
        }
        return isAhead ? new OffsetRange(offset, offset) : log.startingAt(offset);
    }

    private Map<Integer, OffsetRange> fromTime(Map<Integer, OffsetRange> logs) {
        return OffsetRange.since(leaders, logs, input.number("time", 0, Long.MAX_VALUE));
    }

    private Map<Integer, OffsetRange> fromLast(Map<Integer, OffsetRange> logs) {
        int last = input.count("last", 0, Scans.LIMIT_MAX, limit);
        var ranges = new TreeMap<>(logs);
        ranges.replaceAll((_, log) -> log.startingAt(log.until() - last));
        return ranges;
    }

    /// Whether records that arrive later belong to the page, so that it can wait for them.
    boolean isOpenEnded() {
        return !isBefore;
    }
}
