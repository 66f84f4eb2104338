package dev.odradek.broker.tier.topic;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.log.node.TieredLog;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.MalformedMessageException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file that holds the [CatalogSnapshot]. A failure to read or write it is logged and has no
/// other effect than a slower start. Methods block on the disk.
final class SnapshotFile {
    /// Kafka ignores regular files in a log directory.
    static final String NAME = TieredLog.CATALOG_SNAPSHOT;

    private static final Logger log = LoggerFactory.getLogger(SnapshotFile.class);
    private static final long SIZE_BYTES_MAX = 1L << 30;

    private final RateLimitedLog failures = RateLimitedLog.forFailures(log);
    private final Disk disk;
    private final Path path;

    SnapshotFile(Disk disk, Path logDirectory) {
        this.disk = disk;
        this.path = logDirectory.resolve(NAME);
    }

    /// Returns null if the file is missing or unusable.
    @Nullable CatalogSnapshot read() {
        try {
            if (disk.sizeBytes(path) > SIZE_BYTES_MAX) {
                throw new IOException("the file is too large");
            }
            return CatalogSnapshot.decode(disk.read(path));
        } catch (NoSuchFileException _) {
            return null;
        } catch (IOException | MalformedMessageException e) {
            log.warn(
                    "Failed to read {}: {}. Replaying {} instead",
                    path,
                    e.getMessage(),
                    InternalTopics.REMOTE_LOG_METADATA);
            return null;
        }
    }

    void write(CatalogSnapshot snapshot) {
        try {
            disk.writeAtomically(path, snapshot.encode());
        } catch (IOException e) {
            failures.warn(() ->
                    "Failed to write %s: %s. The next start replays more of %s"
                            .formatted(path, e.getMessage(), InternalTopics.REMOTE_LOG_METADATA));
        }
    }
}
