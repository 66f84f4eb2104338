package dev.odradek.broker.partition.metrics;

import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/// Several values for each partition, read in one pass. A large number of partitions does not fit
/// in the CPU cache, so a separate pass per value would mostly wait for memory.
public final class PartitionValues {
    /// The number of rows that are read together. This many rows stay in the CPU cache while their
    /// columns are read, and the short loop over each column benefits from prefetching.
    private static final int ROWS_AT_ONCE = 128;

    private final String[] topics;
    private final int[] indexes;
    private final long[][] columns;

    /// @param all the object of each partition; may change concurrently
    /// @param values one function per column
    public <T> PartitionValues(
            Collection<? extends T> all,
            Function<T, TopicPartition> id,
            List<ToLongFunction<T>> values) {
        List<T> rows = new ArrayList<>(all);
        topics = new String[rows.size()];
        indexes = new int[rows.size()];
        columns = new long[values.size()][rows.size()];
        for (int from = 0; from < rows.size(); from += ROWS_AT_ONCE) {
            int until = Math.min(rows.size(), from + ROWS_AT_ONCE);
            for (int row = from; row < until; row++) {
                TopicPartition partition = id.apply(rows.get(row));
                topics[row] = partition.topic();
                indexes[row] = partition.partition();
            }
            for (int column = 0; column < columns.length; column++) {
                ToLongFunction<T> value = values.get(column);
                for (int row = from; row < until; row++) {
                    columns[column][row] = value.applyAsLong(rows.get(row));
                }
            }
        }
    }

    public int rows() {
        return topics.length;
    }

    public String topic(int row) {
        return topics[row];
    }

    /// The partition index within its topic.
    public int index(int row) {
        return indexes[row];
    }

    public long value(int row, int column) {
        return columns[column][row];
    }
}
