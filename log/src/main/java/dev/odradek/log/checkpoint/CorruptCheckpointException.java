package dev.odradek.log.checkpoint;

import java.io.IOException;
import java.nio.file.Path;

/// Thrown when a checkpoint file is malformed. Its content can be rebuilt from the log, so callers
/// log the problem and continue without it.
public final class CorruptCheckpointException extends IOException {
    CorruptCheckpointException(Path file, int line, String expected, String found) {
        super(file + " line " + line + ": expected " + expected + ", found '" + found + "'");
    }
}
