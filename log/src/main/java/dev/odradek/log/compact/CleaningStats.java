package dev.odradek.log.compact;

/// The statistics of one compaction run. Written only by that run and read after it has finished.
public final class CleaningStats {
    long scannedBytes;
    long readBytes;
    long writtenBytes;
    long recordsRead;
    long recordsKept;
    long keylessRecords;
    int segmentsRead;
    int segmentsWritten;
    double bufferUtilization;
    long elapsedMs;

    CleaningStats() {}

    /// Returns how many bytes of the log's dirty section were read to build the offset map.
    public long scannedBytes() {
        return scannedBytes;
    }

    /// Returns how many bytes were read while rewriting segments.
    public long readBytes() {
        return readBytes;
    }

    public long writtenBytes() {
        return writtenBytes;
    }

    /// Returns the number of records without a key in the dirty part. A compacted topic should have
    /// none.
    public long keylessRecords() {
        return keylessRecords;
    }

    /// Returns the utilization of the offset map, from 0 to 1.
    public double bufferUtilization() {
        return bufferUtilization;
    }

    public long elapsedMs() {
        return elapsedMs;
    }

    /// Returns the total bytes read and written so far.
    long ioBytes() {
        return scannedBytes + readBytes + writtenBytes;
    }

    @Override
    public String toString() {
        return segmentsRead
                + " segments into "
                + segmentsWritten
                + ", "
                + readBytes
                + " bytes into "
                + writtenBytes
                + ", "
                + recordsRead
                + " records into "
                + recordsKept
                + ", "
                + scannedBytes
                + " bytes scanned for the offset map, in "
                + elapsedMs
                + " ms";
    }
}
