package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A flushed, closed segment that is leased for a copy to remote storage. The receiver must call
/// [#close].
///
/// The lease opens the files itself instead of sharing the log's handles. They stay readable after
/// retention, a replica move or the deletion of the partition, although their paths do not, and
/// neither a read error nor an interrupt affects the log. A truncation changes the files in place;
/// see [#isIntact].
public final class ClosedSegment implements NextCopy, SegmentSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClosedSegment.class);

    private final LogState state;
    private final Segment segment;
    private final int truncations;
    private final long startOffset;
    private final long nextOffset;
    private final long maxTimestampMs;
    private final int sizeBytes;
    private final LeaderEpochs epochsUntilEnd;
    private final byte[] producerSnapshot;
    private final List<DiskFile> opened = new ArrayList<>();
    private final DiskFile records;
    private final Map<IndexType, DiskFile> indexes = new EnumMap<>(IndexType.class);

    /// The caller holds the segments lock.
    ///
    /// @param nextOffset the base offset of the next segment
    /// @param epochsUntilEnd the leader epochs that start below `nextOffset`
    /// @param producerSnapshot the producer state as of `nextOffset`
    ClosedSegment(
            LogState state,
            Segment segment,
            long nextOffset,
            LeaderEpochs epochsUntilEnd,
            byte[] producerSnapshot)
            throws IOException {
        this.state = state;
        this.segment = segment;
        this.truncations = state.truncations;
        this.startOffset = segment.baseOffset();
        this.nextOffset = nextOffset;
        this.maxTimestampMs = segment.largestTimestampMs();
        this.sizeBytes = segment.sizeBytes();
        this.epochsUntilEnd = epochsUntilEnd;
        this.producerSnapshot = producerSnapshot;
        try {
            this.records = open(segment.logFile());
            indexes.put(IndexType.OFFSET, open(segment.offsetIndex().file()));
            indexes.put(IndexType.TIMESTAMP, open(segment.timeIndex().file()));
            if (segment.transactionIndex().count() > 0) {
                indexes.put(IndexType.TRANSACTION, open(segment.transactionIndex().file()));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private DiskFile open(Path path) throws IOException {
        DiskFile file = state.environment.disk().open(path, Disk.Access.READ);
        opened.add(file);
        return file;
    }

    /// Returns the base offset. It may be below the requested offset and the log start offset.
    public long startOffset() {
        return startOffset;
    }

    /// Returns the offset before the base offset of the next segment, so that copies leave no gap
    /// even if compaction has removed the last records.
    public long endOffset() {
        return nextOffset - 1;
    }

    /// Returns the time of the newest record in epoch ms; see [Segment#largestTimestampMs].
    public long maxTimestampMs() {
        return maxTimestampMs;
    }

    /// Returns the size of the records, which is 0 if compaction has removed all of them.
    public int sizeBytes() {
        return sizeBytes;
    }

    /// Returns the leader epochs of the segment's offsets in ascending order; at least one.
    public List<EpochEntry> epochs() {
        return epochsUntilEnd.truncateFromStart(startOffset).entries();
    }

    /// Whether the segment has no [IndexType#TRANSACTION] index.
    public boolean transactionIndexEmpty() {
        return !indexes.containsKey(IndexType.TRANSACTION);
    }

    /// Whether the log has not been truncated since the lease began. Check this after the copy:
    /// otherwise it may hold bytes of other records, and must not be recorded as finished.
    public boolean isIntact() {
        return state.truncations == truncations;
    }

    private void checkIntact() throws IOException {
        if (!isIntact()) {
            throw new IOException(records.path() + " was truncated during the copy");
        }
    }

    /// Checks the CRC and the offsets of every batch, because the other replicas delete their
    /// records once this segment is copied. Blocking.
    ///
    /// @throws DamagedSegmentException if a batch is invalid; the damage has been reported
    public void verify() throws IOException {
        try (BatchFileScan scan = segment.scan(records, sizeBytes)) {
            while (scan.nextWhole()) {
                segment.checkBelow(scan.position(), scan.batch().lastOffset(), nextOffset);
            }
            scan.checkIntact();
        } catch (DamagedSegmentException e) {
            checkIntact();
            state.health.report(e);
            throw e;
        }
    }

    @Override
    public DiskFile records() {
        return records;
    }

    /// Fails after a truncation. A store reads the indexes after the records, so it does not
    /// complete a copy of mixed bytes, which a restore could otherwise find.
    @Override
    public byte @Nullable [] index(IndexType type) throws IOException {
        byte[] index =
                switch (type) {
                    case PRODUCER_SNAPSHOT -> producerSnapshot.clone();
                    case LEADER_EPOCH -> EpochCheckpoint.encode(epochsUntilEnd.entries());
                    case OFFSET, TIMESTAMP, TRANSACTION -> {
                        DiskFile file = indexes.get(type);
                        yield file == null ? null : content(file);
                    }
                };
        checkIntact();
        return index;
    }

    private static byte[] content(DiskFile file) throws IOException {
        var bytes = ByteBuffer.allocate(Math.toIntExact(file.sizeBytes()));
        if (file.read(bytes, 0) < bytes.capacity()) {
            throw new EOFException(file.path() + " was truncated during the copy");
        }
        return bytes.array();
    }

    @Override
    public Path recordsPath() {
        return records.path();
    }

    @Override
    public @Nullable Path indexPath(IndexType type) {
        if (type == IndexType.PRODUCER_SNAPSHOT) {
            return SegmentFiles.path(state.directory, nextOffset, Kind.PRODUCER_SNAPSHOT);
        }
        DiskFile file = indexes.get(type);
        return file == null ? null : file.path();
    }

    /// Closes the files. May block on the disk if they were deleted meanwhile.
    @Override
    public void close() {
        for (DiskFile file : opened) {
            try {
                file.close();
            } catch (IOException e) {
                log.warn("Failed to close {} after copying it: {}", file.path(), e.toString());
            }
        }
        opened.clear();
    }

    @Override
    public String toString() {
        return "ClosedSegment(" + recordsPath() + ", " + sizeBytes + " bytes)";
    }
}
