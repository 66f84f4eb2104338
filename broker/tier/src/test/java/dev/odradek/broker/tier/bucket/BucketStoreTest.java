package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.MIB;
import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class BucketStoreTest {
    private final RecordingObjects objects = new RecordingObjects();
    private final Path directory;

    BucketStoreTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static Stream<Arguments> encodingsAndSizes() {
        return Stream.of(Encoding.values())
                .flatMap(encoding ->
                        Stream.of(
                                Arguments.of(encoding, 1, 1000),
                                Arguments.of(encoding, 3000, 1000),
                                Arguments.of(encoding, 3001, 1000),
                                Arguments.of(encoding, 700_000, 300_000),
                                Arguments.of(encoding, 700_000, 4 * MIB)));
    }

    @ParameterizedTest
    @MethodSource("encodingsAndSizes")
    void readsAnyRangeOfWhatItCopied(Encoding encoding, int sizeBytes, int chunkBytes)
            throws Exception {
        List<String> settings = encoding.settings(directory);
        try (var local = LocalSegment.create(directory, sizeBytes, sizeBytes)) {
            assertThat(
                            objects.store(settings, "chunk.size=" + chunkBytes)
                                    .copy(local.segment(), local))
                    .isNull();

            BucketStore store = objects.store(settings);
            local.assertStored(store, local.segment());
            assertThat(store.alignmentBytes(local.segment()))
                    .isEqualTo(encoding == Encoding.PLAIN ? 1 : chunkBytes);
            var random = new SplittableRandom(sizeBytes);
            for (int i = 0; i < 10; i++) {
                int position = random.nextInt(sizeBytes);
                int count = random.nextInt(sizeBytes - position + 1);
                local.assertRange(
                        store,
                        local.segment(),
                        position,
                        count,
                        i % 2 == 0 ? Unpooled.buffer() : Unpooled.directBuffer());
            }
        }
    }

    @Test
    void storesIncompressibleRecordsAndTinyChunks() throws Exception {
        List<String> settings = Encoding.BOTH.settings(directory);
        try (var random = LocalSegment.create(directory, 0, BucketFixtures.randomBytes(MIB + 1));
                var tiny = LocalSegment.create(directory, 10, 100)) {
            objects.store(settings).copy(random.segment(), random);
            objects.store(settings, "chunk.size=1").copy(tiny.segment(), tiny);

            random.assertStored(objects.store(settings), random.segment());
            tiny.assertStored(objects.store(settings), tiny.segment());
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesTheManifestLastReadsItOnceAndDeletesItFirst(Encoding encoding) throws Exception {
        List<String> settings = encoding.settings(directory);
        try (var local = LocalSegment.create(directory, 0, 5000)) {
            objects.store(settings, "chunk.size=1000").copy(local.segment(), local);
            BucketStore store = objects.store(settings);
            store.alignmentBytes(local.segment());
            local.assertRange(store, local.segment(), 10, 4000, Unpooled.buffer());
            store.index(local.segment(), IndexType.OFFSET);
            store.delete(local.segment());

            assertThat(objects.calls)
                    .containsExactly(
                            "put .log",
                            "get .log",
                            "put .indexes",
                            "get .indexes",
                            "put .rsm-manifest",
                            "get .rsm-manifest",
                            "get .rsm-manifest",
                            "get .log",
                            "get .indexes",
                            "delete .rsm-manifest",
                            "abort .log",
                            "delete .log .indexes .odradek-start");
            assertThat(objects.objects).isEmpty();
            failure(Kind.NOT_FOUND, () -> store.alignmentBytes(local.segment()));
        }
    }

    /// Every copy has its own key, so a manifest decrypts only the objects that were written with
    /// it.
    @Test
    void cachedManifestsReadTheCopiedBytesAndAWrongOneIsDropped() throws Exception {
        List<String> settings = Encoding.BOTH.settings(directory);
        BucketStore store = objects.store(settings, "chunk.size=1000");
        try (var own = LocalSegment.create(directory, 0, 3000);
                var foreign = LocalSegment.create(directory, 10, 4000)) {
            store.copy(own.segment(), own);
            objects.store(settings, "chunk.size=700").copy(foreign.segment(), foreign);
            for (LocalSegment local : List.of(own, foreign, own, foreign)) {
                local.assertStored(store, local.segment());
            }

            objects.store(settings, "chunk.size=700").copy(foreign.segment(), foreign);

            failure(Kind.DAMAGED, () -> store.read(foreign.segment(), 0, 1, Unpooled.buffer()));
            foreign.assertStored(store, foreign.segment());
        }
    }

    @Test
    @Timeout(60)
    void concurrentReadersShareOneDownloadOfAManifest() throws Exception {
        var cache = new ManifestCache(true);
        var manifest = new Manifest(new ChunkIndex.Fixed(1, 1, 0), Map.of(), false, null);
        var second =
                new FutureTask<>(() ->
                        cache.get(
                                Uuid.ZERO,
                                () -> {
                                    throw new AssertionError("a second download");
                                }));

        cache.get(
                Uuid.ZERO,
                () -> {
                    Thread thread = Thread.ofPlatform().start(second);
                    while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
                        Thread.yield();
                    }
                    return manifest;
                });

        assertThat(second.get()).isSameAs(manifest);
    }

    /// Aiven issue 820: an upload must not hold the segment, or even a chunk, in memory.
    @ParameterizedTest
    @EnumSource
    void uploadAllocatesFarLessThanTheSegment(Encoding encoding) throws Exception {
        var discarding =
                new RecordingObjects() {
                    @Override
                    public void put(String key, Content content) throws IOException {
                        put(key, content.open(0, content.sizeBytes()));
                    }

                    @Override
                    public void put(String key, InputStream content) throws IOException {
                        content.transferTo(OutputStream.nullOutputStream());
                    }
                };
        BucketStore store =
                discarding.store(
                        encoding.settings(directory),
                        "chunk.size=" + 16 * MIB,
                        "upload.verification.enabled=false");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (var local = LocalSegment.create(directory, 0, 1000);
                var file = new RandomAccessFile(local.recordsPath().toFile(), "rw")) {
            store.copy(local.segment(), local);
            file.setLength(32 * MIB);
            long before = threads.getCurrentThreadAllocatedBytes();

            store.copy(LocalSegment.metadata(0, 32 * MIB), local);

            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(4 * MIB);
        }
    }

    @ParameterizedTest
    @EnumSource
    void truncatedLocalFileFailsBeforeTheManifestIsWritten(Encoding encoding) throws Exception {
        BucketStore store = objects.store(encoding.settings(directory));
        try (var local = LocalSegment.create(directory, 0, 1000)) {
            assertThatThrownBy(() -> store.copy(LocalSegment.metadata(0, 1001), local))
                    .isInstanceOf(EOFException.class);
            assertThat(objects.objects).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2, 22, 0, true",
        "2, 22, 4, false",
        "2, 17, 4, true",
        "1, 17, 1, false",
        "1, 22, 1, true"
    })
    void heuristicCompressesOnlyIfTheFirstBatchIsUncompressed(
            byte magic, int at, byte codec, boolean compresses) throws Exception {
        byte[] bytes = new byte[1000];
        bytes[BatchLayout.MAGIC_AT] = magic;
        bytes[at] = codec;
        try (var local = LocalSegment.create(directory, 0, bytes)) {
            objects.store(
                            Encoding.COMPRESSED.settings(directory),
                            "compression.heuristic.enabled=true")
                    .copy(local.segment(), local);

            assertThat(objects.content(".log").length < bytes.length).isEqualTo(compresses);
        }
    }

    @Test
    void everyChunkAndIndexHasItsOwnIvAndEveryCopyItsOwnKey() throws Exception {
        BucketStore store = objects.store(Encoding.ENCRYPTED.settings(directory), "chunk.size=100");
        var ivs = new ArrayList<ByteBuffer>();
        var keys = new HashSet<ByteBuffer>();
        var keyRing =
                new KeyRing(
                        BucketSettings.parse(
                                BucketFixtures.config(Encoding.ENCRYPTED.settings(directory))),
                        new RealDisk());
        try (var local = LocalSegment.create(directory, 0, 1000)) {
            for (int copy = 0; copy < 2; copy++) {
                store.copy(local.segment(), local);
                for (int chunk = 0; chunk < 10; chunk++) {
                    ivs.add(
                            ByteBuffer.wrap(
                                    objects.content(".log"), chunk * 128, SegmentCipher.IV_BYTES));
                }
                JsonFields json = JsonFields.parse(objects.content(".rsm-manifest"));
                for (Manifest.Range range : ManifestJson.read(json, keyRing).indexes().values()) {
                    if (range.sizeBytes() > 0) {
                        ivs.add(
                                ByteBuffer.wrap(
                                        objects.content(".indexes"),
                                        range.position(),
                                        SegmentCipher.IV_BYTES));
                    }
                }
                keys.add(
                        ByteBuffer.wrap(keyRing.unwrap(json.object("encryption").text("dataKey"))));
            }
        }
        assertThat(ivs).hasSize(28).doesNotHaveDuplicates();
        assertThat(keys).hasSize(2);
    }

    @Test
    void retryNeverEncryptsChangedRecordsUnderTheSameIv() throws Exception {
        try (var local = LocalSegment.create(directory, 0, 1000)) {
            var retried = new ByteArrayOutputStream();
            var retrying =
                    new RecordingObjects() {
                        @Override
                        public void put(String key, Content content) throws IOException {
                            BucketFixtures.readAll(content.open(0, 100));
                            Files.write(local.recordsPath(), new byte[1000]);
                            content.open(0, content.sizeBytes()).transferTo(retried);
                        }
                    };
            BucketStore store = retrying.store(Encoding.ENCRYPTED.settings(directory));

            assertThatThrownBy(() -> store.copy(local.segment(), local))
                    .isInstanceOf(IOException.class)
                    .hasMessage(local.recordsPath() + " changed during the copy");
            assertThat(retried.size()).isZero();
        }
    }

    @Test
    void readsOldSegmentsAsLongAsTheirKeyPairIsListed() throws Exception {
        List<String> settings = Encoding.ENCRYPTED.settings(directory);
        try (var local = LocalSegment.create(directory, 0, 1000)) {
            objects.store(settings).copy(local.segment(), local);
            settings.addAll(Encoding.keyPair(directory, "k2", 2048));
            settings.addAll(List.of("encryption.key.pair.id=k2", "encryption.key.pairs=k1,k2"));

            local.assertStored(objects.store(settings), local.segment());
            local.assertStored(
                    objects.store(settings, "encryption.enabled=false"), local.segment());
            BucketStore withoutOld = objects.store(settings, "encryption.key.pairs=k2");
            assertThat(
                            failure(
                                    Kind.MISCONFIGURED,
                                    () -> withoutOld.alignmentBytes(local.segment())))
                    .contains(".rsm-manifest", "\"k1\"", "rsm.config.encryption.key.pairs");
            BucketStore replaced =
                    objects.store(
                            settings,
                            "encryption.key.pairs.k1.public.key.file="
                                    + directory.resolve("k2.public"),
                            "encryption.key.pairs.k1.private.key.file="
                                    + directory.resolve("k2.private"));
            assertThat(failure(Kind.MISCONFIGURED, () -> replaced.alignmentBytes(local.segment())))
                    .contains("another pair");
        }
    }

    @Test
    void customMetadataOutlastsAChangeOfThePrefix() throws Exception {
        try (var local = LocalSegment.create(directory, 0, 1000)) {
            CustomMetadata metadata =
                    objects.store(
                                    List.of(
                                            "key.prefix=old/",
                                            "custom.metadata.fields.include=OBJECT_PREFIX"))
                            .copy(local.segment(), local);
            RemoteSegment stored = local.segment().withCustomMetadata(metadata);
            BucketStore store = objects.store(List.of("key.prefix=new/"));

            local.assertStored(store, stored);
            store.delete(stored);
            assertThat(objects.objects).isEmpty();
        }
    }

    @Test
    void masksThePrefixInErrors() {
        BucketStore store = objects.store(List.of("key.prefix=tenant-7/", "key.prefix.mask=true"));

        assertThatThrownBy(() -> store.index(LocalSegment.metadata(0, 1), IndexType.OFFSET))
                .hasMessageStartingWith("<prefix>/orders-1.x-")
                .hasNoCause();
    }

    @Test
    void listsSegmentsAndRebuildsTheirMetadata() throws Exception {
        BucketStore store = objects.store(Encoding.BOTH.settings(directory), "key.prefix=a/");
        for (long offset : List.of(100L, 9L, 20L)) {
            try (var local = LocalSegment.create(directory, offset, 500)) {
                store.copy(local.segment(), local);
            }
        }
        objects.objects
                .keySet()
                .removeIf(key -> key.contains("0020-") && key.endsWith(".rsm-manifest"));
        objects.objects.put("a/notes.txt", new byte[0]);
        objects.objects.put("a/other-cluster/" + objects.objects.lastKey(), new byte[0]);

        var listed = new ArrayList<ListedSegment>();
        store.forEachSegment("a/", listed::add, _ -> {});

        assertThat(listed).extracting(ListedSegment::startOffset).containsExactly(9L, 100L, 20L);
        assertThat(listed).extracting(ListedSegment::isComplete).containsExactly(true, true, false);
        assertThat(store.describe("a/", listed.getFirst()))
                .isEqualTo(LocalSegment.metadata(9, 500));
        assertThat(store.describe("a/", listed.get(1))).isEqualTo(LocalSegment.metadata(100, 500));
    }

    @Test
    @Timeout(60)
    void limitsTheUploadRateUntilItIsClosed() throws Exception {
        BucketStore store = objects.store(List.of("upload.rate.limit.bytes.per.second=" + MIB));
        try (var local = LocalSegment.create(directory, 0, MIB + MIB / 4)) {
            long startMs = Clock.system().monotonicMs();
            store.copy(local.segment(), local);

            // The first second's worth is a burst.
            assertThat(Clock.system().monotonicMs() - startMs).isGreaterThanOrEqualTo(249);
            local.assertStored(store, local.segment());
            store.close();
            assertThat(failure(Kind.UNAVAILABLE, () -> store.copy(local.segment(), local)))
                    .contains("shutdown");
        }
    }

    @Test
    void probeFailsIfSegmentsCanBeListedButNotRead() throws Exception {
        var unreadable =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes)
                            throws StoreException {
                        throw new StoreException(StoreException.Kind.MISCONFIGURED, "denied");
                    }
                };
        BucketStore store = unreadable.store(List.of(), "upload.verification.enabled=false");
        unreadable.objects.put("unrelated.txt", new byte[1]);
        store.probe();

        unreadable.objects.clear();
        try (var local = LocalSegment.create(directory, 100, 100)) {
            var _ = store.copy(local.segment(), local);
        }
        assertThatThrownBy(store::probe).hasMessage("denied");
    }

    @Test
    void keepsTheHighestLogStartAndNoneForADeletedSegment() throws Exception {
        try (var local = LocalSegment.create(directory, 0, 100)) {
            BucketStore store = objects.store(Encoding.PLAIN.settings(directory));
            RemoteSegment segment = local.segment();
            store.copy(segment, local);
            assertThat(store.markedLogStart(segment)).isZero();
            store.markLogStart(segment, 5);
            store.markLogStart(segment, 3);
            assertThat(store.markedLogStart(segment)).isEqualTo(5);

            objects.content(".odradek-start")[7] ^= 2;
            failure(Kind.DAMAGED, () -> store.markedLogStart(segment));
            store.markLogStart(segment, 5);
            assertThat(store.markedLogStart(segment)).isEqualTo(5);

            store.delete(segment);
            assertThat(objects.objects).isEmpty();
            store.markLogStart(segment, 6);
            assertThat(objects.objects).isEmpty();
        }
    }

    @Test
    void listsTheCopiesBeforeAnOffset() throws Exception {
        try (var local = LocalSegment.create(directory, 10, 100)) {
            BucketStore store =
                    objects.store(Encoding.PLAIN.settings(directory), "key.prefix=a/b-");
            RemoteSegment segment = local.segment();
            store.copy(segment, local);

            assertThat(store.copiesBefore(segment.partition(), 10)).isEmpty();
            assertThat(store.copiesBefore(segment.partition(), 11)).containsExactly(segment.id());
        }
    }
}
