package dev.odradek.broker.telemetry;

/// The user's classes that want what clients push. Any thread; they may block.
public interface PluggedReceivers {
    /// Hands a push to each of them.
    ///
    /// @return false when one has failed, which is logged; those behind it have not seen the push
    boolean take(Push push);
}
