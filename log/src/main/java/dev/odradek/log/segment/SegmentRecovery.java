package dev.odradek.log.segment;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.index.TimeIndex;
import dev.odradek.log.index.TransactionIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Restores a [Segment] from its files at startup, in one of three ways: from the summary of a
/// clean shutdown ([#resume]), from the ends of its indexes ([#open]), or by rebuilding the indexes
/// from its batches ([#startRebuild]).
public final class SegmentRecovery {
    private SegmentRecovery() {}

    /// Summarizes a segment whose files are closed, for [#resume].
    public static SegmentSummary summarize(Segment segment) throws IOException {
        BatchFile file = segment.file();
        TimeIndex.Entry lastTime = segment.timeIndex().last();
        return new SegmentSummary(
                segment.baseOffset(),
                file.isCreated() ? expectedStamp(segment) : SegmentSummary.NOT_CREATED,
                segment.offsetIndex().count(),
                segment.offsetIndex().lastOffset(),
                segment.timeIndex().count(),
                lastTime.timestampMs(),
                lastTime.offset(),
                segment.transactionIndex().count());
    }

    /// A file that was shortened while in use must not match its summary.
    private static FileStamp expectedStamp(Segment segment) throws IOException {
        FileStamp found = segment.file().disk().stamp(segment.logFile());
        return new FileStamp(
                found.inode(),
                found.modifiedNs(),
                Math.max(found.sizeBytes(), segment.sizeBytes()));
    }

    /// Restores the segment from `summary`, without opening any file.
    ///
    /// @param active whether it is the last segment of its log
    /// @return false if the files differ from those that were summarized
    /// @throws java.nio.file.NoSuchFileException if one of them is missing
    public static boolean resume(Segment segment, SegmentSummary summary, boolean active)
            throws IOException {
        BatchFile file = segment.file();
        if (summary.log().equals(SegmentSummary.NOT_CREATED)) {
            file.createLater();
            return active;
        }
        if (!file.disk().stamp(segment.logFile()).equals(summary.log())
                || !segment.indexes().resume(summary)) {
            return false;
        }
        segment.reset(checkedSize(segment, summary.log().sizeBytes()));
        return true;
    }

    /// Restores the segment from its files. Reads only the ends of the offset and time indexes.
    ///
    /// @throws CorruptIndexException if an index must be rebuilt
    /// @throws java.nio.file.NoSuchFileException if an index is missing
    public static void open(Segment segment) throws IOException {
        int sizeBytes = checkedSize(segment, segment.file().disk().sizeBytes(segment.logFile()));
        try {
            segment.indexes().open(sizeBytes);
        } finally {
            // The size is valid even if the indexes are not.
            segment.reset(sizeBytes);
        }
    }

    /// Empties the indexes. The size is 0 until [Segment#indexed] is called for each batch.
    ///
    /// @param staged whether the old index files stay until [#commitRebuild]. Otherwise a crash
    ///   leaves incomplete indexes, so the next startup must not trust this segment
    public static void startRebuild(Segment segment, boolean staged) throws IOException {
        if (staged) {
            segment.file().paths().stageIndexes();
        }
        segment.indexes().clear();
        segment.reset(0);
    }

    /// Continues a rebuild at `position`. The damaged bytes before it stay part of the segment, so
    /// that reads fail there.
    public static void skipDamage(Segment segment, int position) {
        segment.extendTo(position);
    }

    /// Reads the transaction index from before a rebuild. An index that is rebuilt in place keeps
    /// its old entries after the new ones, which are equal up to the first damage.
    ///
    /// @return no entries if the file is invalid
    public static List<AbortedTransaction> readOldAborted(Segment segment) throws IOException {
        Disk disk = segment.file().disk();
        Path file =
                SegmentFiles.path(
                        segment.file().paths().directory(),
                        segment.baseOffset(),
                        SegmentFiles.Kind.TRANSACTION_INDEX);
        byte[] content = disk.exists(file) ? disk.read(file) : new byte[0];
        return Objects.requireNonNullElse(
                TransactionIndex.parse(content, segment.baseOffset(), Long.MAX_VALUE), List.of());
    }

    /// Prefers the entries from [#readOldAborted] to the rebuilt ones, because damage may hide
    /// markers or the first records of transactions.
    ///
    /// @param endOffset the offset after the segment
    public static void keepAborted(Segment segment, List<AbortedTransaction> old, long endOffset)
            throws IOException {
        TransactionIndex index = segment.transactionIndex();
        List<AbortedTransaction> rebuilt = index.entries();
        index.rewind();
        long markerOffset = -1;
        for (List<AbortedTransaction> entries : List.of(old, rebuilt)) {
            for (AbortedTransaction each : entries) {
                if (each.lastOffset() > markerOffset && each.lastOffset() < endOffset) {
                    index.append(each);
                    markerOffset = each.lastOffset();
                }
            }
        }
        index.releaseReserved();
    }

    /// Ends a staged rebuild: the new indexes, once durable, replace the old ones.
    public static void commitRebuild(Segment segment) throws IOException {
        segment.seal();
        segment.indexes().force();
        segment.file().paths().commitIndexes();
    }

    /// Truncates the file after the last indexed batch.
    public static void truncateUnindexed(Segment segment) throws IOException {
        segment.file().truncate(segment.sizeBytes());
    }

    /// Like [Segment#force], for when writeback may have failed in an earlier process: rewrites the
    /// cached pages of the indexes, and of the batches from `offset` on.
    public static void forceAgain(Segment segment, long offset) throws IOException {
        BatchFile file = segment.file();
        if (!file.isCreated()) {
            return;
        }
        long position = segment.positionOf(offset);
        file.forgetHandles();
        file.disk().rewriteAndForce(segment.logFile(), position);
        for (Path index : segment.indexes().files()) {
            file.disk().rewriteAndForce(index, 0);
        }
        segment.indexes().forced();
    }

    private static int checkedSize(Segment segment, long size) throws IOException {
        if (size > Integer.MAX_VALUE) {
            throw new IOException(
                    segment.logFile()
                            + " has "
                            + size
                            + " bytes, which exceeds the maximum of 2147483647");
        }
        return (int) size;
    }
}
