package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.QuorumListener;
import dev.odradek.raft.driver.SnapshotContents;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows the metadata log, and passes each new image to the subscribers, in order, before
/// publishing it in the [MetadataCache]. This broker therefore already serves a partition by the
/// time a client learns of it. Everything that is in the log at startup is delivered as a single
/// image.
@OwnedBy("the metadata queue; the loader is owned by the quorum queue")
public final class MetadataPublisher implements QuorumListener {
    private static final Logger log = LoggerFactory.getLogger(MetadataPublisher.class);
    private static final BugLog bugs = new BugLog(log);

    private final TaskQueue queue;
    private final MetadataCache cache;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Consumer<LeaderAndEpoch>> leaderListeners = new ArrayList<>();
    private final CompletableFuture<ClusterImage> first = new CompletableFuture<>();
    private final LongSupplier catchUpOffset;
    private final ImageLoader loader = new ImageLoader(this::onImage);
    private final List<Waiter> waiters = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicLong snapshotsRead = new AtomicLong();
    private volatile long appliedOffset = -1;
    private @Nullable ObserverSnapshots snapshots;

    private record Waiter(Predicate<ClusterImage> condition, CompletableFuture<Void> future) {
        /// @return whether the future is now complete
        boolean completeAt(ClusterImage applied) {
            if (!future.isDone() && condition.test(applied)) {
                future.complete(null);
            }
            return future.isDone();
        }
    }

    /// Applies metadata changes; called on the metadata queue. An exception is logged as a bug and
    /// affects neither the other subscribers nor later images.
    public interface Subscriber {
        void onImage(ImageDelta delta, ClusterImage image);
    }

    /// @param catchUpOffset the high watermark that the quorum's leader has reported; negative if
    ///   unknown
    public MetadataPublisher(TaskQueue queue, MetadataCache cache, LongSupplier catchUpOffset) {
        this.queue = queue;
        this.cache = cache;
        this.catchUpOffset = catchUpOffset;
        loader.hold();
    }

    /// Adds a subscriber after the existing ones. Must be called before the quorum starts.
    public void subscribe(Subscriber subscriber) {
        subscribers.add(subscriber);
    }

    /// Registers a listener for quorum leader changes. It runs on the quorum queue and must not
    /// block. Must be called before the quorum starts.
    public void onLeader(Consumer<LeaderAndEpoch> listener) {
        leaderListeners.add(listener);
    }

    /// Enables snapshots of the replayed metadata. Must be called before the quorum starts.
    public void snapshots(ObserverSnapshots wanted) {
        snapshots = wanted;
    }

    /// The offset of the last record that has been applied and published. May be called on any
    /// thread.
    public long appliedOffset() {
        return appliedOffset;
    }

    /// The number of times a subscriber failed to apply an image. May be called on any thread.
    public int failures() {
        return failures.get();
    }

    /// The number of snapshots loaded. May be called on any thread.
    public long snapshotsRead() {
        return snapshotsRead.get();
    }

    /// Completes when the first image, which covers everything committed at startup, has been
    /// applied.
    public CompletableFuture<ClusterImage> first() {
        return first;
    }

    /// Returns a future that completes when the record at `offset` has been applied, or
    /// exceptionally if the node stops first. The caller may complete it to stop waiting. May be
    /// called on any thread.
    public CompletableFuture<Void> whenApplied(long offset) {
        if (appliedOffset >= offset) {
            return CompletableFuture.completedFuture(null);
        }
        return whenImageMatches(image -> image.provenance().offset() >= offset);
    }

    /// Returns a future that completes when an image that satisfies `condition` has been applied
    /// and published. Otherwise like [#whenApplied].
    public CompletableFuture<Void> whenImageMatches(Predicate<ClusterImage> condition) {
        var future = new CompletableFuture<Void>();
        try {
            queue.execute(() -> {
                var waiter = new Waiter(condition, future);
                if (!waiter.completeAt(cache.image())) {
                    waiters.add(waiter);
                }
            });
        } catch (QueueClosedException e) {
            future.completeExceptionally(e);
        }
        return future;
    }

    /// The number of pending waiters. For tests; called on the queue.
    int waiterCount() {
        return waiters.size();
    }

    @Override
    public void onCommitted(CommittedBatch batch) {
        loader.replayBatch(
                batch.baseOffset(),
                batch.lastOffset(),
                batch.epoch(),
                batch.appendTimestampMs(),
                batch.records());
        releaseWhenCaughtUp();
        if (snapshots != null) {
            snapshots.onBatch(loader, batch.sizeBytes());
        }
    }

    @Override
    public void onSnapshot(SnapshotContents snapshot) {
        snapshotsRead.incrementAndGet();
        loader.replaySnapshot(snapshot);
        releaseWhenCaughtUp();
        if (snapshots != null) {
            snapshots.onSnapshot();
        }
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        releaseWhenCaughtUp();
        for (Consumer<LeaderAndEpoch> listener : leaderListeners) {
            // Catch the listener's exceptions, because the quorum would treat them like an
            // unreadable metadata log and stop the node.
            bugs.run("applying a change of the quorum leader", () -> listener.accept(leader));
        }
    }

    private void releaseWhenCaughtUp() {
        if (loader.isHeld()) {
            long end = catchUpOffset.getAsLong();
            long here = loader.image().provenance().offset() + 1;
            if (end >= 0 && here >= end && here > 0) {
                loader.release();
            }
        }
    }

    private void onImage(ImageDelta delta, ClusterImage image) {
        if (!queue.tryExecute(() -> apply(delta, image))) {
            // During shutdown the controller outlives the broker.
            log.debug(
                    "Ignoring metadata up to {} because the node is shutting down",
                    image.provenance());
        }
    }

    private void apply(ImageDelta delta, ClusterImage image) {
        for (Subscriber subscriber : subscribers) {
            try {
                subscriber.onImage(delta, image);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                // The other subscribers must still run and the image must be published: waiters
                // would otherwise hang, and the next image builds on this one.
                failures.incrementAndGet();
                bugs.report(
                        "applying metadata in " + subscriber.getClass().getSimpleName(),
                        " up to offset " + image.provenance().offset(),
                        bug);
            }
        }
        cache.publish(image);
        appliedOffset = image.provenance().offset();
        first.complete(image);
        waiters.removeIf(each -> each.completeAt(image));
    }
}
