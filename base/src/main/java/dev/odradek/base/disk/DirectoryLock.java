package dev.odradek.base.disk;

import java.io.IOException;

/// A lock on a directory, released by [#close()] or when the process exits.
public interface DirectoryLock extends AutoCloseable {
    @Override
    void close() throws IOException;
}
