package dev.odradek.broker.metrics.text;

import dev.odradek.broker.partition.metrics.PartitionTable;
import java.util.Arrays;
import java.util.HashMap;

/// The columns of a table as series, which are most of a large scrape. A topic's name is turned
/// into bytes once for all of them.
final class PartitionLines {
    private final PartitionTable table;
    private final byte[][] topics;

    PartitionLines(PartitionTable table) {
        this.table = table;
        topics = new byte[table.rows()][];
        var known = new HashMap<String, byte[]>();
        Arrays.setAll(
                topics, row -> known.computeIfAbsent(table.topic(row), TextWriter::labelBytes));
    }

    /// @param line with a label for the topic, then one for the partition
    void write(TextWriter out, Line line, int column) {
        for (int row = 0; row < topics.length; row++) {
            line.writeOfPartition(out, table.value(row, column), topics[row], table.index(row));
        }
    }
}
