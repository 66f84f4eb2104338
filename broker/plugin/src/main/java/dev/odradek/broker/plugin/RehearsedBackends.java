package dev.odradek.broker.plugin;

import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.TierBackends;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentSource;
import io.netty.buffer.ByteBuf;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store and the catalog of a node that only rehearses its startup. Such a node would otherwise
/// copy and expire the remote segments of the real one. The configured store and catalog are
/// created, so that they reject what they would reject in a real start, but they are never used.
record RehearsedBackends(TierBackends configured) implements TierBackends {
    @Override
    public SegmentStore store(NodeContext node) {
        rehearse(() -> configured.store(node).close());
        return new Disconnected();
    }

    @Override
    public SegmentCatalog catalog(NodeContext node, ControllerClient controller) {
        rehearse(() -> configured.catalog(node, controller).close());
        return new Disconnected();
    }

    private static void rehearse(Runnable creation) {
        try {
            creation.run();
        } catch (PluginGuard.SkippedException _) {
            // The rehearsal continues with tiered storage enabled, because the logs may require it.
            // The check reports the plug-in with ManagerClass.skipMessage().
        }
    }

    /// A catalog that never loads, and a store that fails every call.
    private static final class Disconnected implements SegmentStore, SegmentCatalog {
        private static StoreException failure() {
            return new StoreException(
                    StoreException.Kind.UNAVAILABLE, "A rehearsal has no remote storage");
        }

        @Override
        public CustomMetadata copy(RemoteSegment segment, SegmentSource source)
                throws StoreException {
            throw failure();
        }

        @Override
        public void read(RemoteSegment segment, int position, int sizeBytes, ByteBuf target)
                throws StoreException {
            throw failure();
        }

        @Override
        public byte[] index(RemoteSegment segment, IndexType type) throws StoreException {
            throw failure();
        }

        @Override
        public void delete(RemoteSegment segment) throws StoreException {
            throw failure();
        }

        @Override
        public void start(Consumer<RemotePartitionId> onChange) {}

        @Override
        public void assign(Set<RemotePartitionId> leaders, Set<RemotePartitionId> followers) {}

        @Override
        public void release(Set<RemotePartitionId> partitions) {}

        @Override
        public @Nullable RemoteSegments segments(RemotePartitionId partition) {
            return null;
        }

        @Override
        public CompletableFuture<RemoteSegments> latest(RemotePartitionId partition) {
            return CompletableFuture.failedFuture(failure());
        }

        @Override
        public CompletableFuture<Void> record(RemoteSegment segment) {
            return CompletableFuture.failedFuture(failure());
        }

        @Override
        public Set<RemotePartitionId> custody() {
            return Set.of();
        }

        @Override
        public void close() {}
    }
}
