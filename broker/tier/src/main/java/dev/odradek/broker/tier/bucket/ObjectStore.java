package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.tier.store.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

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
    }

    /// Creates or replaces an object atomically.
    ///
    /// @throws IOException if the content cannot be read
    void put(String key, Content content) throws StoreException, IOException;

    /// Opens a stream over a whole object. The stream fails if the transfer is cut short.
    InputStream get(String key) throws StoreException;

    /// Opens a stream over a range of an object. The stream ends early if the object does.
    InputStream get(String key, long position, long sizeBytes) throws StoreException;

    /// Deletes objects. Keys that do not exist are ignored.
    void delete(List<String> keys) throws StoreException;

    /// Returns up to `limit` keys that start with `prefix` and follow `after`, in ascending order.
    List<String> list(String prefix, String after, int limit) throws StoreException;

    @Override
    void close();
}
