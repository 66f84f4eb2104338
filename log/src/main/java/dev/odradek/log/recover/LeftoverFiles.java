package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.segment.BatchFileScan;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Name;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Cleans up a partition directory after a shutdown or crash at any point, by completing or rolling
/// back interrupted deletions and swaps.
///
/// | file | meaning | action |
/// | --- | --- | --- |
/// | `.deleted` | awaiting deletion, or a temporary file of a segment repair | delete it |
/// | `.cleaned` | cleaning was in progress | delete the `.swap` files from its offset on, then this file |
/// | `.swap` | cleaning had finished | delete the segments that it replaces, then rename it |
/// | index without a segment | a deletion was interrupted, or the segment is lost; see [LostRecords] | delete it |
///
/// Each step is made durable before the next one depends on it, so this cleanup can itself be
/// interrupted at any point. The `.cleaned` files are deleted after the incomplete `.swap` files,
/// because without them those would look complete. Replaced segments are deleted before the rename,
/// so that they cannot reappear next to their replacement.
///
/// Source: Kafka 4.3.1 LogLoader.
public final class LeftoverFiles {
    private static final Logger log = LoggerFactory.getLogger(LeftoverFiles.class);

    private final Disk disk;
    private final Path directory;
    private final Trust trust;

    LeftoverFiles(Disk disk, Path directory, Trust trust) {
        this.trust = trust;
        this.disk = disk;
        this.directory = directory;
    }

    /// The files that remain in a partition directory after interrupted deletions and swaps have
    /// been cleaned up.
    ///
    /// @param segments the base offsets of the segments
    /// @param snapshots the offsets of the producer state snapshots
    /// @param orphans the index files without a `.log` file, for [#deleteOrphans]
    /// @param fileNames the names of all files, including the empty `.odradek-*` files
    record RemainingFiles(
            TreeSet<Long> segments,
            TreeSet<Long> snapshots,
            List<Name> orphans,
            List<String> fileNames) {
        Set<Long> orphanOffsets() {
            return orphans.stream().map(Name::offset).collect(Collectors.toSet());
        }
    }

    RemainingFiles cleanUp() throws IOException {
        long firstCleaned = Long.MAX_VALUE;
        List<Name> cleaned = new ArrayList<>();
        List<Name> swaps = new ArrayList<>();
        List<String> fileNames = disk.list(directory);
        for (String fileName : fileNames) {
            if (SegmentFiles.isPatch(fileName)) {
                disk.delete(directory.resolve(fileName));
            }
        }
        List<Name> found = parse(fileNames);
        boolean tidy = found.stream().allMatch(name -> name.suffix() == Suffix.NONE);
        if (!tidy) {
            completeDeletions(found, collectRemaining(fileNames));
        }
        for (Name name : found) {
            switch (name.suffix()) {
                case NONE -> {}
                case DELETED -> delete(name);
                case CLEANED -> {
                    firstCleaned = Math.min(firstCleaned, name.offset());
                    cleaned.add(name);
                }
                case SWAP -> swaps.add(name);
            }
        }
        for (Name swap : List.copyOf(swaps).reversed()) {
            if (swap.offset() >= firstCleaned) {
                delete(swap);
                swaps.remove(swap);
            }
        }
        if (!cleaned.isEmpty()) {
            disk.syncDirectory(directory);
        }
        for (Name name : cleaned) {
            delete(name);
        }
        for (Name swap : swaps) {
            if (swap.kind() == Kind.LOG) {
                deleteReplaced(swap);
            }
        }
        if (!swaps.isEmpty()) {
            disk.syncDirectory(directory);
        }
        for (Name swap : swaps) {
            log.info("Completing the interrupted swap of {}", path(swap));
            disk.rename(path(swap), SegmentFiles.path(directory, swap.offset(), swap.kind()));
        }
        if (!swaps.isEmpty()) {
            disk.syncDirectory(directory);
        }
        return collectRemaining(tidy ? fileNames : disk.list(directory));
    }

    /// Deletes the remaining indexes of segments whose `.log` file was renamed to `.deleted`. This
    /// must precede the deletion of the `.deleted` files, without which the indexes would look like
    /// the remains of lost segments.
    private void completeDeletions(List<Name> names, RemainingFiles files) throws IOException {
        boolean deletedAny = false;
        for (Name orphan : files.orphans()) {
            if (isBeingDeleted(
                    orphan, files.segments().lower(orphan.offset()) == null, trust, names)) {
                delete(orphan);
                deletedAny = true;
            }
        }
        if (deletedAny) {
            disk.syncDirectory(directory);
        }
    }

