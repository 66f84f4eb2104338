package dev.odradek.broker.console.records;

import dev.odradek.broker.console.json.ConsoleException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state of a search in one partition, which the browser holds between steps. A cursor is a
/// comma-separated list of `partition:from:until:window:stalledMs`, or just `partition` until its
/// offsets are known.
///
/// @param range the offsets that remain to be searched; null if they have not been looked up
/// @param windowOffsets see [PartitionScan]
/// @param stalledMs how long the search has waited in vain for the partition's next records
record SearchCursor(int partition, @Nullable OffsetRange range, long windowOffsets, int stalledMs) {
    private static final long FIRST_WINDOW_OFFSETS = 256;

    static SearchCursor startOf(int partition) {
        return new SearchCursor(partition, null, FIRST_WINDOW_OFFSETS, 0);
    }

    static SearchCursor of(PartitionScan scan, int stalledMs) {
        return new SearchCursor(
                scan.partition(), scan.remaining(), scan.windowOffsets(), stalledMs);
    }

    /// @throws ConsoleException if the text is not a cursor
    static List<SearchCursor> parse(String text) {
        var cursors = new LinkedHashMap<Integer, SearchCursor>();
        for (String part : text.split(",", -1)) {
            SearchCursor cursor = parseOne(part);
            if (cursor == null || cursors.put(cursor.partition(), cursor) != null) {
                throw ConsoleException.badRequest(
                        "cursor must come from the previous step of the search");
            }
        }
        return List.copyOf(cursors.values());
    }

    private static @Nullable SearchCursor parseOne(String text) {
        String[] fields = text.split(":", -1);
        try {
            int partition = Integer.parseInt(fields[0]);
            if (fields.length != 5) {
                return fields.length == 1 ? startOf(partition) : null;
            }
            long from = Long.parseLong(fields[1]);
            long until = Long.parseLong(fields[2]);
            long window = Long.parseLong(fields[3]);
            int stalledMs = Integer.parseInt(fields[4]);
            return from >= 0 && from <= until && window > 0 && stalledMs >= 0
                    ? new SearchCursor(partition, new OffsetRange(from, until), window, stalledMs)
                    : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }

    /// Returns null for an empty list.
    static @Nullable String format(List<SearchCursor> cursors) {
        return cursors.isEmpty()
                ? null
                : cursors.stream().map(SearchCursor::format).collect(Collectors.joining(","));
    }

    private String format() {
        return range == null
                ? Integer.toString(partition)
                : partition
                        + ":"
                        + range.from()
                        + ":"
                        + range.until()
                        + ":"
                        + windowOffsets
                        + ":"
                        + stalledMs;
    }
}
