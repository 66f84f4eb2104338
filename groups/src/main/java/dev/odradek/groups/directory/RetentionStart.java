package dev.odradek.groups.directory;

/// The point from which the retention of a group's committed offsets is measured. Source: KIP-211.
public sealed interface RetentionStart {
    /// The retention period of each offset starts at its commit time.
    record Commit() implements RetentionStart {}

    /// The retention period of all offsets starts when the group became empty.
    record Since(long wallMs) implements RetentionStart {}

    /// No offset expires in the group's current state.
    record Never() implements RetentionStart {}
}
