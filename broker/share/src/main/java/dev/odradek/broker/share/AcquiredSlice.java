package dev.odradek.broker.share;

import dev.odradek.base.disk.FileLease;
import dev.odradek.log.FileRecords;
import dev.odradek.log.LogSlice;
import java.io.IOException;

/// The part of a log slice whose batches contain acquired records.
///
/// @param slice the underlying slice, which this object owns
/// @param skippedBytes the size of the preceding batches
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
    public boolean isTruncated() {
        return slice.isTruncated();
    }

    @Override
    public void onDiskError(IOException error) {
        slice.onDiskError(error);
    }

    @Override
    public void release() {
        slice.release();
    }
}
