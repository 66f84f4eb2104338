package dev.odradek.broker.share;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.FileRecords;
import dev.odradek.log.LogSlice;

/// The batches of a slice that have acquired records.
///
/// @param slice owned by this
/// @param skippedBytes of batches before them
record AcquiredSlice(LogSlice slice, int skippedBytes, int sizeBytes) implements FileRecords {
    @Override
    public FileLease lease() {
        return slice.lease();
    }

    @Override
    public int position() {
        return slice.position() + skippedBytes;
    }

    @Override
    public void release() {
        slice.release();
    }
}
