package dev.odradek.sim;

import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.ResidentReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// An open file. It stays readable after it has been unlinked.
final class SimOpenFile implements DiskFile {
    private final SimDisk disk;
    private final SimMount mount;
    private final Path path;
    private final SimFile file;
    private final boolean readOnly;
    private int seenFailures;
    private boolean closed;

    SimOpenFile(SimDisk disk, SimMount mount, Path path, SimFile file, boolean readOnly) {
        this.disk = disk;
        this.mount = mount;
        this.path = path;
        this.file = file;
        this.readOnly = readOnly;
        this.seenFailures = file.failedWrites.seenAtOpen();
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        ResidentReads.check(this, position, Math.max(1, target.remaining()));
        awaitPages(position, target.remaining());
        return mount.callInMemory(
                DiskCall.READ,
                path,
                position,
                () -> {
                    checkOpen(false);
                    if (file.load(position, target.remaining())) {
                        disk.waited(path);
                    }
                    return file.read(target, position);
                });
    }

    /// Waits for the device if a part of the range is not in the page cache.
    private void awaitPages(long position, long sizeBytes) {
        boolean isCold;
        synchronized (disk) {
            isCold = file.isCold(position, sizeBytes);
        }
        if (isCold) {
            disk.beforeAccess(DiskCall.READ, path);
            disk.afterAccess(DiskCall.READ, path);
        }
    }

    @Override
    public boolean isResident(long position, long sizeBytes) {
        synchronized (disk) {
            return disk.isProbeBroken() || file.isResident(position, sizeBytes);
        }
    }

    @Override
    public void load(long position, long sizeBytes) throws IOException {
        awaitPages(position, sizeBytes);
        mount.callInMemory(
                DiskCall.READ,
                path,
                position,
                () -> {
                    checkOpen(false);
                    if (file.load(position, sizeBytes)) {
                        disk.waited(path);
                    }
                    return true;
                });
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        disk.beforeAccess(DiskCall.WRITE, path);
        writeNow(source, position);
        disk.afterAccess(DiskCall.WRITE, path);
    }

    private void writeNow(ByteBuffer source, long position) throws IOException {
        synchronized (disk) {
            byte[] bytes = new byte[source.remaining()];
            source.duplicate().get(bytes);
            var crc = new CRC32C();
            crc.update(bytes);
            DiskError error =
                    disk.begin(mount, DiskCall.WRITE, path, position * 31 + crc.getValue());
            checkOpen(true);
            int written = disk.bytesOfWrite(bytes.length, error);
            long added = file.links == 0 ? 0 : position + written - file.sizeBytes();
            if (added > 0) {
                long room = file.volume.allocate(added);
                if (room < added) {
                    written = (int) Math.max(0, written - (added - room));
                    error = DiskError.NO_SPACE;
                }
            }
            file.write(
                    written == bytes.length ? bytes : java.util.Arrays.copyOf(bytes, written),
                    position);
            file.modifiedMs = disk.clock().wallMs();
            source.position(source.position() + written);
            if (error != null) {
                throw error.exception();
            }
            disk.end(mount, DiskCall.WRITE, path);
        }
    }

    @Override
    public long write(ByteBuffer[] sources, long position) throws IOException {
        long at = position;
        for (ByteBuffer source : sources) {
            int bytes = source.remaining();
            write(source, at);
            at += bytes;
        }
        return at - position;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        disk.beforeAccess(DiskCall.FORCE, path);
        forceNow();
        disk.afterAccess(DiskCall.FORCE, path);
    }

    private void forceNow() throws IOException {
        synchronized (disk) {
            DiskError error = disk.begin(mount, DiskCall.FORCE, path, 0);
            checkOpen(false);
            if (error == null) {
                file.force();
            } else {
                file.failForce(disk.random());
                disk.failedWrites().add();
            }
            if (file.failedWrites.hasUnseen(seenFailures)) {
                seenFailures = file.failedWrites.report();
                throw (error == null ? DiskError.INPUT_OUTPUT : error).syncException();
            }
            disk.end(mount, DiskCall.FORCE, path);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        mount.call(
                DiskCall.TRUNCATE,
                path,
                sizeBytes,
                () -> {
                    checkOpen(true);
                    int before = file.sizeBytes();
                    file.truncate(sizeBytes);
                    if (file.links > 0) {
                        file.volume.allocate(file.sizeBytes() - before);
                    }
                    file.modifiedMs = disk.clock().wallMs();
                    return true;
                });
    }

    @Override
    public long sizeBytes() throws IOException {
        return mount.callInMemory(
                DiskCall.LOOK,
                path,
                0,
                () -> {
                    checkOpen(false);
                    return (long) file.sizeBytes();
                });
    }

    /// Does not throw after a crash, because the files of a crashed node are closed anyway.
    @Override
    public void close() {
        synchronized (disk) {
            closed = true;
            mount.onClosed(this);
        }
    }

    private void checkOpen(boolean forWriting) throws ClosedChannelException {
        if (closed) {
            throw new ClosedChannelException();
        }
        if (forWriting && readOnly) {
            throw new NonWritableChannelException();
        }
    }
}
