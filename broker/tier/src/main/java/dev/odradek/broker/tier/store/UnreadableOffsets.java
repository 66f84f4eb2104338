package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.RemotePartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// The offsets at which reads have met a damaged or missing object. They are kept when consumers
/// give up or skip them, because the records are still unreadable.
///
/// Thread-safe.
public final class UnreadableOffsets {
    /// Above this number, a partition forgets its lowest offsets, which expire first.
    private static final int OFFSETS_MAX = 64;

    private final Map<RemotePartitionId, NavigableSet<Long>> offsets = new ConcurrentHashMap<>();

    public void onFailure(RemotePartitionId partition, long offset, StoreException failure) {
        if (failure.kind() == StoreException.Kind.DAMAGED
                || failure.kind() == StoreException.Kind.NOT_FOUND) {
            update(
                    partition,
                    known -> {
                        known.add(offset);
                        if (known.size() > OFFSETS_MAX) {
                            known.removeFirst();
                        }
                    });
        }
    }

    /// Reports that the offsets from `from` to before `until` were read.
    public void onRead(RemotePartitionId partition, long from, long until) {
        if (offsets.containsKey(partition)) {
            update(partition, known -> known.removeIf(each -> each >= from && each < until));
        }
    }

    /// Drops the offsets that fail a test, and returns the first remaining one of each partition.
    public Map<RemotePartitionId, Long> retain(BiPredicate<RemotePartitionId, Long> test) {
        var firsts = new HashMap<RemotePartitionId, Long>();
        for (RemotePartitionId partition : offsets.keySet()) {
            update(
                    partition,
                    known -> {
                        known.removeIf(each -> !test.test(partition, each));
                        if (!known.isEmpty()) {
                            firsts.put(partition, known.first());
                        }
                    });
        }
        return firsts;
    }

    private void update(RemotePartitionId partition, Consumer<NavigableSet<Long>> change) {
        offsets.compute(
                partition,
                (_, before) -> {
                    NavigableSet<Long> known = before == null ? new TreeSet<>() : before;
                    change.accept(known);
                    return known.isEmpty() ? null : known;
                });
    }
}
