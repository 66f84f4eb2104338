package dev.odradek.log.segment;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The grammar of the file names in a partition's directory:
///
/// ```
/// name   = offset kind [ suffix ]
/// offset = 20 digits                the base offset; of a .snapshot, the offset after its content
/// kind   = .log | .index | .timeindex | .txnindex | .snapshot
/// suffix = .deleted | .cleaned | .swap
/// ```
///
/// Source: Kafka 4.3.1 LogFileUtils.
public final class SegmentFiles {
    /// The content type of a file.
    public enum Kind {
        LOG(".log"),
        OFFSET_INDEX(".index"),
        TIME_INDEX(".timeindex"),
        TRANSACTION_INDEX(".txnindex"),
        PRODUCER_SNAPSHOT(".snapshot");

        private final String extension;

        Kind(String extension) {
            this.extension = extension;
        }
    }

    /// The lifecycle state of a file.
    public enum Suffix {
        NONE(""),
        /// Awaiting deletion.
        DELETED(".deleted"),
        /// Incomplete cleaner output, which is discarded after a crash.
        CLEANED(".cleaned"),
        /// Complete cleaner output, about to replace its source segments.
        SWAP(".swap");

        private final String text;

        Suffix(String text) {
            this.text = text;
        }
    }

    /// A parsed name.
    public record Name(long offset, Kind kind, Suffix suffix) {}

    private static final int DIGITS = 20;
    private static final String PATCH_PREFIX = ".odradek-patch-";

    /// The name of the segment inventory. Kafka, 1.0.0 and 1.1.0 would let that file become
    /// outdated, so it is named like a [#patch], which they delete when they load the log.
    public static final String INVENTORY = PATCH_PREFIX + "inventory" + Suffix.DELETED.text;

    private SegmentFiles() {}

    public static String name(long offset, Kind kind) {
        return name(offset, kind, Suffix.NONE);
    }

    public static String name(long offset, Kind kind, Suffix suffix) {
        var text = new StringBuilder(DIGITS + 20);
        String digits = Long.toString(offset);
        text.repeat('0', DIGITS - digits.length());
        return text.append(digits).append(kind.extension).append(suffix.text).toString();
    }

    public static Path path(Path directory, long offset, Kind kind) {
        return directory.resolve(name(offset, kind));
    }

    /// Returns the temporary file of a repair. Kafka, too, deletes it at startup.
    public static Path patch(Path directory, long offset) {
        return directory.resolve(PATCH_PREFIX + offset + Suffix.DELETED.text);
    }

    public static boolean isPatch(String fileName) {
        return fileName.startsWith(PATCH_PREFIX) && !fileName.equals(INVENTORY);
    }

    /// Parses a file name, or returns null if it does not match the grammar.
    public static @Nullable Name parse(String fileName) {
        int dot = fileName.indexOf('.');
        if (dot <= 0) {
            return null;
        }
        long offset = 0;
        for (int i = 0; i < dot; i++) {
            char digit = fileName.charAt(i);
            if (digit < '0' || digit > '9' || offset > (Long.MAX_VALUE - (digit - '0')) / 10) {
                return null;
            }
            offset = offset * 10 + (digit - '0');
        }
        for (Kind kind : Kind.values()) {
            if (fileName.startsWith(kind.extension, dot)) {
                String rest = fileName.substring(dot + kind.extension.length());
                for (Suffix suffix : Suffix.values()) {
                    if (rest.equals(suffix.text)) {
                        return new Name(offset, kind, suffix);
                    }
                }
            }
        }
        return null;
    }
}
