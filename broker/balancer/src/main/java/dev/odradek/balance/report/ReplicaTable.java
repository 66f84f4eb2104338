package dev.odradek.balance.report;

import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The figures of a broker's replicas, sorted by partition. A controller holds millions of them, so
/// they are stored in parallel arrays, at 25 bytes each. Rates keep seven significant digits.
///
/// Immutable.
public final class ReplicaTable {
    public static final ReplicaTable EMPTY = new ReplicaTable(0);

    private static final List<ReplicaRole> ROLES = List.of(ReplicaRole.values());

    private final Uuid[] topicIds;
    private final int[] indexes;
    private final byte[] roles;
    private final long[] sizes;
    private final float[] writeRates;
    private final float[] readRates;

    private ReplicaTable(int size) {
        topicIds = new Uuid[size];
        indexes = new int[size];
        roles = new byte[size];
        sizes = new long[size];
        writeRates = new float[size];
        readRates = new float[size];
    }

    public int size() {
        return indexes.length;
    }

    /// Returns the `row`-th replica.
    public ReplicaReport get(int row) {
        return new ReplicaReport(partition(row), ROLES.get(roles[row]), load(row));
    }

    /// Returns a table in which the given replicas are added, replaced or removed.
    ///
    /// @param changes in any order, with at most one for each partition
    public ReplicaTable with(List<ReplicaReport> changes) {
        if (changes.isEmpty()) {
            return this;
        }
        List<ReplicaReport> sorted = changes.stream().sorted(ReplicaReport.BY_PARTITION).toList();
        var found = new int[sorted.size()];
        int newSize = size();
        for (int i = 0; i < found.length; i++) {
            found[i] = search(sorted.get(i).partition());
            newSize +=
                    (sorted.get(i).role() == ReplicaRole.REMOVED ? 0 : 1) - (found[i] < 0 ? 0 : 1);
        }
        var result = new ReplicaTable(newSize);
        int from = 0;
        int to = 0;
        for (int i = 0; i < found.length; i++) {
            int row = found[i] < 0 ? -found[i] - 1 : found[i];
            copy(from, result, to, row - from);
            to += row - from;
            from = found[i] < 0 ? row : row + 1;
            if (sorted.get(i).role() != ReplicaRole.REMOVED) {
                result.set(to++, sorted.get(i));
            }
        }
        copy(from, result, to, size() - from);
        return result;
    }

    /// Returns a view for [BrokerLoad#replicas()].
    public Map<PartitionId, ReplicaLoad> asMap() {
        return new MapView();
    }

    /// Returns the row of a partition, or a negative number as [Arrays#binarySearch(int[], int)]
    /// does.
    private int search(PartitionId partition) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = topicIds[middle].compareTo(partition.topicId());
            if (order == 0) {
                order = Integer.compare(indexes[middle], partition.partition());
            }
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    private PartitionId partition(int row) {
        return new PartitionId(topicIds[row], indexes[row]);
    }

    private ReplicaLoad load(int row) {
        return new ReplicaLoad(sizes[row], (long) writeRates[row], (long) readRates[row]);
    }

    private void set(int row, ReplicaReport replica) {
        topicIds[row] = replica.partition().topicId();
        indexes[row] = replica.partition().partition();
        roles[row] = (byte) ROLES.indexOf(replica.role());
        sizes[row] = replica.load().sizeBytes();
        writeRates[row] = (float) replica.load().bytesInPerSecond();
        readRates[row] = (float) replica.load().bytesOutPerSecond();
    }

    private void copy(int from, ReplicaTable target, int to, int rows) {
        System.arraycopy(topicIds, from, target.topicIds, to, rows);
        System.arraycopy(indexes, from, target.indexes, to, rows);
        System.arraycopy(roles, from, target.roles, to, rows);
        System.arraycopy(sizes, from, target.sizes, to, rows);
        System.arraycopy(writeRates, from, target.writeRates, to, rows);
        System.arraycopy(readRates, from, target.readRates, to, rows);
    }

    private final class MapView extends AbstractMap<PartitionId, ReplicaLoad> {
        @Override
        public @Nullable ReplicaLoad get(Object key) {
            int row = key instanceof PartitionId partition ? search(partition) : -1;
            return row < 0 ? null : load(row);
        }

        @Override
        public boolean containsKey(Object key) {
            return get(key) != null;
        }

        @Override
        public Set<Entry<PartitionId, ReplicaLoad>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Entry<PartitionId, ReplicaLoad>> iterator() {
                    return IntStream.range(0, size())
                            .mapToObj(row -> Map.entry(partition(row), load(row)))
                            .iterator();
                }

                @Override
                public int size() {
                    return indexes.length;
                }
            };
        }
    }
}
