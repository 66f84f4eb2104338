package dev.odradek.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// Objects in memory, with a record of the calls. Content is read in parts that do not line up with
/// chunks, and each part twice, as an upload with retries does.
class RecordingObjects implements ObjectStore {
    private static final int PART_BYTES = 150_001;

    final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /// Each call as its name and the suffixes of its keys, such as `get .log`.
    final List<String> calls = new CopyOnWriteArrayList<>();

    /// Returns the key of the only object with a suffix.
    String key(String suffix) {
        List<String> keys = objects.keySet().stream().filter(key -> key.endsWith(suffix)).toList();
        assertThat(keys).hasSize(1);
        return keys.getFirst();
    }

    byte[] content(String suffix) {
        return Objects.requireNonNull(objects.get(key(suffix)));
    }

    void replace(String suffix, byte[] content) {
        objects.put(key(suffix), content);
    }

    private void record(String call, List<String> keys) {
        calls.add(
                call
                        + keys.stream()
                                .map(key -> " " + key.substring(key.lastIndexOf('.')))
                                .collect(Collectors.joining()));
    }

    @Override
    public void put(String key, Content content) throws IOException {
        record("put", List.of(key));
        var joined = new ByteArrayOutputStream();
        for (long at = 0; at < content.sizeBytes(); at += PART_BYTES) {
            long sizeBytes = Math.min(PART_BYTES, content.sizeBytes() - at);
            byte[] part = BucketFixtures.readAll(content.open(at, sizeBytes));
            assertThat(Arrays.equals(BucketFixtures.readAll(content.open(at, sizeBytes)), part))
                    .isTrue();
            joined.write(part);
        }
        objects.put(key, joined.toByteArray());
    }

    @Override
    public InputStream get(String key) throws StoreException {
        return get(key, 0, Integer.MAX_VALUE);
    }

    @Override
    public InputStream get(String key, long position, long sizeBytes) throws StoreException {
        record("get", List.of(key));
        byte[] bytes = objects.get(key);
        if (bytes == null) {
            throw new StoreException(Kind.NOT_FOUND, key + " does not exist");
        }
        int from = (int) Math.min(position, bytes.length);
        return new ByteArrayInputStream(
                bytes, from, (int) Math.min(sizeBytes, bytes.length - from));
    }

    @Override
    public void delete(List<String> keys) {
        record("delete", keys);
        keys.forEach(objects::remove);
    }

    @Override
    public void abortUploads(String key) {
        record("abort", List.of(key));
    }

    /// Returns short pages, so that the objects of one segment span them.
    @Override
    public List<String> list(String prefix, String after, int limit) {
        return objects.tailMap(after, false).keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .limit(Math.min(2, limit))
                .toList();
    }

    @Override
    public void close() {}

    /// Returns a store over these objects, with an empty cache.
    BucketStore store(List<String> settings, String... more) {
        return BucketStores.over(
                this,
                BucketSettings.parse(BucketFixtures.config(settings, more)),
                BucketFixtures.environment());
    }
}
