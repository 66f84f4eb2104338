package dev.odradek.compat.traffic;

import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;

/// The sequence of records that one writer sends to one partition, numbered from 0, with the
/// outcome of each.
///
/// Threads: shared by the writer, its producer and a reader; guarded by its own lock.
public final class Strand {
    /// The offset and time of a record that has not been acknowledged.
    static final long NEVER = -1;

    private final int writer;
    private final TopicPartition partition;
    private final Keeping keeping;
    private long[] offsets = new long[1 << 10];
    private long[] nanos = new long[1 << 10];
    private long[] dueNanos = new long[1 << 10];
    private int sent;
    private int acknowledged;

    Strand(int writer, TopicPartition partition, Keeping keeping) {
        this.writer = writer;
        this.partition = partition;
        this.keeping = keeping;
    }

    int writer() {
        return writer;
    }

    public TopicPartition partition() {
        return partition;
    }

    Keeping keeping() {
        return keeping;
    }

    /// Allocates the next record number.
    ///
    /// @param due the nano time at which the record should be sent
    synchronized int next(long due) {
        if (sent == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * sent);
            nanos = Arrays.copyOf(nanos, 2 * sent);
            dueNanos = Arrays.copyOf(dueNanos, 2 * sent);
        }
        offsets[sent] = NEVER;
        nanos[sent] = NEVER;
        dueNanos[sent] = due;
        return sent++;
    }

    /// Records the broker's acknowledgment of record `number`.
    synchronized void acknowledge(int number, long offset, long nanoTime) {
        offsets[number] = offset;
        nanos[number] = nanoTime;
        acknowledged++;
    }

    /// Returns the number of records sent, which is also the next record number.
    public synchronized int sent() {
        return sent;
    }

    /// Returns the number of acknowledged records.
    public synchronized int acknowledged() {
        return acknowledged;
    }

    /// The offset at which record `number` was acknowledged, or [#NEVER].
    synchronized long offset(int number) {
        return offsets[number];
    }

    synchronized boolean isAcknowledged(int number) {
        return number < sent && offsets[number] != NEVER;
    }

    /// Returns the nano times of all acknowledgments, ordered by record number.
    synchronized long[] acknowledgements() {
        return Arrays.stream(nanos, 0, sent).filter(at -> at != NEVER).toArray();
    }

    /// Returns the nano time at which record `number` was acknowledged, or [#NEVER].
    synchronized long acknowledgedNanos(int number) {
        return nanos[number];
    }

    synchronized long dueNanos(int number) {
        return dueNanos[number];
    }

    @Override
    public String toString() {
        return "writer " + writer + " in " + partition;
    }
}
