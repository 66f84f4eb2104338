package dev.odradek.broker.mirror.compare;

import dev.odradek.broker.mirror.compare.StoredBatch.Entry;
import dev.odradek.broker.mirror.compare.StoredBatch.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A partition of a [StoredCluster].
final class StoredLog {
    final List<StoredBatch> batches = new ArrayList<>();
    long start;
    long end;

    /// Appends one batch. Each record is `key=value`, `key` for a tombstone, or `=value`.
    StoredBatch append(String... records) {
        return appendAs(-1, records);
    }

    /// Appends one batch to the producer's transaction.
    StoredBatch appendAs(long producer, String... records) {
        var entries = new ArrayList<Entry>();
        for (String record : records) {
            String[] parts = record.split("=", 2);
            long offset = end + entries.size();
            String key = parts[0].isEmpty() ? null : parts[0];
            entries.add(
                    new Entry(
                            offset,
                            1_000 + offset,
                            key,
                            parts.length == 1 ? null : parts[1],
                            null));
        }
        return add(new StoredBatch(end, end + records.length - 1, Type.DATA, producer, entries));
    }

    void control(Type type, long producer) {
        add(new StoredBatch(end, end, type, producer, List.of()));
    }

    private StoredBatch add(StoredBatch batch) {
        batches.add(batch);
        end = batch.last + 1;
        return batch;
    }

    /// Appends the batches that this log lacks, and follows the log start.
    void copy(StoredLog source) {
        long from = end;
        source.batches.stream()
                .filter(each -> each.first >= from)
                .forEach(each -> add(each.copied()));
        end = source.end;
        start = Math.max(start, source.start);
    }

    StoredBatch batchAt(long offset) {
        return batches.stream().filter(each -> each.last >= offset).findFirst().orElseThrow();
    }

    /// Removes the records and markers from `first` to `last`.
    void remove(long first, long last) {
        for (StoredBatch batch : batches) {
            batch.entries.removeIf(each -> each.offset() >= first && each.offset() <= last);
        }
        batches.removeIf(each -> each.first >= first && each.last <= last);
    }

    void remove(long offset) {
        remove(offset, offset);
    }

    void change(long offset, UnaryOperator<Entry> change) {
        batchAt(offset)
                .entries
                .replaceAll(each -> each.offset() == offset ? change.apply(each) : each);
    }

    /// Returns the first offset of each open transaction, by producer ID.
    Map<Long, Long> openTransactions() {
        var open = new TreeMap<Long, Long>();
        for (StoredBatch batch : batches) {
            if (batch.isMarker()) {
                open.remove(batch.producer);
            } else if (batch.producer >= 0) {
                open.putIfAbsent(batch.producer, batch.first);
            }
        }
        return open;
    }

    long lastStable() {
        return Math.max(start, openTransactions().values().stream().reduce(end, Math::min));
    }

    /// Returns each key's latest committed record before `until`.
    Map<String, Entry> latest(long until) {
        var latest = new TreeMap<String, Entry>();
        var outcomes = new HashMap<Long, Type>();
        for (StoredBatch batch : batches.reversed()) {
            if (batch.isMarker()) {
                outcomes.put(batch.producer, batch.type);
            } else if (batch.last < until
                    && (batch.producer < 0 || outcomes.get(batch.producer) == Type.COMMIT)) {
                batch.entries.reversed().forEach(each -> latest.putIfAbsent(each.key(), each));
            }
        }
        return latest;
    }

    /// Compacts the stable batches before `until`, as Kafka does.
    ///
    /// @param expiredUntil the offset before which tombstones and spent markers are removed
    void compact(long until, long expiredUntil) {
        long bound = Math.min(Math.min(until, lastStable()), end - 1);
        Set<Entry> kept = new HashSet<>(latest(bound).values());
        kept.removeIf(each -> each.value() == null && each.offset() < expiredUntil);
        var withRecords = new HashSet<Long>();
        var emptied = new ArrayList<StoredBatch>();
        for (StoredBatch batch : batches.stream().filter(each -> each.last < bound).toList()) {
            batch.entries.retainAll(kept);
            if (batch.isMarker()) {
                if (!withRecords.remove(batch.producer) && batch.last < expiredUntil) {
                    emptied.add(batch);
                }
            } else if (batch.entries.isEmpty()) {
                emptied.add(batch);
            } else {
                withRecords.add(batch.producer);
            }
        }
        batches.removeAll(emptied);
    }
}
