package dev.odradek.compat.traffic;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/// One pass over partitions in offset order, checked against the acknowledgments that the writers
/// received: no acknowledged record is missing, duplicated or out of order, and each is at the
/// offset at which it was acknowledged. Records missing from the end of a log are counted
/// separately, because they are the only loss that a power cut may cause.
///
/// Threads: confined to its reader's thread until the pass has ended.
public final class History {
    private static final int MAX_VIOLATIONS = 30;

    private final Map<TopicPartition, PartitionState> partitions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final boolean concurrentWithCleaning;
    private long records;
    private long lostAtEnd;
    private long oldestLostNanos = Long.MAX_VALUE;

    /// The read state of one partition.
    private static final class PartitionState {
        final Map<Integer, StrandState> writers = new LinkedHashMap<>();
        final Readings readings = new Readings();
        long lastOffset = -1;
        long deletedBelow;

        Keeping keeping() {
            return writers.values().iterator().next().strand.keeping();
        }
    }

    /// The read state of one strand.
    private static final class StrandState {
        final Strand strand;
        int last = -1;
        long lastOffset = -1;
        final int[] lastOfKey = new int[Numbered.KEYS];

        StrandState(Strand strand) {
            this.strand = strand;
            Arrays.fill(lastOfKey, -1);
        }
    }

    private History(Collection<Strand> strands, boolean concurrentWithCleaning) {
        this.concurrentWithCleaning = concurrentWithCleaning;
        for (Strand strand : strands) {
            partitions
                    .computeIfAbsent(strand.partition(), _ -> new PartitionState())
                    .writers
                    .put(strand.writer(), new StrandState(strand));
        }
    }

    /// Returns a pass that runs concurrently with the writers. It may see a key's old value and
    /// miss the tombstone, which the cleaner has removed in the meantime.
    ///
    /// @param strands all strands that were ever sent to the partitions
    public static History alongside(Collection<Strand> strands) {
        return new History(strands, true);
    }

    /// Returns a pass over partitions that are no longer written to or cleaned.
    ///
    /// @param strands all strands that were ever sent to the partitions
    public static History afterwards(Collection<Strand> strands) {
        return new History(strands, false);
    }

    /// Checks the next record of a partition.
    void read(ConsumerRecord<byte[], byte[]> record) {
        records++;
        PartitionState passed = passed(new TopicPartition(record.topic(), record.partition()));
        long before = passed.lastOffset;
        passed.lastOffset = record.offset();
        Numbered.Name name = Numbered.Name.of(record);
        StrandState seen = passed.writers.get(name.writer());
        if (seen == null) {
            addViolation("%s holds a record of an unknown writer: %s", record, name);
            return;
        }
        Strand strand = seen.strand;
        if (strand.keeping() == Keeping.ALL) {
            passed.readings.add(record.offset(), name);
        }
        if (record.offset() <= before) {
            addViolation("%s: offset %d follows %d", strand, record.offset(), before);
        }
        boolean dense = strand.keeping() != Keeping.LAST_OF_KEY;
        if (dense && record.offset() != Math.max(before + 1, passed.deletedBelow)) {
            addViolation("%s: offset %d follows %d", strand, record.offset(), before);
        }
        if (!Numbered.isValueOf(strand, name.number(), record.value())) {
            addViolation("%s: the value at offset %d is not the one sent", strand, record.offset());
        }
        place(seen, name.number(), record.offset());
        if (dense) {
            missing(seen, seen.last + 1, name.number(), passed.deletedBelow);
        }
        seen.last = name.number();
        seen.lastOffset = record.offset();
        seen.lastOfKey[Numbered.key(strand, name.number())] = name.number();
    }

    /// Notes the log start offset. Unread records below `start` have been deleted.
    void startsAt(TopicPartition partition, long start) {
        PartitionState passed = passed(partition);
        if (passed.keeping() == Keeping.ALL && start != 0) {
            addViolation("%s starts at %d", partition, start);
        }
        passed.deletedBelow = Math.max(passed.deletedBelow, start);
    }

    /// Records a violation: the log ends at `end`, before the reader's position.
    void endsBefore(TopicPartition partition, long position, long end) {
        addViolation("%s ends at %d, was read up to %d", partition, end, position);
    }

    /// Records a violation if an earlier pass read a record that this pass did not find at the same
    /// offset, which means that a reader saw an uncommitted record. Applies only to partitions that
    /// keep all records.
    public void checkContainsReadsOf(History earlier) {
        earlier.partitions.forEach((partition, passed) ->
                passed.readings
                        .firstDifference(passed(partition).readings)
                        .ifPresent(difference ->
                                addViolation("%s: aborted read: %s", partition, difference)));
    }

