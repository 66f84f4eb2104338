package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.bucket.BucketSettings.CustomField;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.codec.Varints;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys of the objects of a segment: `<prefix><path>` and a suffix.
///
/// @param path `<topic>-<topic ID>/<partition>/<start offset>-<segment ID>`, unless the custom
///   metadata says otherwise
record SegmentKeys(String prefix, String path) {
    static final String LOG = ".log";
    static final String INDEXES = ".indexes";
    static final String MANIFEST = ".rsm-manifest";
    static final String LOG_START = ".odradek-start";

    /// Returns the keys under which a new copy is stored.
    static SegmentKeys of(String prefix, RemotePartitionId partition, long startOffset, Uuid id) {
        return new SegmentKeys(
                prefix,
                directory(partition) + String.format(Locale.ROOT, "%020d-%s", startOffset, id));
    }

    /// Returns the part that the paths of a partition's segments have in common.
    static String directory(RemotePartitionId partition) {
        return partition.topic() + "-" + partition.topicId() + "/" + partition.partition() + "/";
    }

    /// Returns these keys with the parts that a segment's custom metadata overrides. The metadata
    /// is a section of tagged fields, as in Kafka's protocol.
    SegmentKeys overriddenBy(@Nullable CustomMetadata metadata) throws StoreException {
        if (metadata == null || metadata.sizeBytes() == 0) {
            return this;
        }
        SegmentKeys keys = this;
        try {
            for (RawTaggedField field : reader(metadata.bytes()).readUnknownTags()) {
                if (field.tag() == CustomField.OBJECT_PREFIX.ordinal()) {
                    keys = new SegmentKeys(reader(field.data()).readString(true), keys.path);
                } else if (field.tag() == CustomField.OBJECT_KEY.ordinal()) {
                    keys = new SegmentKeys(keys.prefix, reader(field.data()).readString(true));
                }
            }
        } catch (MalformedMessageException e) {
            throw new StoreException(
                    Kind.DAMAGED,
                    "The custom metadata of "
                            + path
                            + " is invalid, or was written by another plug-in: "
                            + e.getMessage(),
                    e);
        }
        return keys;
    }

    private static MessageReader reader(byte[] bytes) {
        return new MessageReader(Unpooled.wrappedBuffer(bytes));
    }

    /// Returns the custom metadata with the given fields, or null if there are none.
    ///
    /// @param fields in ascending order
    /// @param storedBytes the total size of the three objects
    @Nullable CustomMetadata customMetadata(Set<CustomField> fields, long storedBytes) {
        if (fields.isEmpty()) {
            return null;
        }
        var out = new MessageWriter(Unpooled.buffer());
        out.writeUnsignedVarint(fields.size());
        for (CustomField field : fields) {
            int at = out.beginTag(field.ordinal());
            switch (field) {
                case REMOTE_SIZE -> Varints.writeLong(out.buffer(), storedBytes);
                case OBJECT_PREFIX -> out.writeString(prefix, true);
                case OBJECT_KEY -> out.writeString(path, true);
            }
            out.endTag(at);
        }
        return new CustomMetadata(ByteBufUtil.getBytes(out.buffer()));
    }

    String log() {
        return prefix + path + LOG;
    }

    String indexes() {
        return prefix + path + INDEXES;
    }

    String manifest() {
        return prefix + path + MANIFEST;
    }

    String logStart() {
        return prefix + path + LOG_START;
    }
}
