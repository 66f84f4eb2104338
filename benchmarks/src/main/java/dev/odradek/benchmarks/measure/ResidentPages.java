package dev.odradek.benchmarks.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// Finds out how much of some files is in the page cache, without reading them.
public final class ResidentPages {
    private static final int PAGE_BYTES = 4096;

    private ResidentPages() {}

    /// Returns the cached bytes of the segments in a partition directory.
    public static long bytesIn(Path directory) {
        long bytes = 0;
        try (var segments = Files.newDirectoryStream(directory, "*.log")) {
            for (Path segment : segments) {
                bytes += bytesOf(segment);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }

    private static long bytesOf(Path file) throws IOException {
        try (var channel = FileChannel.open(file);
                var arena = Arena.ofConfined()) {
            MemorySegment mapped =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            long bytes = 0;
            for (long at = 0; at < mapped.byteSize(); at += PAGE_BYTES) {
                bytes += mapped.asSlice(at, 1).isLoaded() ? PAGE_BYTES : 0;
            }
            return bytes;
        }
    }
}
