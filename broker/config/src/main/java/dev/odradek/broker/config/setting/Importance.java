package dev.odradek.broker.config.setting;

/// How much most installations care.
public enum Importance {
    HIGH,
    MEDIUM,
    LOW
}
