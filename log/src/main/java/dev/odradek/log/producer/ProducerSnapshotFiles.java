package dev.odradek.log.producer;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The producer snapshot files of one log, by offset. Only the thread that holds the log's write
/// lock uses them.
public final class ProducerSnapshotFiles {
    private final Disk disk;
    private final TreeSet<Long> offsets = new TreeSet<>();
    private final Path directory;

    ProducerSnapshotFiles(Disk disk, Path directory) {
        this.disk = disk;
        this.directory = directory;
    }

    Path directory() {
        return directory;
    }

    /// Notes snapshot files that are on disk.
    public void addAll(Collection<Long> found) {
        offsets.addAll(found);
    }

    /// Hides a snapshot and the later ones from [ProducerStates#reload], which would delete them.
    ///
    /// @return their offsets, for [#addAll]; empty if there is no snapshot at `offset`
    public List<Long> setAsideFrom(long offset) {
        List<Long> later = contains(offset) ? List.copyOf(offsets.tailSet(offset)) : List.of();
        later.forEach(offsets::remove);
        return later;
    }

    public boolean isEmpty() {
        return offsets.isEmpty();
    }

    boolean contains(long offset) {
        return offsets.contains(offset);
    }

    /// Returns the highest offset, or 0 if there is no snapshot.
    long latest() {
        return offsets.isEmpty() ? 0 : offsets.last();
    }

    public List<Long> offsets() {
        return List.copyOf(offsets);
    }

    /// Returns the offsets in `[from, until)`.
    public List<Long> offsets(long from, long until) {
        return List.copyOf(offsets.subSet(from, until));
    }

    Path path(long offset) {
        return SegmentFiles.path(directory, offset, Kind.PRODUCER_SNAPSHOT);
    }

    byte[] read(long offset) throws IOException {
        return disk.read(path(offset));
    }

    /// See [ProducerSnapshot#read].
    boolean decode(long offset, Consumer<ProducerEntry> onEntry) throws IOException {
        return ProducerSnapshot.read(disk, path(offset), offset, onEntry);
    }

    /// Writes and syncs a snapshot of the state as of `offset`.
    public void add(long offset, byte[] content) throws IOException {
        write(offset, content, true);
    }

    Path write(long offset, byte[] content, boolean durably) throws IOException {
        Path file = path(offset);
        try (DiskFile out = disk.open(file, Disk.Access.WRITE)) {
            out.write(ByteBuffer.wrap(content), 0);
            out.truncate(content.length);
            if (durably) {
                out.force(true);
            }
        }
        offsets.add(offset);
        return file;
    }

    Path force(long offset) throws IOException {
        Path file = path(offset);
        disk.force(file);
        return file;
    }

    /// Deletes the snapshots that do not match a segment's base offset, except for the latest one
    /// if it is above all base offsets.
    public void deleteStrays(Collection<Segment> segments) throws IOException {
        Set<Long> bases = segments.stream().map(Segment::baseOffset).collect(Collectors.toSet());
        long lastBase = bases.stream().mapToLong(Long::longValue).max().orElse(-1);
        List<Long> strays = offsets.stream().filter(each -> !bases.contains(each)).toList();
        for (long stray : strays) {
            if (stray != strays.getLast() || stray < lastBase) {
                delete(stray);
            }
        }
    }

    /// Adds the `.deleted` suffix to the snapshot at the base offset of a deleted segment, if there
    /// is one. The caller deletes the renamed file later.
    public void markDeleted(long offset) throws IOException {
        if (offsets.remove(offset) && disk.exists(path(offset))) {
            disk.rename(
                    path(offset),
                    directory.resolve(
                            SegmentFiles.name(offset, Kind.PRODUCER_SNAPSHOT, Suffix.DELETED)));
        }
    }

    /// Deletes the snapshot at `offset` if it lists an open transaction.
    public void deleteIfInTransaction(long offset) throws IOException {
        var firstOffsets = new LongSummaryStatistics();
        if (contains(offset)
                && disk.exists(path(offset))
                && decode(offset, entry -> firstOffsets.accept(entry.transactionFirstOffset()))
                && firstOffsets.getMax() >= 0) {
            delete(offset);
        }
    }

    void deleteUpTo(long offset) throws IOException {
        deleteAll(offsets.headSet(offset, true));
    }

    void deleteAfter(long offset) throws IOException {
        deleteAll(offsets.tailSet(offset, false));
    }

    private void deleteAll(Collection<Long> selected) throws IOException {
        for (long offset : List.copyOf(selected)) {
            delete(offset);
        }
    }

    void delete(long offset) throws IOException {
        offsets.remove(offset);
        disk.delete(path(offset));
    }
}
