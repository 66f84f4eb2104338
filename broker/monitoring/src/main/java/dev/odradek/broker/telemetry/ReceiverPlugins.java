package dev.odradek.broker.telemetry;

/// The plug-ins that receive client metrics. Called on any thread; they may block.
public interface ReceiverPlugins {
    /// Passes a push to each plug-in, also after another has failed.
    ///
    /// @return false if any plug-in failed, which is logged
    boolean export(Push push);
}