    /// Whether an index file has no `.log` file because the deletion of its segment was
    /// interrupted, and not because the segment was lost.
    ///
    /// @param isOldest whether no earlier segment exists
    /// @param names all files of the directory
    public static boolean isBeingDeleted(
            Name index, boolean isOldest, Trust trust, List<Name> names) {
        // If an index exists both with and without `.deleted`, the `.deleted` files belong to an
        // older version of the segment, which a repair or the cleaner has replaced. The oldest
        // segment is an exception after a crash, because retention may still have been deleting it.
        boolean wasReplaced =
                (!isOldest || trust == Trust.CLEAN_STOP)
                        && names.contains(new Name(index.offset(), index.kind(), Suffix.DELETED));
        return !wasReplaced
                && names.contains(new Name(index.offset(), Kind.LOG, Suffix.DELETED))
                && !names.contains(new Name(index.offset(), Kind.LOG, Suffix.SWAP));
    }

    /// Deletes the index files that have no `.log` file. Those of a lost segment stay if recovery
    /// has meanwhile created a one-byte `.log` file in its place.
    void deleteOrphans(RemainingFiles files) throws IOException {
        for (Name name : files.orphans()) {
            if (!files.segments().contains(name.offset())) {
                log.warn("Deleting orphaned index file {}, which has no segment", path(name));
                delete(name);
            }
        }
    }

    private static RemainingFiles collectRemaining(List<String> fileNames) {
        List<Name> names = parse(fileNames);
        var orphans = new ArrayList<Name>();
        var segments = new TreeSet<Long>();
        var snapshots = new TreeSet<Long>();
        for (Name name : names) {
            if (name.suffix() == Suffix.NONE) {
                switch (name.kind()) {
                    case LOG -> segments.add(name.offset());
                    case PRODUCER_SNAPSHOT -> snapshots.add(name.offset());
                    case OFFSET_INDEX, TIME_INDEX, TRANSACTION_INDEX -> {}
                }
            }
        }
        for (Name name : names) {
            boolean index =
                    name.kind() != Kind.LOG
                            && name.kind() != Kind.PRODUCER_SNAPSHOT
                            && name.suffix() == Suffix.NONE;
            if (index && !segments.contains(name.offset())) {
                orphans.add(name);
            }
        }
        return new RemainingFiles(segments, snapshots, orphans, fileNames);
    }

    /// Deletes the segments that a `.swap` file replaces. If the `.swap` file is damaged, their
    /// `.log` files are renamed to `.damaged` instead; see [DamagedFiles].
    private void deleteReplaced(Name swap) throws IOException {
        List<String> fileNames = disk.list(directory);
        // Ignore batches of the `.swap` file that reach into the active segment, which is never
        // cleaned. No CRC covers a base offset, and a damaged one could delete too many segments.
        NavigableSet<Long> later =
                collectRemaining(fileNames).segments().tailSet(swap.offset(), false);
        long offsetBound = later.isEmpty() ? Long.MAX_VALUE : later.last();
        long nextOffset = swap.offset() + 1;
        boolean isIntact = true;
        try (DiskFile file = disk.open(path(swap), Disk.Access.READ)) {
            int size = (int) Math.min(Integer.MAX_VALUE, file.sizeBytes());
            try (var scan = new BatchFileScan(file, 0, size, BatchFileScan.SCAN_CHUNK_BYTES)) {
                while (scan.next()) {
                    long batchEnd = scan.batch().nextOffset();
                    isIntact &= batchEnd >= nextOffset && batchEnd <= offsetBound;
                    if (batchEnd > swap.offset() && batchEnd <= offsetBound) {
                        nextOffset = batchEnd;
                    }
                }
            }
            isIntact &= hasOnlyValidBatches(file, size);
        }
        var damaged = new DamagedFiles(disk, directory, disk.lastModifiedMs(path(swap)));
        for (Name name : parse(fileNames)) {
            boolean replaced =
                    name.suffix() == Suffix.NONE
                            && name.offset() >= swap.offset()
                            && name.offset() < nextOffset
                            && !(name.kind() == Kind.PRODUCER_SNAPSHOT
                                    && name.offset() == swap.offset());
            if (replaced && !isIntact && name.kind() == Kind.LOG) {
                damaged.move(path(name));
            } else if (replaced) {
                delete(name);
            }
        }
    }

    private static boolean hasOnlyValidBatches(DiskFile file, int sizeBytes) throws IOException {
        try (var scan = new BatchFileScan(file, 0, sizeBytes, BatchFileScan.SCAN_CHUNK_BYTES)) {
            while (scan.next()) {
                if (!scan.verify()) {
                    return false;
                }
            }
            return !scan.hasEndedEarly();
        }
    }

    private static List<Name> parse(List<String> fileNames) {
        var names = new ArrayList<Name>();
        for (String fileName : fileNames) {
            Name name = SegmentFiles.parse(fileName);
            if (name != null
                    && fileName.equals(
                            SegmentFiles.name(name.offset(), name.kind(), name.suffix()))) {
                names.add(name);
            }
        }
        return names;
    }

    private void delete(Name name) throws IOException {
        disk.delete(path(name));
    }

    private Path path(Name name) {
        return directory.resolve(SegmentFiles.name(name.offset(), name.kind(), name.suffix()));
    }
}
