package dev.odradek.broker.config.setting;

/// What this broker does about a setting. That the code does as its row says is tested.
public enum Standing {
    /// It does what the setting says.
    ACTED_ON,
    /// It does what the properties file says when the node starts. It may be changed at run time,
    /// and the node says once that this does nothing.
    ACTED_ON_AT_START,
    /// A controller does what the setting says. A broker has no use for it, and says so once when
    /// it starts.
    ACTED_ON_BY_CONTROLLERS,
    /// It knows the setting and does nothing about it yet; a start that sets it says so once.
    NOT_YET,
    /// The setting protects data or access and is not built yet; a start that sets it is refused.
    PROTECTS,
    /// Listeners that speak SASL do what the properties file says for each or for all of them when
    /// the node starts; others have no use for it.
    FOR_SASL_LISTENERS,
    /// Listeners that speak TLS do what it says; others have no use for it. A change at run time
    /// applies to new connections, except for the engine factory.
    FOR_TLS_LISTENERS
}
