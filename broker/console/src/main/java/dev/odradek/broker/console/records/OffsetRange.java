package dev.odradek.broker.console.records;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.wire.ErrorCode;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// The offsets from `from` up to, but not including, `until`.
record OffsetRange(long from, long until) {
    /// Returns the offsets that consumers can read, omitting partitions that fail.
    static Map<Integer, OffsetRange> ofLogs(
            PartitionLeaders leaders, Collection<Integer> partitions) {
        Map<Integer, Long> starts = leaders.offsetsAt(partitions, OffsetForTime.EARLIEST);
        var logs = new TreeMap<Integer, OffsetRange>();
        leaders.offsetsAt(partitions, OffsetForTime.LATEST)
                .forEach((partition, end) ->
                        logs.put(
                                partition,
                                new OffsetRange(
                                        Math.min(starts.getOrDefault(partition, 0L), end), end)));
        return logs;
    }

    /// Returns the part of each log from the first record with at least this timestamp on.
    static Map<Integer, OffsetRange> since(
            PartitionLeaders leaders, Map<Integer, OffsetRange> logs, long timestampMs) {
        Map<Integer, Long> offsets = leaders.offsetsAt(logs.keySet(), timestampMs);
        var ranges = new TreeMap<>(logs);
        ranges.replaceAll(
                (partition, log) -> log.startingAt(offsets.getOrDefault(partition, log.until())));
        return ranges;
    }

    long size() {
        return Math.max(0, until - from);
    }

    /// Returns the part at and after `offset`.
    OffsetRange startingAt(long offset) {
        return new OffsetRange(Math.clamp(offset, from, until), until);
    }

    /// Returns the part before `offset`.
    OffsetRange endingAt(long offset) {
        return new OffsetRange(from, Math.clamp(offset, from, until));
    }

    /// Returns the error for an offset outside this range, which is that of a log.
    ConsoleException outOfRange(long offset, String partition) {
        return ConsoleException.of(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "Offset %d is out of range for %s, whose start offset is %d and end offset is %d"
                        .formatted(offset, partition, from, until));
    }
}
