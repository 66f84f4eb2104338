package dev.odradek.broker.replica.usage;

/// Client traffic per second. Replication is not included in the bytes and records.
public record Rates(double bytesIn, double bytesOut, double recordsIn, double requests) {
    public static final Rates ZERO = new Rates(0, 0, 0, 0);

    public Rates plus(Rates other) {
        return new Rates(
                bytesIn + other.bytesIn,
                bytesOut + other.bytesOut,
                recordsIn + other.recordsIn,
                requests + other.requests);
    }

    Rates times(double factor) {
        return new Rates(
                bytesIn * factor, bytesOut * factor, recordsIn * factor, requests * factor);
    }

    /// Whether records flow. Requests do not count, because nodes exchange them constantly.
    public boolean hasRecords() {
        return bytesIn >= 1 || bytesOut >= 1;
    }
}
