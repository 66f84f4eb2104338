package dev.odradek.groups.offsets;

/// The broker settings that apply to committed offsets.
///
/// @param metadataCharsMax `offset.metadata.max.bytes`; counted in UTF-16 units, as Kafka does
/// @param retentionMs `offsets.retention.minutes`
/// @param retentionCheckMs `offsets.retention.check.interval.ms`
public record CommittedOffsetSettings(
        int metadataCharsMax, long retentionMs, long retentionCheckMs) {}
