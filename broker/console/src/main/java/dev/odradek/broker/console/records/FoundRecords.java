package dev.odradek.broker.console.records;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// A queue of records, limited in number and size. One record may exceed the size limit.
final class FoundRecords {
    private final Deque<ScannedRecord> records = new ArrayDeque<>();
    private final int countMax;
    private final long bytesMax;
    private long bytes;

    FoundRecords(int countMax, long bytesMax) {
        this.countMax = countMax;
        this.bytesMax = bytesMax;
    }

    /// Returns an empty queue with the same limits.
    FoundRecords emptyCopy() {
        return new FoundRecords(countMax, bytesMax);
    }

    boolean isEmpty() {
        return records.isEmpty();
    }

    boolean isFull() {
        return records.size() >= countMax || bytes >= bytesMax;
    }

    void add(ScannedRecord record) {
        records.addLast(record);
        bytes += record.content().weightBytes();
    }

    ScannedRecord first() {
        return records.getFirst();
    }

    ScannedRecord removeFirst() {
        ScannedRecord record = records.removeFirst();
        bytes -= record.content().weightBytes();
        return record;
    }

    void clear() {
        records.clear();
        bytes = 0;
    }

    List<ScannedRecord> toList() {
        return List.copyOf(records);
    }
}
