package dev.odradek.compat.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// A random change to one file of a segment.
///
/// @param content what the file has afterwards; empty if it is deleted
/// @param offsets the base offsets of the batches that it destroys
@SuppressWarnings("ArrayRecordComponent") // never compared
record FileDamage(Kind kind, Path file, byte[] content, List<Long> offsets) {
    private static final int HEADER_BYTES = 17;
    private static final int PAGE_BYTES = 4096;

    enum Kind {
        PAYLOAD_BIT(".log"),
        /// In the base offset, the length or the magic byte, which no checksum covers.
        HEADER_BIT(".log"),
        ZEROED_PAGE(".log"),
        SHORTENED(".log"),
        DELETED(".log"),
        OFFSET_INDEX_ZEROED(".index"),
        TIME_INDEX_ZEROED(".timeindex"),
        TRANSACTION_INDEX_DELETED(".txnindex");

        final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }
    }

    private record Batch(long offset, int from, int until) {}

    /// @throws NoSuchFileException if the segment lacks that file, or it is empty
    static FileDamage plan(Kind kind, Path segment, Random random) throws IOException {
        Path file = Path.of(segment.toString().replaceFirst("\\.log$", kind.suffix));
        byte[] content = Files.readAllBytes(file);
        if (content.length == 0) {
            throw new NoSuchFileException(file.toString());
        }
        if (!file.equals(segment)) {
            return new FileDamage(
                    kind,
                    file,
                    new byte[kind == Kind.TRANSACTION_INDEX_DELETED ? 0 : content.length],
                    List.of());
        }
        List<Batch> batches = batchesIn(content);
        Batch batch = batches.get(random.nextInt(batches.size()));
        int from =
                switch (kind) {
                    case HEADER_BIT ->
                            batch.from() + (random.nextInt(13) + HEADER_BYTES - 1) % HEADER_BYTES;
                    case ZEROED_PAGE -> batch.from() / PAGE_BYTES * PAGE_BYTES;
                    case DELETED -> 0;
                    default -> random.nextInt(batch.from() + HEADER_BYTES, batch.until());
                };
        int until =
                switch (kind) {
                    case ZEROED_PAGE -> Math.min(content.length, from + PAGE_BYTES);
                    case SHORTENED, DELETED -> content.length;
                    default -> from + 1;
                };
        switch (kind) {
            case ZEROED_PAGE -> Arrays.fill(content, from, until, (byte) 0);
            case SHORTENED, DELETED -> content = Arrays.copyOf(content, from);
            default -> content[from] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return new FileDamage(
                kind,
                file,
                content,
                batches.stream()
                        .filter(each -> each.from() < until && each.until() > from)
                        .map(Batch::offset)
                        .toList());
    }

    /// Flips the last bit of one batch.
    static FileDamage inPayloadOf(int batchIndex, Path segment) throws IOException {
        byte[] content = Files.readAllBytes(segment);
        Batch batch = batchesIn(content).get(batchIndex);
        content[batch.until() - 1] ^= 1;
        return new FileDamage(Kind.PAYLOAD_BIT, segment, content, List.of(batch.offset()));
    }

    static int countBatches(Path segment) throws IOException {
        return batchesIn(Files.readAllBytes(segment)).size();
    }

    private static List<Batch> batchesIn(byte[] content) {
        var batches = new ArrayList<Batch>();
        int position = 0;
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(content)).batches()) {
            batches.add(new Batch(batch.baseOffset(), position, position + batch.sizeInBytes()));
            position += batch.sizeInBytes();
        }
        return batches;
    }

    /// Whether some batch is destroyed by each of the changes.
    static boolean overlap(List<FileDamage> changes) {
        var common = new TreeSet<>(changes.getFirst().offsets());
        changes.forEach(each -> common.retainAll(each.offsets()));
        return !common.isEmpty();
    }

    /// Changes the file in place, so that a process that has it open sees the change.
    void inflict() throws IOException {
        if (content.length == 0) {
            Files.delete(file);
            return;
        }
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(content), 0);
            channel.truncate(content.length);
        }
    }

    boolean remains() throws IOException {
        try {
            byte[] now = Files.readAllBytes(file);
            // An active segment grows.
            int bytes =
                    kind == Kind.PAYLOAD_BIT ? Math.min(now.length, content.length) : now.length;
            return Arrays.equals(now, 0, bytes, content, 0, content.length);
        } catch (NoSuchFileException _) {
            return content.length == 0;
        }
    }

    @Override
    public String toString() {
        return kind + " in " + file + ", offsets " + offsets;
    }
}
