package dev.odradek.broker.replica;

import static java.util.Objects.requireNonNull;

import dev.odradek.log.LogSlice;
import dev.odradek.sim.SimDisk;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.Arrays;

/// Lets records change in flight as they do with `sendfile`: a response refers to the pages of its
/// file until it is read. A truncation detaches the later pages with their content. The page that
/// it divides stays shared, and shows zeros or whatever is appended next.
final class SharedPages {
    private final int pageBytes;
    private final int batchBytes;
    private final boolean isKafka;
    private int stalledBroker = -1;
    private long stallMs;

    /// @param batchBytes the size of every batch
    /// @param isKafka whether senders overwrite shared pages
    SharedPages(int pageBytes, int batchBytes, boolean isKafka) {
        this.pageBytes = pageBytes;
        this.batchBytes = batchBytes;
        this.isKafka = isKafka;
    }

    /// Makes a broker read its next records late.
    void stall(int broker, long ms) {
        stalledBroker = broker;
        stallMs = ms;
    }

    /// Returns the time for which a broker leaves the records unread that are being sent to it.
    long unreadMs(int broker) {
        if (broker != stalledBroker) {
            return 0;
        }
        stalledBroker = -1;
        return stallMs;
    }

    /// Returns the task that updates `records`, a copy of the slice, when they are read.
    Runnable send(SimDisk disk, LogSlice slice, ByteBuf records) {
        if (!isKafka) {
            slice.onZeroCopy();
        }
        Path file = slice.lease().file().path();
        byte[] sent = requireNonNull(disk.peek(file));
        long inode = disk.peekInode(file);
        return () -> {
            if (slice.isTruncated() && disk.peek(file) instanceof byte[] now) {
                int cut = Arrays.mismatch(sent, now) / batchBytes * batchBytes;
                int pageEnd = Math.ceilDiv(cut, pageBytes) * pageBytes;
                int until = Math.min(pageEnd, slice.position() + slice.sizeBytes());
                int sharedUntil = disk.peekInode(file) == inode ? now.length : cut;
                for (int at = Math.max(cut, slice.position()); at < until; at++) {
                    records.setByte(at - slice.position(), at < sharedUntil ? now[at] : 0);
                }
            }
        };
    }
}
