package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A node's copy of the metadata log, which can be read while the node is writing it.
///
/// @param directory the partition directory
public record MetadataLog(Path directory) {
    private static final String PAYLOAD = " payload: ";
    private static final int OFFSET_DIGITS = 20;

    public static MetadataLog of(Member member) {
        return new MetadataLog(member.node().dataDirectory().resolve("__cluster_metadata-0"));
    }

    /// Returns the records, except control records, as JSON from Apache Kafka's dump tool.
    public List<String> records() {
        String segments = String.join(",", files(".log").stream().map(Path::toString).toList());
        return StockTool.run("dump-log", "--cluster-metadata-decoder", "--files", segments)
                .succeeded()
                .lines()
                .filter(line -> line.contains(PAYLOAD))
                .map(line -> line.substring(line.indexOf(PAYLOAD) + PAYLOAD.length()))
                .toList();
    }

    /// Returns the base offset of the first segment.
    public long start() {
        return offset(files(".log").getFirst());
    }

    /// Returns the snapshots, oldest first.
    public List<Path> snapshots() {
        return files(".checkpoint").stream()
                .filter(file -> Character.isDigit(file.getFileName().toString().charAt(0)))
                .toList();
    }

    /// The offset in the name of a segment or of a snapshot.
    public static long offset(Path file) {
        return Long.parseLong(file.getFileName().toString().substring(0, OFFSET_DIGITS));
    }

    /// Deletes everything except `quorum-state`, without which the node could vote twice.
    public void deleteLogAndSnapshots() {
        for (Path file : files("")) {
            if (!file.endsWith("quorum-state")) {
                Folders.deleteTree(file);
            }
        }
    }

    private List<Path> files(String suffix) {
        try (var files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
