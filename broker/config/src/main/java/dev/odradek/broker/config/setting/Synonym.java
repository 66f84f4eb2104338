package dev.odradek.broker.config.setting;

/// A broker setting that supplies the default of a topic or group setting.
///
/// @param name the name of the broker setting
/// @param factor the multiplier that converts its unit, such as hours to milliseconds
public record Synonym(String name, long factor) {}
