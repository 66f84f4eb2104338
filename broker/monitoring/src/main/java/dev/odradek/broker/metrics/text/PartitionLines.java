package dev.odradek.broker.metrics.text;

import dev.odradek.broker.partition.metrics.PartitionValues;
import java.util.Arrays;
import java.util.HashMap;

/// Writes the columns of a partition table as series, which make up most of a large scrape. Each
/// topic name is encoded once for all columns.
final class PartitionLines {
    private final PartitionValues table;
    private final byte[][] topics;

    PartitionLines(PartitionValues table) {
        this.table = table;
        topics = new byte[table.rows()][];
        var known = new HashMap<String, byte[]>();
        Arrays.setAll(
                topics, row -> known.computeIfAbsent(table.topic(row), TextWriter::labelBytes));
    }

    /// @param line must have a topic label followed by a partition label
    void write(TextWriter out, LineTemplate line, int column) {
        for (int row = 0; row < topics.length; row++) {
            line.writePartition(out, table.value(row, column), topics[row], table.index(row));
        }
    }
}
