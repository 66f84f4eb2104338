package dev.odradek.broker.config;

/// A role in `process.roles`.
public enum NodeRole {
    BROKER,
    CONTROLLER
}
