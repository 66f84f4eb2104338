package dev.odradek.broker.verify;

import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.raft.record.UnsupportedRecordException;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates the [VerifyFinding]s of one partition, or of a log directory's own files.
record VerifyFindings(Consumer<VerifyFinding> sink, @Nullable TopicPartition partition) {
    @FunctionalInterface
    interface Reader<T> {
        @Nullable T read() throws IOException;
    }

    VerifyFindings of(TopicPartition other) {
        return new VerifyFindings(sink, other);
    }

    void add(Kind kind, Path file, String problem) {
        sink.accept(new VerifyFinding(kind, file, partition, null, problem));
    }

    void add(Kind kind, Path file, DamagedRange range, String problem) {
        sink.accept(new VerifyFinding(kind, file, partition, range, problem));
    }

    /// Reads a file, and reports a failure.
    ///
    /// @param ifInvalid the kind of finding for a file that is readable, but invalid
    /// @return null after a failure
    <T> @Nullable T read(Path file, Kind ifInvalid, Reader<T> reader) {
        try {
            return reader.read();
        } catch (CorruptCheckpointException e) {
            add(ifInvalid, file, withoutPath(e, file));
        } catch (MetadataFileException e) {
            add(
                    e.getCause() instanceof UnsupportedRecordException ? Kind.UNCHECKED : ifInvalid,
                    file,
                    withoutPath(e, file));
        } catch (AccessDeniedException e) {
            add(
                    Kind.UNCHECKED,
                    file,
                    "permission denied for " + e.getFile() + "; run the tool as the node's user");
        } catch (IOException | UncheckedIOException e) {
            add(Kind.UNCHECKED, file, e.toString());
        }
        return null;
    }

    private static String withoutPath(Exception failure, Path file) {
        return String.valueOf(failure.getMessage()).replace(file + ": ", "");
    }
}
