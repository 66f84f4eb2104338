package dev.odradek.broker.console.records;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.util.List;

/// Reads one record without truncating it.
public final class RecordLookup {
    private RecordLookup() {}

    /// Returns the record at the input's `partition` and `offset`.
    public static JsonObject read(PartitionLeaders leaders, Input input, Decoding decoding) {
        return find(leaders, input, decoding).toJson();
    }

    /// @throws ConsoleException if there is no such record, or it cannot be read
    static ScannedRecord find(PartitionLeaders leaders, Input input, Decoding decoding) {
        int partition = (int) input.number("partition", 0, Integer.MAX_VALUE);
        long offset = input.number("offset", 0, Long.MAX_VALUE);
        OffsetRange log = OffsetRange.ofLogs(leaders, List.of(partition)).get(partition);
        if (log != null && offset >= log.from() && offset < log.until()) {
            var scan =
                    new PartitionScan(
                            partition,
                            new OffsetRange(offset, offset + 1),
                            false,
                            Scans.queue(1, 1),
                            1,
                            PartitionScan.FETCH_BYTES_MIN);
            var selector =
                    new RecordSelector(RecordFilter.NONE, decoding, BatchReader.RECORD_BYTES_MAX);
            List<ScannedRecord> records =
                    new PageReader(leaders, List.of(scan), false, 1)
                            .read(new BatchReader(selector, leaders.clock()));
            if (!records.isEmpty()) {
                return records.getFirst();
            }
        }
        leaders.requireAny(1);
        throw ConsoleException.of(
                ErrorCode.RESOURCE_NOT_FOUND,
                "There is no record at offset %d of %s; retention or compaction may have deleted it"
                        .formatted(offset, leaders.describe(partition)));
    }
}
