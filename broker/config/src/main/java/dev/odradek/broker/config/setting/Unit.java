package dev.odradek.broker.config.setting;

/// The unit of a numeric setting.
public enum Unit {
    NONE(""),
    BYTES("bytes"),
    BYTES_PER_SECOND("bytes per second"),
    MILLISECONDS("ms"),
    SECONDS("seconds"),
    MINUTES("minutes"),
    HOURS("hours");

    private final String symbol;

    Unit(String symbol) {
        this.symbol = symbol;
    }

    /// The unit as written after a number, such as `ms`; empty for a plain count.
    public String symbol() {
        return symbol;
    }
}
