package dev.odradek.broker.tier.store;

import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Holds the records and indexes of remote segments. The counterpart of Kafka's
/// `RemoteStorageManager`.
///
/// Thread-safe. Every call may block indefinitely, so callers use the worker pools of tiered
/// storage and hold no lock. Creating a store never contacts it.
public interface SegmentStore extends AutoCloseable {
    /// Copies a segment and its indexes. A failed copy may leave objects, which [#delete] removes.
    ///
    /// @return metadata that later calls need in [RemoteSegment#customMetadata], or null
    /// @throws IOException if the local files cannot be read
    @Nullable CustomMetadata copy(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException;

    /// Reads a copy back, and compares it with its source. A store that does so within [#copy] need
    /// not override this.
    ///
    /// @param segment has the custom metadata of the copy
    /// @throws IOException if the local files cannot be read
    default void verify(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {}

    /// Appends exactly `sizeBytes` bytes of the segment, starting at `position`, to `target`. The
    /// range must lie within the segment. The target may be a composite buffer.
    void read(RemoteSegment segment, int position, int sizeBytes, ByteBuf target)
            throws StoreException;

    /// Returns the unit in which the store must download the segment, such as a compressed chunk,
    /// or 1 if there is none. Reads of ranges that are aligned to it download nothing twice.
    default int alignmentBytes(RemoteSegment segment) throws StoreException {
        return 1;
    }

    /// Returns the content of an index.
    ///
    /// @throws StoreException of kind `NOT_FOUND` if the segment has no such index
    byte[] index(RemoteSegment segment, IndexType type) throws StoreException;

    /// Stores with a finished copy that its log starts at `offset` or later, for a restore. Does
    /// nothing if the store has no place for that.
    default void markLogStart(RemoteSegment segment, long offset) throws StoreException {}

    /// Deletes all objects of a segment. Succeeds if some or all of them do not exist.
    void delete(RemoteSegment segment) throws StoreException;

    /// Returns the IDs of a partition's complete copies that start below `offset`, whether or not a
    /// catalog lists them.
    ///
    /// @return null if the store cannot be listed
    default @Nullable Set<Uuid> copiesBefore(RemotePartitionId partition, long offset)
            throws StoreException {
        return null;
    }

    /// Checks that the store can be reached with the configured credentials, without modifying it.
    /// Does nothing if the store offers no such test.
    default void probe() throws StoreException {}

    @Override
    void close();
}
