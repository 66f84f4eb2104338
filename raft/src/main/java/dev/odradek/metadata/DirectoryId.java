package dev.odradek.metadata;

import dev.odradek.wire.codec.Uuid;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reserved directory IDs, which do not identify a real directory (KIP-858).
public final class DirectoryId {
    /// The directory is not known yet, as for replicas that predate directory assignments.
    public static final Uuid MIGRATING = new Uuid(0, 0);

    /// The broker has not chosen a directory yet.
    public static final Uuid UNASSIGNED = new Uuid(0, 1);

    /// The replica was in a directory that failed or no longer exists.
    public static final Uuid LOST = new Uuid(0, 2);

    private DirectoryId() {}

    /// Whether a replica assigned to `directory` can be served by a broker whose online directories
    /// are `online`. Source: Kafka 4.3.1 DirectoryId.isOnline.
    public static boolean isOnline(Uuid directory, List<Uuid> online) {
        if (directory.equals(UNASSIGNED) || directory.equals(MIGRATING)) {
            return true;
        }
        if (directory.equals(LOST)) {
            return false;
        }
        return online.isEmpty() || online.contains(directory);
    }

    /// Whether the ID is reserved, and therefore never identifies a real directory.
    public static boolean isReserved(Uuid directory) {
        return directory.mostSignificantBits() == 0 && directory.leastSignificantBits() < 100;
    }

    /// Whether `directory` is a real directory that is not among its broker's current
    /// `directories`.
    public static boolean isMissing(@Nullable Uuid directory, Collection<Uuid> directories) {
        return directory != null && !isReserved(directory) && !directories.contains(directory);
    }

    static List<Uuid> migrating(int count) {
        return Collections.nCopies(count, MIGRATING);
    }
}
