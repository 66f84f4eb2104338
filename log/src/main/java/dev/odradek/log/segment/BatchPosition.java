package dev.odradek.log.segment;

/// The location of a batch in a segment.
///
/// @param position the position of its first byte
/// @param sizeBytes its size, including the header
/// @param baseOffset the offset of its first record
/// @param lastOffset the offset of its last record
public record BatchPosition(int position, int sizeBytes, long baseOffset, long lastOffset) {}
