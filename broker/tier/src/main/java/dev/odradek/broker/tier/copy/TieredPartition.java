package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A partition that has, or may have, remote segments. Selects this broker's [TierRole] for it.
///
/// | topic | leader | other replica |
/// | --- | --- | --- |
/// | tiered | [Leader] | [Follower] |
/// | disabled | [DisabledLeader] | none |
/// | deleted | [DeletedPartition] | [DeletedPartition] |
/// | absent without a deletion | [OrphanedPartition] | [OrphanedPartition] |
///
/// A replica that is reassigned to another broker has no role, and deletes nothing.
@OwnedBy("the tier queue")
final class TieredPartition {
    /// The facts that a term stands for.
    private record Standing(Partition replica, int epoch, boolean isLeader, boolean isTiered) {}

    private final CopyContext context;
    private final PartitionWork work;
    private final Consumer<TieredPartition> onDone;
    private final AtomicBoolean isUpdatePending = new AtomicBoolean();
    private @Nullable Partition replica;
    private @Nullable Alarm alarm;
    private @Nullable Standing standing;
    private TierRole role = TierRole.NONE;
    // Stays set if `remote.log.delete.on.disable` is reset before all segments are deleted.
    private boolean deletesOnDisable;
    private boolean isDone;

    /// @param onDone called once when the partition needs no further work
    TieredPartition(CopyContext context, RemotePartitionId id, Consumer<TieredPartition> onDone) {
        this.context = context;
        this.work = new PartitionWork(context, id, this::wake);
        this.onDone = onDone;
    }

    RemotePartitionId id() {
        return work.id();
    }

    /// Requests an update. May be called on any thread.
    void wake() {
        if (!isUpdatePending.get() && isUpdatePending.compareAndSet(false, true)) {
            context.queue().execute(this::update);
        }
    }

    /// @param hosted null if this broker no longer has a replica
    void setReplica(@Nullable Partition hosted) {
        if (hosted == null ? replica != null : !hosted.equals(replica)) {
            endTerm();
            if (alarm != null) {
                alarm.close();
            }
            replica = hosted;
            alarm = hosted == null ? null : new Alarm(hosted, context.deadlines(), this::wake);
            if (alarm != null) {
                alarm.open();
            }
        }
        wake();
    }

    void onTopicDeleted(boolean wasLeader) {
        if (!(role instanceof DeletedPartition)) {
            setReplica(null);
            endTerm();
            role = new DeletedPartition(context, work, wasLeader);
        }
    }

    void onOrphaned() {
        if (!(role instanceof DeletedPartition || role instanceof OrphanedPartition)) {
            setReplica(null);
            role = new OrphanedPartition(context, work);
        }
    }

    /// Called when an absent partition is in the cluster metadata again, as after a restore.
    void onReturned() {
        endTerm();
        wake();
    }

    private void update() {
        isUpdatePending.set(false);
        if (isDone) {
            return;
        }
        if (replica != null && alarm != null) {
            alarm.clear();
            selectRole(replica, alarm);
        }
        role.update();
        if (work.isIdle() && !needsWork()) {
            isDone = true;
            endTerm();
            setReplica(null);
            onDone.accept(this);
        }
    }

    private void selectRole(Partition hosted, Alarm itsAlarm) {
        TieringConfig config = hosted.log().config().tiering();
        deletesOnDisable = !config.enabled() && (deletesOnDisable || config.deleteOnDisable());
        Standing now = standingOf(hosted);
        if (now.equals(standing)) {
            return;
        }
        endTerm();
        standing = now;
        var term = new Term(context, work, hosted, itsAlarm, () -> isCurrent(now));
        if (now.isTiered()) {
            role = now.isLeader() ? new Leader(term) : new Follower(term);
        } else if (now.isLeader() && deletesOnDisable) {
            role = new DisabledLeader(term);
        } else {
            // The role depends on a config that may change while the standing does not.
            standing = null;
        }
    }

    private static Standing standingOf(Partition hosted) {
        Leadership leadership = hosted.leadership();
        return new Standing(
                hosted,
                leadership.epoch(),
                leadership instanceof Leadership.Leading,
                hosted.log().config().tiering().enabled());
    }

    /// Also reads the replica, because the update that ends the term may still be queued.
    @SuppressWarnings("ReferenceEquality") // A later term may have an equal standing.
    private boolean isCurrent(Standing ofTerm) {
        if (standing == ofTerm && !ofTerm.equals(standingOf(ofTerm.replica()))) {
            // The caller drops its work, so the term must end even if the config changes back.
            standing = null;
            wake();
        }
        return standing == ofTerm;
    }

    private void endTerm() {
        role.end();
        role = TierRole.NONE;
        standing = null;
    }

    private boolean needsWork() {
        if (role instanceof DeletedPartition deleted) {
            return !deleted.isDone();
        }
        if (role instanceof OrphanedPartition orphaned) {
            return !orphaned.isDone();
        }
        if (replica == null) {
            return false;
        }
        if (mayHaveSegments(replica)) {
            return true;
        }
        RemoteSegments segments = context.catalog().segments(id());
        return deletesOnDisable && (segments == null || !segments.isEmpty());
    }

    /// Whether the replica's config says that it may have remote segments.
    static boolean mayHaveSegments(Partition hosted) {
        TieringConfig config = hosted.log().config().tiering();
        return config.enabled() || config.deleteOnDisable();
    }
}
