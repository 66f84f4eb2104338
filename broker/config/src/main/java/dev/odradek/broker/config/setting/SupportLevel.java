package dev.odradek.broker.config.setting;

/// The extent to which this broker implements a setting. A test checks that the code matches each
/// declared level.
public enum SupportLevel {
    /// The setting is fully implemented.
    SUPPORTED,
    /// The setting is read when a listener is set up. A dynamic update applies to the listeners
    /// that dynamic updates add, and the node warns once that it has no effect on the others.
    FOR_NEW_LISTENERS,
    /// The setting applies to controllers. A broker-only node ignores it and warns once at startup.
    FOR_CONTROLLERS,
    /// The setting is validated but has no effect, for the reason in [Setting#noEffectReason]. If
    /// it is set, the node warns once at startup.
    NO_EFFECT,
    /// The setting applies to SASL listeners only, per listener or for all of them, and is updated
    /// like [#FOR_NEW_LISTENERS].
    FOR_SASL_LISTENERS,
    /// The setting applies to TLS listeners only. A dynamic update applies to new connections,
    /// except for the engine factory.
    FOR_TLS_LISTENERS
}
