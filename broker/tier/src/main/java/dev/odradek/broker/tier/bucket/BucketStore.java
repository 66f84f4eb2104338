package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.bucket.BucketSettings.CustomField;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores each segment as three objects: its records, its indexes and a manifest. The layout is
/// described in `docs/reference/remote-store.md`. [BucketStores] creates instances.
public final class BucketStore implements SegmentStore {

    private final ObjectStore objects;
    private final BucketSettings settings;
    private final SegmentWriter writer;
    private final SegmentReader reader;
    private final ManifestCache manifests;

    BucketStore(
            ObjectStore objects,
            BucketSettings settings,
            KeyRing keyRing,
            ManifestCache manifests,
            NodeEnvironment environment) {
        this.objects = objects;
        this.settings = settings;
        this.manifests = manifests;
        this.writer = new SegmentWriter(objects, settings, keyRing, environment);
        this.reader = new SegmentReader(objects, settings, keyRing);
    }

    @Override
    public @Nullable CustomMetadata copy(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {
        SegmentKeys keys = configuredKeys(segment);
        try {
            SegmentWriter.Written written = writer.write(keys, segment, source);
            manifests.put(segment.id(), written.manifest());
            return keys.customMetadata(settings.customFields(), written.storedBytes());
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    @Override
    public void read(RemoteSegment segment, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        Objects.checkFromIndexSize(position, sizeBytes, segment.sizeBytes());
        if (sizeBytes == 0) {
            return;
        }
        SegmentKeys keys = keys(segment);
        try {
            reader.records(keys.log(), manifest(segment, keys), position, sizeBytes, target);
        } catch (StoreException e) {
            throw readFailure(e, segment, keys);
        }
    }

    @Override
    public int alignmentBytes(RemoteSegment segment) throws StoreException {
        SegmentKeys keys = keys(segment);
        try {
            Manifest manifest = manifest(segment, keys);
            return manifest.isPlain() ? 1 : manifest.chunks().chunkBytes();
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    @Override
    public byte[] index(RemoteSegment segment, IndexType type) throws StoreException {
        SegmentKeys keys = keys(segment);
        try {
            Manifest manifest = manifest(segment, keys);
            Manifest.Range range = manifest.indexes().get(type);
            if (range != null) {
                return reader.index(keys.indexes(), manifest, range);
            }
        } catch (StoreException e) {
            // Callers take NOT_FOUND to mean that no transaction was aborted in the segment.
            throw readFailure(
                    e.kind() == Kind.NOT_FOUND && type == IndexType.TRANSACTION
                            ? new StoreException(Kind.DAMAGED, String.valueOf(e.getMessage()), e)
                            : e,
                    segment,
                    keys);
        }
        throw new StoreException(Kind.NOT_FOUND, segment + " has no transaction index");
    }

    private Manifest manifest(RemoteSegment segment, SegmentKeys keys) throws StoreException {
        return manifests.get(
                segment.id(),
                () ->
                        reader.manifest(
                                keys.manifest(),
                                (_, found) -> {
                                    int sizeBytes = found.chunks().segmentBytes();
                                    if (sizeBytes != segment.sizeBytes()) {
                                        throw new IllegalArgumentException(
                                                "it describes "
                                                        + sizeBytes
                                                        + " bytes, but the segment has "
                                                        + segment.sizeBytes());
                                    }
                                    return found;
                                }));
    }

    @Override
    public void markLogStart(RemoteSegment segment, long offset) throws StoreException {
        SegmentKeys keys = keys(segment);
        try {
            new LogStartObjects(objects, settings).raise(keys, offset);
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    /// Returns the highest offset of [#markLogStart] for a segment, or 0.
    public long markedLogStart(RemoteSegment segment) throws StoreException {
        SegmentKeys keys = keys(segment);
        try {
            return new LogStartObjects(objects, settings).read(keys);
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    /// Deletes the manifest first, so that it never describes missing objects.
    @Override
    public void delete(RemoteSegment segment) throws StoreException {
        SegmentKeys keys = keys(segment);
        manifests.remove(segment.id());
        try {
            objects.delete(List.of(keys.manifest()));
            objects.abortUploads(keys.log());
            objects.delete(List.of(keys.log(), keys.indexes(), keys.logStart()));
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    @Override
    public Set<Uuid> copiesBefore(RemotePartitionId partition, long offset) throws StoreException {
        var found = new TreeSet<Uuid>();
        try {
            new WrittenKeys(objects)
                    .forEach(
                            keyPrefix() + SegmentKeys.directory(partition),
                            key -> {
                                ListedSegment object =
                                        ListedSegment.parse(key.substring(keyPrefix().length()));
                                if (object != null
                                        && object.hasManifest()
                                        && object.startOffset() < offset) {
                                    found.add(object.id());
                                }
                            });
        } catch (StoreException e) {
            throw masked(e, keyPrefix());
        }
        return found;
    }

    /// Also reads one byte of a segment if there is one, because that is a separate permission.
    @Override
    public void probe() throws StoreException {
        for (String key : firstKey()) {
            if (ListedSegment.parse(key.substring(settings.keyPrefix().length())) != null) {
                readFirstByte(key);
            }
        }
    }

    /// Fails if the bucket cannot be listed. Unlike [#probe], it depends on no particular object.
    public void probeListing() throws StoreException {
        var _ = firstKey();
    }

    /// Returns an object for testing writes, without creating it.
    ///
    /// @param id random, so that concurrent tests do not share an object
    public ProbeObject probeObject(Uuid id) {
        return new ProbeObject(objects, settings, id, e -> masked(e, settings.keyPrefix()));
    }

    private void readFirstByte(String key) throws StoreException {
        try (InputStream content = objects.get(key, 0, 1)) {
            var _ = content.read();
        } catch (IOException e) {
            throw masked(
                    new StoreException(Kind.UNAVAILABLE, "Reading " + key + " failed: " + e),
                    settings.keyPrefix());
        } catch (StoreException e) {
            // Another broker may have deleted the segment since it was listed.
            if (e.kind() != Kind.NOT_FOUND) {
                throw masked(e, settings.keyPrefix());
            }
        }
    }

    /// Returns the prefix under which new segments are stored.
    public String keyPrefix() {
        return settings.keyPrefix();
    }

    /// Lists the segments under a prefix, in any order. Ignores objects that are not in the layout.
    ///
    /// @param onMarked receives the IDs of the segments that have a [#markedLogStart]
    public void forEachSegment(
            String prefix, Consumer<ListedSegment> action, Consumer<Uuid> onMarked)
            throws StoreException {
        var incomplete = new LinkedHashMap<String, ListedSegment>();
        try {
            new WrittenKeys(objects)
                    .forEach(
                            prefix,
                            key -> {
                                ListedSegment object =
                                        ListedSegment.parse(key.substring(prefix.length()));
                                if (object == null) {
                                    return;
                                }
                                if (key.endsWith(SegmentKeys.LOG_START)) {
                                    onMarked.accept(object.id());
                                    return;
                                }
                                String stem = key.substring(0, key.lastIndexOf('.'));
                                ListedSegment segment =
                                        incomplete.merge(stem, object, ListedSegment::with);
                                if (segment.isComplete()) {
                                    incomplete.remove(stem);
                                    action.accept(segment);
                                }
                            });
        } catch (StoreException e) {
            throw masked(e, prefix);
        }
        incomplete.values().forEach(action);
    }

    /// Reads the metadata of a listed segment from its manifest.
    ///
    /// @return the segment in state [SegmentState#COPY_FINISHED]. Its custom metadata has the
    ///   prefix if that is not the configured one, or if new copies record theirs
    /// @throws StoreException of kind `MISCONFIGURED` if its key pair is not configured, among
    ///   others
    public RemoteSegment describe(String prefix, ListedSegment listed) throws StoreException {
        var keys = SegmentKeys.of(prefix, listed.partition(), listed.startOffset(), listed.id());
        CustomMetadata location =
                !prefix.equals(keyPrefix())
                                || settings.customFields().contains(CustomField.OBJECT_PREFIX)
                        ? keys.customMetadata(Set.of(CustomField.OBJECT_PREFIX), 0)
                        : null;
        try {
            return reader.manifest(
                    keys.manifest(),
                    (json, manifest) -> {
                        RemoteSegment segment = ManifestJson.readSegment(json, manifest);
                        if (!listed.is(segment.partition(), segment.startOffset(), segment.id())) {
                            throw new IllegalArgumentException("it describes " + segment);
                        }
                        return segment.withCustomMetadata(location);
                    });
        } catch (StoreException e) {
            throw masked(e, keys.prefix());
        }
    }

    private List<String> firstKey() throws StoreException {
        try {
            return new WrittenKeys(objects).first(settings.keyPrefix());
        } catch (StoreException e) {
            throw masked(e, settings.keyPrefix());
        }
    }

    private SegmentKeys configuredKeys(RemoteSegment segment) {
        return SegmentKeys.of(
                settings.keyPrefix(), segment.partition(), segment.startOffset(), segment.id());
    }

    private SegmentKeys keys(RemoteSegment segment) throws StoreException {
        return configuredKeys(segment).overriddenBy(segment.customMetadata());
    }

    /// The damage may be in the manifest, so the next read downloads it again.
    private StoreException readFailure(StoreException e, RemoteSegment segment, SegmentKeys keys) {
        if (e.kind() == Kind.DAMAGED) {
            manifests.remove(segment.id());
        }
        return masked(e, keys.prefix());
    }

    /// Hides the prefix if the settings ask for it. The cause is dropped, because it has the prefix
    /// too.
    private StoreException masked(StoreException e, String prefix) {
        String secret = prefix.replaceAll("/+$", "");
        return settings.masksPrefix() && !secret.isEmpty()
                ? new StoreException(
                        e.kind(), String.valueOf(e.getMessage()).replace(secret, "<prefix>"))
                : e;
    }

    @Override
    public void close() {
        writer.close();
        objects.close();
    }
}
