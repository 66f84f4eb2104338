package dev.odradek.broker.repair;

/// @param intervalMs the time between the starts of two scrubs
/// @param bytesPerSecond the budget of each log directory; 0 if nothing is verified
record ScrubSettings(long intervalMs, long bytesPerSecond) {
    static final ScrubSettings OFF = new ScrubSettings(Long.MAX_VALUE, 0);

    boolean isEnabled() {
        return bytesPerSecond > 0;
    }
}
