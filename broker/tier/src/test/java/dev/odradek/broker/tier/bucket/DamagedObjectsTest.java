package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedObjectsTest {
    private static final int SIZE_BYTES = 3500;
    private static final RemoteSegment SEGMENT = LocalSegment.metadata(0, SIZE_BYTES);

    private final Path directory;
    private RecordingObjects objects = new RecordingObjects();

    DamagedObjectsTest(@TempDir Path directory) {
        this.directory = directory;
    }

    /// Copies the segment, and returns a store that has not read it yet.
    private BucketStore copied(Encoding encoding) throws Exception {
        try (var local = LocalSegment.create(directory, 0, SIZE_BYTES)) {
            objects.store(
                            encoding.settings(directory),
                            "chunk.size=1000",
                            "upload.verification.enabled=false")
                    .copy(SEGMENT, local);
        }
        return objects.store(encoding.settings(directory));
    }

    private void editManifest(String regex, String replacement) {
        String json = new String(objects.content(".rsm-manifest"), StandardCharsets.UTF_8);
        assertThat(json).containsPattern(regex);
        objects.replace(
                ".rsm-manifest",
                json.replaceFirst(regex, replacement).getBytes(StandardCharsets.UTF_8));
    }

    private static String readFailure(Kind kind, BucketStore store) {
        ByteBuf target = Unpooled.buffer();
        String message = failure(kind, () -> store.read(SEGMENT, 0, SIZE_BYTES, target));
        assertThat(target.readableBytes()).isZero();
        return message;
    }

    @ParameterizedTest
    @EnumSource
    void truncatedObjectsAreDamaged(Encoding encoding) throws Exception {
        BucketStore store = copied(encoding);
        for (String suffix : List.of(".log", ".indexes")) {
            objects.replace(
                    suffix,
                    Arrays.copyOf(objects.content(suffix), objects.content(suffix).length - 1));
        }

        assertThat(readFailure(Kind.DAMAGED, store)).contains(objects.key(".log"), "shorter");
        failure(Kind.DAMAGED, () -> store.index(SEGMENT, IndexType.TRANSACTION));
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPRESSED", "ENCRYPTED", "BOTH"})
    void alteredChunkIsDamaged(Encoding encoding) throws Exception {
        BucketStore store = copied(encoding);
        objects.content(".log")[0] ^= 1;

        readFailure(Kind.DAMAGED, store);
    }

    @Test
    void alteredEncryptedIndexIsDamaged() throws Exception {
        BucketStore store = copied(Encoding.ENCRYPTED);
        objects.content(".indexes")[20] ^= 1;

        assertThat(failure(Kind.DAMAGED, () -> store.index(SEGMENT, IndexType.OFFSET)))
                .contains("authentication tag");
    }

    /// NOT_FOUND would mean that nothing was aborted, and so expose aborted records.
    @ParameterizedTest
    @ValueSource(strings = {".indexes", ".rsm-manifest"})
    void lostTransactionIndexIsNotTakenForAnAbsentOne(String suffix) throws Exception {
        BucketStore store = copied(Encoding.PLAIN);
        objects.objects.remove(objects.key(suffix));

        failure(Kind.DAMAGED, () -> store.index(SEGMENT, IndexType.TRANSACTION));
    }

    @Test
    void cutTransferIsNotDamage() throws Exception {
        objects =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes) {
                        return new BulkInputStream() {
                            @Override
                            protected int readSome(byte[] target, int at, int lengthBytes)
                                    throws IOException {
                                throw new IOException("Connection reset");
                            }
                        };
                    }
                };

        assertThat(readFailure(Kind.UNAVAILABLE, copied(Encoding.PLAIN)))
                .endsWith("failed: Connection reset");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PLAIN      | .*                          | ''                           | unexpected JSON
                    PLAIN      | }$                          | ''                           | unexpected JSON
                    PLAIN      | "version":"1"               | "version":"2"                | unknown version
                    PLAIN      | "chunkIndex"                | "chunks"                     | chunkIndex is missing
                    PLAIN      | "offset":                   | "other":                     | offset is missing
                    PLAIN      | "compression":false         | "compression":true           | does not match its compression
                    PLAIN      | "originalChunkSize":1000    | "originalChunkSize":0        | originalChunkSize is 0
                    PLAIN      | "originalFileSize":3500     | "originalFileSize":3400      | the segment has 3500
                    PLAIN      | "originalFileSize":3500     | "originalFileSize":1e99      | wrong type
                    PLAIN      | "size":40                   | "size":2000000000            | size is 2000000000
                    PLAIN      | "position":0                | "position":-1                | position is -1
                    ENCRYPTED  | "encryption":               | "other":                     | does not match its encryption
                    ENCRYPTED  | "dataKey":"k1:              | "dataKey":"                  | names no key pair
                    ENCRYPTED  | "aad":"[^"]*                | "aad":"AAAA                  | authentication tag
                    COMPRESSED | "originalChunkSize":1000    | "originalChunkSize":1001     | instead of 1001 bytes
                    COMPRESSED | "originalChunkSize":1000    | "originalChunkSize":900      | cannot be decompressed
                    COMPRESSED | "originalChunkSize":1000    | "originalChunkSize":500      | sizes of 7 chunks
                    COMPRESSED | "originalFileSize":3500     | "originalFileSize":2000000000 | more than 1048576 chunks
                    COMPRESSED | "transformedChunks":"[^"]*  | "transformedChunks":"AAAA    | cannot be decoded
                    """)
    void invalidManifestIsDamaged(
            Encoding encoding, String regex, String replacement, String reason) throws Exception {
        BucketStore store = copied(encoding);
        editManifest(regex, replacement);

        assertThat(readFailure(Kind.DAMAGED, store)).contains("is damaged", reason);
    }

    @Test
    void oversizedManifestIsNotParsed() throws Exception {
        BucketStore store = copied(Encoding.PLAIN);
        editManifest("$", " ".repeat(ManifestJson.BYTES_MAX));

        assertThat(readFailure(Kind.DAMAGED, store)).contains("larger than");
    }

    @Test
    void hugeChunksAreNotAllocated() throws Exception {
        BucketStore store = copied(Encoding.COMPRESSED);
        var stored =
                new ChunkIndex.Variable(
                        1000,
                        SIZE_BYTES,
                        new long[] {0, 2_000_000_000, 2_000_000_001, 2_000_000_002, 2_000_000_003});
        editManifest("(\"transformedChunks\":\")[^\"]*", "$1" + ChunkSizes.encode(stored));
        assertThat(readFailure(Kind.DAMAGED, store)).contains("a chunk of 2000000000 bytes");

        editManifest("1000,\"originalFileSize\":3500", "500000000,\"originalFileSize\":2000000000");
        assertThat(
                        failure(
                                Kind.DAMAGED,
                                () ->
                                        store.read(
                                                LocalSegment.metadata(0, 2_000_000_000),
                                                0,
                                                1,
                                                Unpooled.buffer())))
                .contains("rsm.config.chunk.size");
    }

    @Test
    void everyDamagedByteOfAManifestIsReportedOrHarmless() throws Exception {
        copied(Encoding.COMPRESSED);
        byte[] original = objects.content(".rsm-manifest");
        var listed = new ListedSegment(SEGMENT.partition(), 0, SEGMENT.id(), true, true, true);
        for (int at = 0; at < original.length; at++) {
            byte[] damaged = original.clone();
            damaged[at] ^= (byte) (1 << (at % 5));
            objects.replace(".rsm-manifest", damaged);
            BucketStore store = objects.store(List.of());
            try {
                store.read(SEGMENT, 0, SIZE_BYTES, Unpooled.buffer());
                store.describe("", listed);
            } catch (StoreException e) {
                assertThat(e.kind()).isEqualTo(Kind.DAMAGED);
            }
        }
    }

    @Test
    void invalidCustomMetadataIsDamaged() throws Exception {
        BucketStore store = copied(Encoding.PLAIN);
        RemoteSegment foreign =
                SEGMENT.withCustomMetadata(new CustomMetadata(new byte[] {1, 1, 100}));

        assertThat(failure(Kind.DAMAGED, () -> store.delete(foreign))).contains("custom metadata");
    }
}
