package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;

/// A bucket of immutable objects, such as S3 or a directory.
///
/// Thread-safe. Every call may block indefinitely. A failed `put` or `delete` may still take effect
/// later.
public interface ObjectStore extends AutoCloseable {
    /// The content of an object, which can be read repeatedly and in parts.
    interface Content {
        long sizeBytes();

        /// Opens a stream over a range, which must lie within the content.
        InputStream open(long position, long sizeBytes) throws IOException;

        /// Wraps an array without copying it.
        static Content of(byte[] bytes) {
            return new Content() {
                @Override
                public long sizeBytes() {
                    return bytes.length;
                }

                @Override
                public InputStream open(long position, long sizeBytes) {
                    return new ByteArrayInputStream(bytes, (int) position, (int) sizeBytes);
                }
            };
        }
    }

    /// Creates or replaces an object atomically.
    ///
    /// @throws IOException if the content cannot be read
    void put(String key, Content content) throws StoreException, IOException;

    /// Like [#put(String, Content)], for content of unknown size that is read once, to its end. The
    /// default holds all of it in memory, which suits only stores that do so anyway.
    default void put(String key, InputStream content) throws StoreException, IOException {
        put(key, Content.of(content.readAllBytes()));
    }

    /// Opens a stream over a whole object. The stream fails if the transfer is cut short.
    InputStream get(String key) throws StoreException;

    /// Opens a stream over a range of an object. The stream ends early if the object does.
    InputStream get(String key, long position, long sizeBytes) throws StoreException;

    /// Deletes objects. Keys that do not exist are ignored.
    void delete(List<String> keys) throws StoreException;

    /// Discards the parts that an interrupted `put` left behind, if [#delete] does not.
    default void abortUploads(String key) throws StoreException {}

    /// Returns up to `limit` keys that start with `prefix` and follow `after`, in ascending order.
    List<String> list(String prefix, String after, int limit) throws StoreException;

    /// Passes all keys that start with `prefix` to `action`, in any order. A store that cannot
    /// guarantee the order of [#list] must override this.
    default void forEachKey(String prefix, Consumer<String> action) throws StoreException {
        int keysPerPage = 1000;
        List<String> page = list(prefix, "", keysPerPage);
        while (!page.isEmpty()) {
            page.forEach(action);
            page = list(prefix, page.getLast(), keysPerPage);
        }
    }

    @Override
    void close();
}
