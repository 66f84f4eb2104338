package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.checkpoint.Mark.Durability;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets and clears the [Mark]s of a partition directory.
public record Marks(Disk disk, Path directory) {
    private static final Logger log = LoggerFactory.getLogger(Marks.class);

    public boolean isSet(Mark mark) {
        return disk.exists(file(mark, Mark.NONE));
    }

    /// See [Mark#offsetIn].
    public long offset(Mark mark) throws IOException {
        return mark.offsetIn(disk.list(directory));
    }

    public void set(Mark mark) throws IOException {
        set(mark, Mark.NONE);
    }

    public void set(Mark mark, long offset) throws IOException {
        try {
            try (DiskFile created = disk.open(file(mark, offset), Disk.Access.WRITE)) {
                if (mark.durability == Durability.REQUIRED) {
                    created.force(true);
                }
            }
            sync(mark);
        } catch (IOException e) {
            if (mark.durability != Durability.UNLESS_FULL
                    || DiskFailureKind.of(e) != DiskFailureKind.FULL) {
                throw e;
            }
            log.warn(
                    "Failed to create {}; free space so that the log is repaired before the next restart: {}",
                    file(mark, offset),
                    e.toString());
        }
    }

    public void clear(Mark mark) throws IOException {
        clear(mark, Mark.NONE);
    }

    public void clear(Mark mark, long offset) throws IOException {
        disk.delete(file(mark, offset));
        sync(mark);
    }

    /// Sets a mark, and then clears it at all other offsets.
    ///
    /// @param offset [Mark#NONE] to leave none
    public void replace(Mark mark, long offset) throws IOException {
        if (offset != Mark.NONE) {
            set(mark, offset);
        }
        for (long other : mark.offsetsIn(disk.list(directory))) {
            if (other != offset) {
                disk.delete(file(mark, other));
            }
        }
        sync(mark);
    }

    /// Changes the offset of a mark atomically.
    ///
    /// @return false if there is no mark at `from`
    public boolean move(Mark mark, long from, long to) throws IOException {
        boolean exists = disk.exists(file(mark, from));
        if (exists) {
            disk.rename(file(mark, from), file(mark, to));
            sync(mark);
        }
        return exists;
    }

    private void sync(Mark mark) throws IOException {
        if (mark.durability != Durability.UNSYNCED) {
            disk.syncDirectory(directory);
        }
    }

    private Path file(Mark mark, long offset) {
        return directory.resolve(offset == Mark.NONE ? mark.fileName() : mark.fileName() + offset);
    }
}
