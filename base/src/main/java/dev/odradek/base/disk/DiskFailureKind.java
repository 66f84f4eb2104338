package dev.odradek.base.disk;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Set;

/// The kind of failure that an [IOException] reports. The JDK provides the cause only as the
/// operating system's error text, which may be localized.
public enum DiskFailureKind {
    /// The file system or the user's quota is full (ENOSPC, EDQUOT). Nothing is damaged, and the
    /// condition clears when files are deleted.
    FULL,
    /// The process or the machine has run out of file descriptors (EMFILE, ENFILE). The disk is
    /// healthy.
    NO_DESCRIPTORS,
    /// A file does not exist.
    MISSING,
    /// Any other error, most notably EIO. Previously written data cannot be trusted.
    BROKEN;

    // Linux error numbers, which are the same on all architectures that Java supports.
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    private static final int ENOSPC = 28;
    private static final int EDQUOT = 122;

    private static final Set<String> FULL_TEXTS =
            Set.of("No space left on device", "Disk quota exceeded");
    private static final Set<String> DESCRIPTOR_TEXTS =
            Set.of("Too many open files", "Too many open files in system");

    /// The error texts in the language of the locale, looked up only if a text does not match the
    /// English ones.
    private static final class Localized {
        static final List<String> FULL_TEXTS = LinuxErrors.texts(ENOSPC, EDQUOT);
        static final List<String> DESCRIPTOR_TEXTS = LinuxErrors.texts(EMFILE, ENFILE);
    }

    /// Returns the most severe kind among `failure` and its suppressed exceptions.
    public static DiskFailureKind of(IOException failure) {
        DiskFailureKind worst = ofOne(failure);
        for (Throwable suppressed : failure.getSuppressed()) {
            if (suppressed instanceof IOException other) {
                DiskFailureKind kind = of(other);
                worst = kind.compareTo(worst) > 0 ? kind : worst;
            }
        }
        return worst;
    }

    private static DiskFailureKind ofOne(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return MISSING;
        }
        if (failure instanceof OutOfHandlesException) {
            return NO_DESCRIPTORS;
        }
        if (failure instanceof SyncFailedException) {
            // Data that was assumed to be written is lost, regardless of the cause.
            return BROKEN;
        }
        String reason =
                failure instanceof FileSystemException named
                        ? named.getReason()
                        : failure.getMessage();
        if (reason == null) {
            return BROKEN;
        }
        if (FULL_TEXTS.contains(reason) || Localized.FULL_TEXTS.contains(reason)) {
            return FULL;
        }
        if (DESCRIPTOR_TEXTS.contains(reason) || Localized.DESCRIPTOR_TEXTS.contains(reason)) {
            return NO_DESCRIPTORS;
        }
        return BROKEN;
    }

    /// Whether the failed operation can simply be retried later.
    public boolean isTransient() {
        return this == FULL || this == NO_DESCRIPTORS;
    }
}
