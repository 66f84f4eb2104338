package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The copies and deletions in flight for a partition. They outlive the role that started them,
/// because a call to the store cannot be taken back.
@OwnedBy("the tier queue")
final class PartitionWork {
    private final CopyContext context;
    private final RemotePartitionId id;
    private final Runnable wake;
    private final Deletions deletions;
    private final Set<Uuid> copies = new HashSet<>();

    PartitionWork(CopyContext context, RemotePartitionId id, Runnable wake) {
        this.context = context;
        this.id = id;
        this.wake = wake;
        this.deletions = new Deletions(context, wake);
    }

    RemotePartitionId id() {
        return id;
    }

    /// Requests an update of the partition. May be called on any thread.
    void wake() {
        wake.run();
    }

    Deletions deletions() {
        return deletions;
    }

    void onCopyStarted(RemoteSegment segment) {
        copies.add(segment.id());
    }

    void onCopyEnded(RemoteSegment segment) {
        copies.remove(segment.id());
        wake();
    }

    /// Whether this broker is neither copying nor deleting the segment.
    boolean isUnattended(RemoteSegment segment) {
        return !copies.contains(segment.id()) && !deletions.contains(segment);
    }

    boolean isIdle() {
        return copies.isEmpty() && deletions.isEmpty();
    }

    /// Waits until the catalog includes all changes so far, also this broker's own deletions.
    void whenLoaded(BooleanSupplier isWanted, Consumer<RemoteSegments> task) {
        context.queue()
                .retry(
                        "loading the remote log metadata",
                        id,
                        isWanted,
                        () -> deletions.recorded().thenCompose(_ -> context.catalog().latest(id)),
                        task);
    }
}
