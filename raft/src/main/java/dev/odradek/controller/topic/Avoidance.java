package dev.odradek.controller.topic;

/// The reasons for which new partitions avoid a broker, the weakest first.
public enum Avoidance {
    SLOW,
    FULL,
    LACKS_LISTENER,
    UNREACHABLE,
    DRAINED,
    /// Dead, or fenced and avoided for another reason.
    DOWN
}
