package dev.odradek.broker.tier.bucket;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;

/// The JSON form of a [Manifest], which also holds the metadata of the segment.
///
/// Aiven's plug-in rejects a manifest with any other top-level field.
final class ManifestJson {
    /// Bounds the memory for parsing. A typical manifest has 1 or 2 KB.
    static final int BYTES_MAX = 2 * 1024 * 1024;

    /// Bounds the heap for one index. The largest is a producer snapshot, with 46 bytes per
    /// producer.
    private static final int INDEX_BYTES_MAX = 128 * 1024 * 1024;

    private static final String VERSION = "1";
    private static final String METADATA = "remoteLogSegmentMetadata";

    private ManifestJson() {}

    static byte[] write(Manifest manifest, RemoteSegment segment) {
        JsonText out = new JsonText().open().field("version", VERSION);
        writeChunks(out.name("chunkIndex").open(), manifest.chunks());
        out.close().name("segmentIndexes").open();
        for (IndexType type : IndexType.values()) {
            out.struct(
                    name(type),
                    manifest.indexes().get(type),
                    range ->
                            out.open()
                                    .field("position", range.position())
                                    .field("size", range.sizeBytes())
                                    .close());
        }
        out.close().field("compression", manifest.isCompressed());
        SegmentCipher cipher = manifest.cipher();
        if (cipher != null) {
            out.name("encryption")
                    .open()
                    .field("dataKey", cipher.wrappedKey())
                    .field("aad", cipher.aad())
                    .close();
        }
        writeSegment(out.name(METADATA).open(), segment);
        return out.close().close().toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void writeChunks(JsonText out, ChunkIndex chunks) {
        out.field("type", chunks instanceof ChunkIndex.Fixed ? "fixed" : "variable")
                .field("originalChunkSize", chunks.chunkBytes())
                .field("originalFileSize", chunks.segmentBytes());
        if (chunks instanceof ChunkIndex.Fixed fixed) {
            out.field("transformedChunkSize", fixed.chunkBytes() + fixed.overheadBytes())
                    .field(
                            "finalTransformedChunkSize",
                            fixed.count() == 0 ? 0 : fixed.storedBytes(fixed.count() - 1));
        } else {
            out.field("transformedChunks", ChunkSizes.encode(chunks));
        }
    }

    private static void writeSegment(JsonText out, RemoteSegment segment) {
        RemotePartitionId partition = segment.partition();
        out.name("remoteLogSegmentId").open();
        out.name("topicIdPartition").open().field("topicId", partition.topicId());
        out.name("topicPartition").open();
        out.field("topic", partition.topic()).field("partition", partition.partition()).close();
        out.close().field("id", segment.id()).close();
        out.field("startOffset", segment.startOffset())
                .field("endOffset", segment.endOffset())
                .field("maxTimestampMs", segment.maxTimestampMs())
                .field("brokerId", segment.brokerId())
                .field("eventTimestampMs", segment.eventTimestampMs());
        out.name("segmentLeaderEpochs").open();
        segment.epochs()
                .forEach(each -> out.field(Integer.toString(each.epoch()), each.startOffset()));
        out.close().field("txnIdxEmpty", segment.transactionIndexEmpty());
    }

    private static String name(IndexType type) {
        return switch (type) {
            case OFFSET -> "offset";
            case TIMESTAMP -> "timestamp";
            case PRODUCER_SNAPSHOT -> "producerSnapshot";
            case LEADER_EPOCH -> "leaderEpoch";
            case TRANSACTION -> "transaction";
        };
    }

    /// @throws IllegalArgumentException if the manifest is invalid
    /// @throws StoreException if the key ring cannot unwrap the segment's key
    static Manifest read(JsonFields json, KeyRing keyRing) throws StoreException {
        String version = json.text("version");
        if (!version.equals(VERSION)) {
            throw new IllegalArgumentException(
                    "it has the unknown version " + LogText.quoted(version));
        }
        var ranges = new EnumMap<IndexType, Manifest.Range>(IndexType.class);
        JsonFields indexes = json.object("segmentIndexes");
        for (IndexType type : IndexType.values()) {
            if (type != IndexType.TRANSACTION || indexes.has(name(type))) {
                JsonFields range = indexes.object(name(type));
                ranges.put(
                        type,
                        new Manifest.Range(
                                range.integer("position", 0, Integer.MAX_VALUE),
                                range.integer("size", 0, INDEX_BYTES_MAX)));
            }
        }
        boolean isCompressed = json.bool("compression");
        SegmentCipher cipher = null;
        if (json.has("encryption")) {
            JsonFields encryption = json.object("encryption");
            cipher =
                    SegmentCipher.unwrap(
                            keyRing,
                            encryption.text("dataKey"),
                            Base64.getDecoder().decode(encryption.text("aad")));
        }
        ChunkIndex chunks =
                readChunks(
                        json.object("chunkIndex"),
                        isCompressed,
                        cipher == null ? 0 : SegmentCipher.OVERHEAD_BYTES);
        return new Manifest(chunks, ranges, isCompressed, cipher);
    }

    private static ChunkIndex readChunks(JsonFields json, boolean isCompressed, int overheadBytes) {
        int chunkBytes = json.integer("originalChunkSize", 1, Integer.MAX_VALUE);
        int segmentBytes = json.integer("originalFileSize", 0, Integer.MAX_VALUE);
        if (!json.text("type").equals(isCompressed ? "variable" : "fixed")) {
            throw new IllegalArgumentException(
                    "the type of its chunk index does not match its compression");
        }
        if (isCompressed) {
            int count = Math.ceilDiv(segmentBytes, chunkBytes);
            return new ChunkIndex.Variable(
                    chunkBytes,
                    segmentBytes,
                    ChunkSizes.decode(json.text("transformedChunks"), count));
        }
        if (json.number("transformedChunkSize") != (long) chunkBytes + overheadBytes) {
            throw new IllegalArgumentException(
                    "the size of its chunks does not match its encryption");
        }
        return new ChunkIndex.Fixed(chunkBytes, segmentBytes, overheadBytes);
    }

    /// Returns the metadata of the segment, in the state after its copy.
    ///
    /// @throws IllegalArgumentException if the metadata is invalid
    static RemoteSegment readSegment(JsonFields json, Manifest manifest) {
        JsonFields metadata = json.object(METADATA);
        JsonFields segmentId = metadata.object("remoteLogSegmentId");
        JsonFields partitionId = segmentId.object("topicIdPartition");
        JsonFields partition = partitionId.object("topicPartition");
        long startOffset = metadata.number("startOffset");
        long endOffset = metadata.number("endOffset");
        if (startOffset < 0 || endOffset < startOffset) {
            throw new IllegalArgumentException(
                    "it has offsets " + startOffset + " to " + endOffset);
        }
        return new RemoteSegment(
                new RemotePartitionId(
                        Uuid.parse(partitionId.text("topicId")),
                        new TopicPartition(
                                partition.text("topic"),
                                partition.integer("partition", 0, Integer.MAX_VALUE))),
                Uuid.parse(segmentId.text("id")),
                startOffset,
                endOffset,
                metadata.number("maxTimestampMs"),
                manifest.chunks().segmentBytes(),
                readEpochs(metadata.object("segmentLeaderEpochs")),
                !manifest.indexes().containsKey(IndexType.TRANSACTION),
                null,
                SegmentState.COPY_FINISHED,
                metadata.integer("brokerId", Integer.MIN_VALUE, Integer.MAX_VALUE),
                metadata.number("eventTimestampMs"));
    }

    private static List<EpochEntry> readEpochs(JsonFields json) {
        var epochs = new ArrayList<EpochEntry>();
        for (String epoch : json.names()) {
            epochs.add(new EpochEntry(Integer.parseInt(epoch), json.number(epoch)));
        }
        if (epochs.isEmpty()) {
            throw new IllegalArgumentException("it has no leader epoch");
        }
        epochs.sort(Comparator.comparingInt(EpochEntry::epoch));
        return epochs;
    }
}
