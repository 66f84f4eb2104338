package dev.odradek.broker.telemetry;

/// The plug-ins that receive client metrics. Called on any thread; they may block.
public interface ReceiverPlugins {
    /// Passes a push to each plug-in.
    ///
    /// @return false if a plug-in failed, which is logged; later plug-ins have then not seen the
    ///   push
    boolean export(Push push);
}
