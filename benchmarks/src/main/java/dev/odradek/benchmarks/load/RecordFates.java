package dev.odradek.benchmarks.load;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// The result and latency of each numbered record of one producer. Times are those of
/// [System#nanoTime].
///
/// Thread-safe.
public final class RecordFates {
    private static final class Fate {
        final long sentNanos;
        boolean isAcknowledged;
        boolean hasFailed;
        long latencyNanos = -1;

        Fate(long sentNanos) {
            this.sentNanos = sentNanos;
        }

        boolean isReceived() {
            return latencyNanos >= 0;
        }
    }

    private final List<Fate> fates = new ArrayList<>();

    /// Returns the number of the record.
    public synchronized int onSent(long nowNanos) {
        fates.add(new Fate(nowNanos));
        return fates.size() - 1;
    }

    public synchronized void onResult(int number, boolean isAcknowledged) {
        fates.get(number).isAcknowledged = isAcknowledged;
        fates.get(number).hasFailed = !isAcknowledged;
    }

    /// Only the first receipt of a record counts.
    public synchronized void onReceived(int number, long nowNanos) {
        Fate fate = fates.get(number);
        if (!fate.isReceived()) {
            fate.latencyNanos = nowNanos - fate.sentNanos;
        }
    }

    /// Whether the producer knows the result of each record that it has sent before this time.
    public synchronized boolean hasResultsBefore(long nanos) {
        return fates.stream()
                .allMatch(each -> each.sentNanos >= nanos || each.isAcknowledged || each.hasFailed);
    }

    /// Returns the latencies of the received records that were sent in a period, in ns.
    public synchronized long[] latencies(long fromNanos, long toNanos) {
        LongStream all = sent(fromNanos, toNanos).mapToLong(each -> each.latencyNanos);
        return all.filter(nanos -> nanos >= 0).sorted().toArray();
    }

    /// Counts the records of a period that were acknowledged, but not received.
    public synchronized long missing(long fromNanos, long toNanos) {
        return sent(fromNanos, toNanos)
                .filter(each -> each.isAcknowledged && !each.isReceived())
                .count();
    }

    /// Counts the records of a period for which the producer has reported an error.
    public synchronized long failed(long fromNanos, long toNanos) {
        return sent(fromNanos, toNanos).filter(each -> each.hasFailed).count();
    }

    private Stream<Fate> sent(long fromNanos, long toNanos) {
        return fates.stream()
                .filter(each -> each.sentNanos >= fromNanos && each.sentNanos < toNanos);
    }
}