    private void place(StrandState seen, int number, long offset) {
        Strand strand = seen.strand;
        if (number <= seen.last) {
            addViolation(
                    "%s: record %d at offset %d, after record %d at %d: twice, or out of order",
                    strand, number, offset, seen.last, seen.lastOffset);
        }
        if (number >= strand.sent()) {
            addViolation("%s: record %d at offset %d was never sent", strand, number, offset);
            return;
        }
        long acknowledged = strand.offset(number);
        if (acknowledged != Strand.NEVER && acknowledged != offset) {
            addViolation(
                    "%s: record %d acknowledged at offset %d is at %d",
                    strand, number, acknowledged, offset);
        }
    }

    /// Checks the records `from` (inclusive) to `to` (exclusive), which were not found in a
    /// partition without compaction. None of them may have been acknowledged at or above
    /// `deletedBelow`.
    private void missing(StrandState seen, int from, int to, long deletedBelow) {
        for (int number = from; number < to; number++) {
            long offset = seen.strand.offset(number);
            if (offset != Strand.NEVER && offset >= deletedBelow) {
                addViolation(
                        "%s: record %d, acknowledged at %d, is lost", seen.strand, number, offset);
            }
        }
    }

    /// Counts the acknowledged records from `from` on as lost at the end. Neither they nor any
    /// later record of their strand was found.
    private void lostAtEnd(StrandState seen, int from, long deletedBelow) {
        Strand strand = seen.strand;
        for (int number = from; number < strand.sent(); number++) {
            if (strand.offset(number) != Strand.NEVER && strand.offset(number) >= deletedBelow) {
                lostAtEnd++;
                oldestLostNanos = Math.min(oldestLostNanos, strand.acknowledgedNanos(number));
            }
        }
    }

    /// Ends the pass, after every log has been read from its start to its end.
    void end() {
        partitions.forEach((partition, passed) -> {
            checkAcknowledgedOffsets(partition, passed.writers.values());
            for (StrandState seen : passed.writers.values()) {
                switch (seen.strand.keeping()) {
                    case ALL, NEWEST -> lostAtEnd(seen, seen.last + 1, passed.deletedBelow);
                    case LAST_OF_KEY -> checkLastRecordOfEachKey(seen);
                }
            }
        });
    }

    private void checkLastRecordOfEachKey(StrandState seen) {
        Strand strand = seen.strand;
        var done = new boolean[Numbered.KEYS];
        for (int number = strand.sent() - 1; number >= 0; number--) {
            int key = Numbered.key(strand, number);
            if (done[key] || strand.offset(number) == Strand.NEVER) {
                continue;
            }
            done[key] = true;
            int found = seen.lastOfKey[key];
            boolean deletedByTombstone =
                    Numbered.isTombstone(strand, number) && (found < 0 || concurrentWithCleaning);
            if (found < number && !deletedByTombstone) {
                addViolation(
                        "%s: record %d, the last of key %d, acknowledged at offset %d, is lost:"
                                + " the last one there is %d",
                        strand, number, key, strand.offset(number), found);
            }
        }
    }

    private void checkAcknowledgedOffsets(
            TopicPartition partition, Collection<StrandState> writers) {
        LongStream.Builder acknowledged = LongStream.builder();
        for (StrandState seen : writers) {
            long before = -1;
            for (int number = 0; number < seen.strand.sent(); number++) {
                long offset = seen.strand.offset(number);
                if (offset == Strand.NEVER) {
                    continue;
                }
                if (offset <= before) {
                    addViolation(
                            "%s: record %d acknowledged at offset %d, the one before at %d",
                            seen.strand, number, offset, before);
                }
                before = offset;
                acknowledged.add(offset);
            }
        }
        long[] offsets = acknowledged.build().sorted().toArray();
        for (int i = 1; i < offsets.length; i++) {
            if (offsets[i] == offsets[i - 1]) {
                addViolation("%s: two records acknowledged at offset %d", partition, offsets[i]);
            }
        }
    }

    Set<TopicPartition> partitions() {
        return partitions.keySet();
    }

    private PartitionState passed(TopicPartition partition) {
        return Objects.requireNonNull(partitions.get(partition), partition::toString);
    }

    private void addViolation(String format, Object... arguments) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add(String.format(Locale.ROOT, format, arguments));
        }
    }

    /// Returns the first violations that were found.
    public List<String> violations() {
        return List.copyOf(violations);
    }

    /// Returns the number of records read.
    public long records() {
        return records;
    }

    /// Returns the number of acknowledged records that are missing from the ends of strands in
    /// partitions without compaction.
    public long lostAtEnd() {
        return lostAtEnd;
    }

    /// Returns the nano time at which the oldest lost record was acknowledged.
    public long oldestLostNanos() {
        return oldestLostNanos;
    }
}
