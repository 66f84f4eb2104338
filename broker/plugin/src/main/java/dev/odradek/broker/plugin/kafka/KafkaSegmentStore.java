package dev.odradek.broker.plugin.kafka;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.plugin.StreamingStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/// Adapts a `RemoteStorageManager`. Streams are read and closed within the call that opened them,
/// because a plug-in may contact its store, and load classes, only when its stream is read.
final class KafkaSegmentStore extends StreamingStore {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int INDEX_BYTES_MAX = 256 * 1024 * 1024;

    private final ManagerPlugin<RemoteStorageManager> plugin;
    private final int alignmentBytes;

    /// False once the plug-in has shown that it does not serve inclusive ranges. Kafka's broker
    /// never passes an end position, so a plug-in can work there without supporting one.
    private volatile boolean servesRanges = true;

    KafkaSegmentStore(
            ManagerPlugin<RemoteStorageManager> plugin,
            int alignmentBytes,
            boolean verifiesUploads) {
        super(verifiesUploads);
        this.plugin = plugin;
        this.alignmentBytes = alignmentBytes;
    }

    @Override
    public @Nullable CustomMetadata copy(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {
        var data =
                new LogSegmentData(
                        source.recordsPath(),
                        requireNonNull(source.indexPath(IndexType.OFFSET)),
                        requireNonNull(source.indexPath(IndexType.TIMESTAMP)),
                        Optional.ofNullable(source.indexPath(IndexType.TRANSACTION)),
                        requireNonNull(source.indexPath(IndexType.PRODUCER_SNAPSHOT)),
                        ByteBuffer.wrap(requireNonNull(source.index(IndexType.LEADER_EPOCH))));
        return plugin.<@Nullable CustomMetadata>call(
                "copy " + segment,
                manager ->
                        RemoteSegmentMetadata.fromKafka(
                                manager.copyLogSegmentData(
                                        RemoteSegmentMetadata.toKafka(segment), data)));
    }

    @Override
    protected void transfer(RemoteSegment segment, int position, int sizeBytes, OutputStream target)
            throws StoreException {
        if (sizeBytes == 0) {
            return;
        }
        String operation = "read " + segment;
        int readBytes =
                plugin.call(
                        operation,
                        manager ->
                                read(
                                        manager,
                                        RemoteSegmentMetadata.toKafka(segment),
                                        position,
                                        sizeBytes,
                                        target));
        if (readBytes < sizeBytes) {
            throw plugin.failures()
                    .of(
                            Kind.DAMAGED,
                            operation,
                            "its stream ended at byte %d of %d"
                                    .formatted(position + readBytes, segment.sizeBytes()));
        }
    }

    /// @return the number of bytes read, which is less than `sizeBytes` only if the object is short
    private int read(
            RemoteStorageManager manager,
            RemoteLogSegmentMetadata segment,
            int position,
            int sizeBytes,
            OutputStream target)
            throws RemoteStorageException, IOException {
        int readBytes = 0;
        InputStream range = servesRanges ? openRange(manager, segment, position, sizeBytes) : null;
        if (range != null) {
            readBytes = drain(range, sizeBytes, target);
            // If exactly one byte is missing, the plug-in may have taken the end as exclusive.
            if (readBytes != sizeBytes - 1) {
                return readBytes;
            }
        }
        InputStream rest = manager.fetchLogSegment(segment, position + readBytes);
        readBytes += drain(rest, sizeBytes - readBytes, target);
        if (readBytes == sizeBytes) {
            servesRanges = false;
        }
        return readBytes;
    }

    /// @return null if the plug-in does not implement ranges
    private static @Nullable InputStream openRange(
            RemoteStorageManager manager,
            RemoteLogSegmentMetadata segment,
            int position,
            int sizeBytes)
            throws RemoteStorageException {
        try {
            return manager.fetchLogSegment(segment, position, position + sizeBytes - 1);
        } catch (UnsupportedOperationException _) {
            return null;
        }
    }

    /// Copies up to `limit` bytes and closes the stream. Nothing after the limit is read: some
    /// plug-ins ignore the end position, and others would download another chunk.
    private static int drain(InputStream stream, int limit, OutputStream target)
            throws IOException {
        try (stream) {
            byte[] buffer = new byte[Math.min(limit, BUFFER_BYTES)];
            int total = 0;
            while (total < limit) {
                int count = stream.read(buffer, 0, Math.min(buffer.length, limit - total));
                if (count < 0) {
                    break;
                }
                target.write(buffer, 0, count);
                total += count;
            }
            return total;
        }
    }

    @Override
    public int alignmentBytes(RemoteSegment segment) {
        return alignmentBytes;
    }

    @Override
    public byte[] index(RemoteSegment segment, IndexType type) throws StoreException {
        var kafkaType = RemoteStorageManager.IndexType.valueOf(type.name());
        return plugin.call(
                "read the " + type + " index of " + segment,
                manager ->
                        readIndex(
                                manager.fetchIndex(
                                        RemoteSegmentMetadata.toKafka(segment), kafkaType)));
    }

    private static byte[] readIndex(@Nullable InputStream stream)
            throws IOException, StoreException {
        if (stream == null) {
            throw new StoreException(Kind.NOT_FOUND, "it returned null");
        }
        try (stream) {
            byte[] content = stream.readNBytes(INDEX_BYTES_MAX + 1);
            if (content.length > INDEX_BYTES_MAX) {
                throw new StoreException(
                        Kind.DAMAGED, "the index exceeds " + INDEX_BYTES_MAX + " bytes");
            }
            return content;
        }
    }

    @Override
    public void delete(RemoteSegment segment) throws StoreException {
        try {
            var _ =
                    plugin.call(
                            "delete " + segment,
                            manager -> {
                                manager.deleteLogSegmentData(
                                        RemoteSegmentMetadata.toKafka(segment));
                                return true;
                            });
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
        }
    }

    /// The interface offers no test, so this fails only while the plug-in has not started.
    @Override
    public void probe() throws StoreException {
        var _ = plugin.call("start", _ -> true);
    }

    @Override
    public void close() {
        plugin.close();
    }
}
