package dev.odradek.groups.directory;

/// The point from which the retention of a group's committed offsets is measured. Source: KIP-211.
public sealed interface RetentionStart {
    /// Each offset is retained from its own commit time.
    record Commit() implements RetentionStart {}

    /// All offsets are retained from the time that the group became empty.
    record Since(long wallMs) implements RetentionStart {}

    /// No offset expires in the group's current state.
    record Never() implements RetentionStart {}
}
