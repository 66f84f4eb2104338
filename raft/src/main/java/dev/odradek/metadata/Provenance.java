package dev.odradek.metadata;

/// The position of an image in the metadata log, given by its last record.
///
/// @param offset the offset of the last included record, or -1
/// @param epoch the epoch of that record's batch, or -1
/// @param timestampMs the time at which the leader appended that batch, or -1
public record Provenance(long offset, int epoch, long timestampMs) {
    public static final Provenance NONE = new Provenance(-1, -1, -1);
}
