package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Entry;
import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Kind;
import dev.odradek.wire.TopicPartition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// One partition of the [SourceCluster], as its current leader has it.
final class SourceLog {
    private static final int KEYS = 5;

    final TopicPartition name;

    /// Includes the batches that retention or compaction has removed.
    final List<SourceBatch> batches = new ArrayList<>();

    private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
    private final Map<Long, Integer> sequences = new HashMap<>();
    int leader;
    long start;
    long end;

    /// Below `end` only while a new leader waits for its followers.
    long highWatermark;

    /// The monotonic time until which fetches return no records, as from a slow remote store.
    long withheldUntilMs = Long.MIN_VALUE;

    SourceLog(TopicPartition name, int leader, long start) {
        this.name = name;
        this.leader = leader;
        this.start = start;
        this.end = start;
        this.highWatermark = start;
        epochStarts.put(0, start);
    }

    int epoch() {
        return epochStarts.lastKey();
    }

    /// Returns the latest epoch up to `epoch` and its end offset, as OffsetsForLeaderEpoch does.
    Map.Entry<Integer, Long> endOf(int epoch) {
        if (epoch < 0 || epoch > epoch()) {
            return Map.entry(-1, -1L);
        }
        return Map.entry(
                Objects.requireNonNullElse(epochStarts.floorKey(epoch), epoch),
                epoch == epoch()
                        ? end
                        : Math.max(start, epochStarts.higherEntry(epoch).getValue()));
    }

    SourceBatch append(Kind kind, long producerId, long timestampMs, SplittableRandom random) {
        boolean isData = kind == Kind.PLAIN || kind == Kind.TRANSACTIONAL;
        List<Entry> entries = new ArrayList<>();
        for (int left = isData ? random.nextInt(1, 4) : 1; left > 0; left--) {
            entries.add(
                    new Entry(
                            end++,
                            random.nextInt(KEYS),
                            random.nextInt(6) == 0 ? Entry.TOMBSTONE : timestampMs));
        }
        var writer = new SourceBatch.Writer(producerId, sequences.getOrDefault(producerId, 0));
        sequences.merge(producerId, isData ? entries.size() : 0, Integer::sum);
        batches.add(
                new SourceBatch(
                        this,
                        batches.isEmpty() ? null : batches.getLast(),
                        kind,
                        writer,
                        epoch(),
                        timestampMs,
                        entries));
        highWatermark = end;
        return batches.getLast();
    }

    /// Returns the first offset of each open transaction, by producer ID.
    Map<Long, Long> openTransactions() {
        Map<Long, Long> open = new TreeMap<>();
        for (SourceBatch batch : batches) {
            if (batch.kind == Kind.TRANSACTIONAL) {
                open.putIfAbsent(batch.writer.id(), batch.baseOffset());
            } else if (batch.isMarker()) {
                open.remove(batch.writer.id());
            }
        }
        return open;
    }

    long lastStableOffset() {
        return openTransactions().values().stream().reduce(highWatermark, Math::min);
    }

    /// Elects a leader that has all records, but may not know that the last batches are committed.
    void elect(int newLeader, int unknownBatches) {
        leader = newLeader;
        epochStarts.put(epoch() + 1, end);
        highWatermark = endWithout(unknownBatches);
    }

    void electUncleanly(int newLeader, int lostBatches) {
        int next = epoch() + 1;
        leader = newLeader;
        end = endWithout(lostBatches);
        highWatermark = end;
        batches.removeIf(batch -> batch.baseOffset() >= end);
        epochStarts.values().removeIf(offset -> offset >= end);
        epochStarts.put(next, end);
    }

    private long endWithout(int lastBatches) {
        return batches.reversed().stream()
                .skip(1)
                .limit(lastBatches)
                .takeWhile(SourceBatch::isServed)
                .mapToLong(SourceBatch::nextOffset)
                .min()
                .orElse(end);
    }

    /// The offset may be inside a batch, as with DeleteRecords.
    void deleteBefore(long offset) {
        start = Math.max(start, Math.min(offset, lastStableOffset()));
        batches.forEach(batch -> batch.isBeforeLogStart = batch.nextOffset() <= start);
    }

    /// Compacts the records outside transactions. Like Kafka, it always keeps the last batch, and
    /// counts the retention of a tombstone from its first compaction.
    void compact(long nowMs, long tombstoneMs) {
        Set<Long> laterKeys = new HashSet<>();
        for (SourceBatch batch :
                batches.reversed().stream()
                        .skip(1)
                        .filter(each -> each.kind == Kind.PLAIN)
                        .toList()) {
            batch.cleanedMs = Math.min(batch.cleanedMs, nowMs);
            for (Entry entry : List.copyOf(batch.retained).reversed()) {
                if (!laterKeys.add(entry.key())) {
                    batch.retained.remove(entry);
                } else if (entry.value() == Entry.TOMBSTONE
                        && nowMs - batch.cleanedMs > tombstoneMs) {
                    batch.retained.remove(entry);
                    batch.expiredTombstones.add(entry);
                }
            }
        }
    }

    ByteBuf read(long offset, int maxBatches) {
        ByteBuf bytes = Unpooled.buffer();
        batches.stream()
                .filter(batch ->
                        batch.isServed()
                                && batch.nextOffset() > offset
                                && batch.nextOffset() <= highWatermark)
                .limit(maxBatches)
                .forEach(batch -> batch.writeTo(bytes));
        return bytes;
    }

    @Override
    public String toString() {
        return "%s of the source with offsets %d until %d in epoch %d"
                .formatted(name, start, end, epoch());
    }
}
