package dev.odradek.broker.config.setting;

/// The importance of a setting for a typical installation.
public enum Importance {
    HIGH,
    MEDIUM,
    LOW
}
