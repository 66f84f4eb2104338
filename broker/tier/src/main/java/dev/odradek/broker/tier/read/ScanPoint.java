package dev.odradek.broker.tier.read;

import dev.odradek.log.remote.CountedSegment;

/// The start of the next batch to verify.
///
/// @param position its byte position in the segment
/// @param sizeBytes its size, or 0 if its header has not been seen
/// @param offsetMin the offset after the last valid batch before it, or the segment's start offset
record ScanPoint(
        CountedSegment segment, int position, int sizeBytes, long offsetMin, Origin origin) {
    /// The evidence that a batch starts at the position.
    enum Origin {
        /// The start of the segment, or the end of a valid batch.
        CERTAIN,
        /// An entry of the offset index, which has no checksum.
        INDEX,
        /// The length of a damaged batch that precedes the requested offset.
        DAMAGED_BATCH
    }

    /// @param position 0, or the position of an index entry
    static ScanPoint at(CountedSegment segment, int position) {
        return new ScanPoint(
                segment,
                position,
                0,
                segment.startOffset(),
                position == 0 ? Origin.CERTAIN : Origin.INDEX);
    }
}
