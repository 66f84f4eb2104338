package dev.odradek.sim;

import java.io.IOException;
import java.io.SyncFailedException;

/// The errors with which a disk call can fail, with the messages of the JDK on Linux.
public enum DiskError {
    /// EIO.
    INPUT_OUTPUT("Input/output error"),
    /// ENOSPC.
    NO_SPACE("No space left on device"),
    /// EMFILE.
    NO_DESCRIPTORS("Too many open files");

    private final String text;

    DiskError(String text) {
        this.text = text;
    }

    IOException exception() {
        return new IOException(text);
    }

    /// Returns the exception that a failed sync throws.
    IOException syncException() {
        var failure = new SyncFailedException(text);
        failure.initCause(exception());
        return failure;
    }
}
