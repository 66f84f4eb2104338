package dev.odradek.raft.store;

import dev.odradek.raft.record.OffsetAndEpoch;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The name of a snapshot file: `<end offset, 20 digits>-<epoch, 10 digits>.checkpoint`. A file
/// that is being written has an extra part after the epoch and ends in `.checkpoint.part`. A file
/// that is marked for deletion ends in `.checkpoint.deleted`. Source: Kafka class Snapshots.
///
/// @param kind the state that the suffix indicates
public record SnapshotName(OffsetAndEpoch id, Kind kind) {
    private static final int OFFSET_DIGITS = 20;
    private static final int EPOCH_DIGITS = 10;
    private static final int ID_CHARS = OFFSET_DIGITS + 1 + EPOCH_DIGITS;
    private static final String COMPLETE_SUFFIX = ".checkpoint";
    private static final String PARTIAL_SUFFIX = ".checkpoint.part";
    private static final String DELETED_SUFFIX = ".checkpoint.deleted";

    /// The state of a snapshot file.
    public enum Kind {
        COMPLETE,
        PARTIAL,
        DELETED
    }

    /// Returns the name of a complete snapshot.
    public static String of(OffsetAndEpoch id) {
        return idOf(id) + COMPLETE_SUFFIX;
    }

    /// Returns the name of a snapshot that is being written.
    ///
    /// @param uniqueSuffix distinguishes the files of different writers
    public static String partial(OffsetAndEpoch id, String uniqueSuffix) {
        return idOf(id) + "-" + uniqueSuffix + PARTIAL_SUFFIX;
    }

    /// @return null if the name is not a snapshot name
    public static @Nullable SnapshotName parse(String fileName) {
        Kind kind;
        if (fileName.endsWith(PARTIAL_SUFFIX)) {
            kind = Kind.PARTIAL;
        } else if (fileName.endsWith(DELETED_SUFFIX)) {
            kind = Kind.DELETED;
        } else if (fileName.endsWith(COMPLETE_SUFFIX)) {
            kind = Kind.COMPLETE;
        } else {
            return null;
        }
        if (fileName.length() < ID_CHARS || fileName.charAt(OFFSET_DIGITS) != '-') {
            return null;
        }
        try {
            long offset = Long.parseLong(fileName.substring(0, OFFSET_DIGITS));
            int epoch = Integer.parseInt(fileName.substring(OFFSET_DIGITS + 1, ID_CHARS));
            return new SnapshotName(new OffsetAndEpoch(offset, epoch), kind);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static String idOf(OffsetAndEpoch id) {
        return String.format(Locale.ROOT, "%020d-%010d", id.offset(), id.epoch());
    }
}
