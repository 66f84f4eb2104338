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

/// Follows the metadata log, and has each new image applied by the subscribers, in their order,
/// before it becomes the one that everybody sees: a client that learns of a partition finds it
/// served. What the log holds at the start becomes one image.
@OwnedBy("the metadata queue; the loader belongs to the queue of the quorum")
public final class MetadataPublisher implements QuorumListener {
    private static final Logger log = LoggerFactory.getLogger(MetadataPublisher.class);
    private static final BugLog bugs = new BugLog(log);

    private final TaskQueue queue;
    private final MetadataCache view;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Consumer<LeaderAndEpoch>> leaderListeners = new ArrayList<>();
    private final CompletableFuture<ClusterImage> first = new CompletableFuture<>();
    private final LongSupplier highWatermark;
    private final ImageLoader loader = new ImageLoader(this::onImage);
    private final List<Awaited> awaited = new ArrayList<>();
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicLong snapshotsRead = new AtomicLong();
    private volatile long appliedOffset = -1;
    private @Nullable ObserverSnapshots snapshots;

    private record Awaited(Predicate<ClusterImage> condition, CompletableFuture<Void> future) {
        /// @return whether nobody waits any more
        boolean completeAt(ClusterImage applied) {
            if (!future.isDone() && condition.test(applied)) {
                future.complete(null);
            }
            return future.isDone();
        }
    }

    /// Applies what changed; called on the metadata queue. One that throws is a bug, and neither
    /// the others nor later images suffer from it.
    public interface Subscriber {
        void onImage(ImageDelta delta, ClusterImage image);
    }

    /// @param highWatermark end of what is committed, as far as the quorum knows; negative when it
    ///   does not
    public MetadataPublisher(TaskQueue queue, MetadataCache view, LongSupplier highWatermark) {
        this.queue = queue;
        this.view = view;
        this.highWatermark = highWatermark;
        loader.hold();
    }

    /// Adds one who applies each image, after those there are. Before the quorum starts.
    public void subscribe(Subscriber subscriber) {
        subscribers.add(subscriber);
    }

    /// Has `listener` told who leads the quorum; on its queue, so it must not block. Before the
    /// quorum starts.
    public void onLeader(Consumer<LeaderAndEpoch> listener) {
        leaderListeners.add(listener);
    }

    /// Has snapshots of what is replayed written. Before the quorum starts.
    public void snapshots(ObserverSnapshots wanted) {
        snapshots = wanted;
    }

    /// Offset of the last record that is applied and seen; any thread.
    public long appliedOffset() {
        return appliedOffset;
    }

    /// How often a part of the node failed to apply an image; any thread.
    public int failures() {
        return failures.get();
    }

    /// How many snapshots were read in place of the log; any thread.
    public long snapshotsRead() {
        return snapshotsRead.get();
    }

    /// Completes when the first image, that of all that was committed at the start, is applied.
    public CompletableFuture<ClusterImage> first() {
        return first;
    }

    /// Completes when the record at `offset` is applied; exceptionally when the node stops before.
    /// Who does not want to wait any longer may complete it too. Any thread.
    public CompletableFuture<Void> reached(long offset) {
        if (appliedOffset >= offset) {
            return CompletableFuture.completedFuture(null);
        }
        return shows(image -> image.provenance().offset() >= offset);
    }

    /// Completes when an image that fulfils `condition` is applied and seen; otherwise as
    /// [#reached].
    public CompletableFuture<Void> shows(Predicate<ClusterImage> condition) {
        var future = new CompletableFuture<Void>();
        try {
            queue.execute(() -> {
                var waits = new Awaited(condition, future);
                if (!waits.completeAt(view.image())) {
                    awaited.add(waits);
                }
            });
        } catch (QueueClosedException e) {
            future.completeExceptionally(e);
        }
        return future;
    }

    /// How many wait for an offset; for tests, on the queue.
    int awaitedCount() {
        return awaited.size();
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
            // An exception here would stop the node, like an unreadable metadata log.
            bugs.run("applying a change of the quorum leader", () -> listener.accept(leader));
        }
    }

    private void releaseWhenCaughtUp() {
        if (loader.isHeld()) {
            long end = highWatermark.getAsLong();
            long here = loader.image().provenance().offset() + 1;
            if (end >= 0 && here >= end && here > 0) {
                loader.release();
            }
        }
    }

    private void onImage(ImageDelta delta, ClusterImage image) {
        if (!queue.tryExecute(() -> apply(delta, image))) {
            // The controller outlives the broker's side when the node stops.
            log.debug("Metadata up to {} came too late", image.provenance());
        }
    }

    private void apply(ImageDelta delta, ClusterImage image) {
        for (Subscriber subscriber : subscribers) {
            try {
                subscriber.onImage(delta, image);
            } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
                // The others must hear of it, and the image be seen: whoever waits for it would
                // wait for ever, and the next image builds on this one.
                failures.incrementAndGet();
                bugs.report(
                        "applying metadata in " + subscriber.getClass().getSimpleName(),
                        " up to offset " + image.provenance().offset(),
                        bug);
            }
        }
        view.publish(image);
        appliedOffset = image.provenance().offset();
        first.complete(image);
        awaited.removeIf(each -> each.completeAt(image));
    }
}
