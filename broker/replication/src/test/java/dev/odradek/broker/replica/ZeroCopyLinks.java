package dev.odradek.broker.replica;

import dev.odradek.log.LogSlice;
import dev.odradek.sim.SharedPages;
import dev.odradek.sim.SimDisk;
import io.netty.buffer.ByteBuf;
import java.util.Optional;

/// Sends the records of a [ReplicaCluster] as [SharedPages], and lets a broker read them late.
final class ZeroCopyLinks {
    private final int pageBytes;
    private final boolean isKafka;
    private int stalledBroker = -1;
    private long stallMs;

    /// @param isKafka whether senders overwrite shared pages
    ZeroCopyLinks(int pageBytes, boolean isKafka) {
        this.pageBytes = pageBytes;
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

    /// @param records a copy of the slice
    Optional<SharedPages> send(SimDisk disk, LogSlice slice, ByteBuf records) {
        if (!isKafka) {
            slice.onZeroCopy();
        }
        return disk.sharePages(slice.lease().file().path(), slice.position(), records, pageBytes);
    }
}
