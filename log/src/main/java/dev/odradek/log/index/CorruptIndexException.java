package dev.odradek.log.index;

import java.io.IOException;
import java.nio.file.Path;

/// Thrown when an index file is inconsistent. The index can be rebuilt from its segment.
public final class CorruptIndexException extends IOException {
    public CorruptIndexException(Path file, String problem) {
        super(file + " " + problem);
    }
}
