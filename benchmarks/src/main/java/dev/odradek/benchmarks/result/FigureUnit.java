package dev.odradek.benchmarks.result;

/// The unit of a figure, and whether higher or lower is better.
public enum FigureUnit {
    CPU_SECONDS("CPU s", false),
    CPU_SECONDS_PER_GB("CPU s/GB", false),
    CPU_MICROS_PER_REQUEST("CPU µs/request", false),
    CPU_MICROS_PER_RECORD("CPU µs/record", false),
    CPU_MICROS_PER_CONNECTION("CPU µs/connection", false),
    PERCENT_OF_A_CORE("% of a core", false),
    PERCENT_MORE("% more", false),
    CALLS_PER_REQUEST("calls/request", false),
    BYTES_PER_REQUEST("B/request", false),
    SECONDS("s", false),
    MILLIS("ms", false),
    ROUND_TRIPS("round trips", false),
    BYTES("B", false),
    MIB("MiB", false),
    COUNT("", false),
    FACTOR("times", false),
    DISK_MB_PER_SECOND("MB/s", false),
    DISK_WRITES_PER_SECOND("writes/s", false),
    ENTRIES("entries", true),
    MB_PER_SECOND("MB/s", true),
    REQUESTS_PER_SECOND("requests/s", true),
    RECORDS_PER_SECOND("records/s", true),
    COMMITS_PER_SECOND("commits/s", true);

    private final String symbol;
    private final boolean moreIsBetter;

    FigureUnit(String symbol, boolean moreIsBetter) {
        this.symbol = symbol;
        this.moreIsBetter = moreIsBetter;
    }

    /// Returns the unit's symbol, which is empty for a plain count.
    public String symbol() {
        return symbol;
    }

    /// Returns whether higher values are better.
    public boolean moreIsBetter() {
        return moreIsBetter;
    }
}
