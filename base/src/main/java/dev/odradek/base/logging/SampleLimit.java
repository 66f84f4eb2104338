package dev.odradek.base.logging;

/// Admits the `first` messages, and after that one message in `every`.
final class SampleLimit implements LogLimit {
    private final long first;
    private final long every;
    private long count;
    private long lastAdmitted;

    SampleLimit(long first, long every) {
        this.first = first;
        this.every = every;
    }

    @Override
    public synchronized long admit(Object key) {
        count++;
        if (count > first && count % every != 0) {
            return SUPPRESS;
        }
        long suppressed = count - lastAdmitted - 1;
        lastAdmitted = count;
        return suppressed;
    }
}
