package dev.odradek.log.index;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// An index file on a simulated disk, and the calls made to that disk.
final class SimulatedIndexFile implements AutoCloseable {
    static final Path PATH = Path.of("/index");

    final SimDisk disk = new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY);
    final List<DiskCall> calls = new ArrayList<>();
    private final HandleCache handles = new HandleCache(disk.mount(), 10);

    SimulatedIndexFile() {
        disk.onCall((call, _) -> calls.add(call));
    }

    OffsetIndex offsetIndex(long baseOffset) {
        return new OffsetIndex(handles, () -> PATH, baseOffset);
    }

    TimeIndex timeIndex(long baseOffset) {
        return new TimeIndex(handles, () -> PATH, baseOffset);
    }

    TransactionIndex transactionIndex() {
        return new TransactionIndex(handles, () -> PATH);
    }

    byte[] content() {
        return requireNonNull(disk.peek(PATH), "the file exists");
    }

    /// Replaces the content in place, without syncing it.
    void write(byte[] content) throws IOException {
        try (DiskFile file = disk.mount().open(PATH, Disk.Access.WRITE)) {
            file.truncate(0);
            file.write(ByteBuffer.wrap(content), 0);
        }
    }

    /// Whether a power cut would keep the content, once the name is synced.
    boolean isDurable() throws IOException {
        disk.mount().syncDirectory(Path.of("/"));
        return Arrays.equals(disk.durable(PATH), content());
    }

    @Override
    public void close() {
        handles.close();
    }
}
