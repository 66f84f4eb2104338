package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.SimObjectStore;
import dev.odradek.broker.simulation.node.StoredSegments;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The state that tiered storage must reach once faults and writes have ended: everything is
/// copied, retention is applied, and the catalog lists exactly the objects in the store.
public final class HealedTier {
    public static final NamedInvariant CATCHES_UP = NamedInvariant.of("TieringCatchesUp");
    public static final NamedInvariant NO_ORPHANS = NamedInvariant.of("NoOrphanedObjects");
    public static final NamedInvariant DELETIONS_DECIDED = NamedInvariant.of("DeletionsDecided");

    private final ClusterState cluster;
    private final TierPlan plan;
    private final TierLedger ledger;
    private final SimObjectStore store;
    private final StoredSegments stored;

    HealedTier(
            ClusterState cluster,
            TierPlan plan,
            TierLedger ledger,
            SimObjectStore store,
            StoredSegments stored) {
        this.cluster = cluster;
        this.plan = plan;
        this.ledger = ledger;
        this.store = store;
        this.stored = stored;
    }

    /// @throws ViolationException if the state has not been reached yet
    void check() {
        var catalog = new CatalogReplay(cluster);
        ledger.noteDeletedTopics();
        catalog.deletions().forEach(this::checkDecided);
        checkListed(catalog);
        Map<RemotePartitionId, Replica> leaders = new HashMap<>();
        for (Replica replica : ledger.replicas()) {
            checkTiers(replica);
            TierCoverage.Gap gap = catalog.coverageOf(replica).firstGap();
            ViolationException.check(
                    gap == null,
                    ObservedPartition.COMMITTED_READABLE,
                    "the catalog has %s for %s",
                    gap,
                    replica);
            if (replica.local().isLeader()) {
                leaders.put(replica.partition().id, replica);
            }
        }
        ViolationException.check(store.isSettled(), NO_ORPHANS, "the store keeps changing");

        for (RemoteSegment segment : catalog.segments()) {
            Replica leader = leaders.get(segment.partition());
            ViolationException.check(
                    (leader != null
                                    && (segment.state() == SegmentState.COPY_FINISHED
                                            || awaitsReplacement(segment, leader))
                                    && leader.log().config().tiering().enabled()
                                    && segment.endOffset() >= leader.log().logStartOffset())
                            || Exemption.TOPIC_DELETION_IN_SNAPSHOT.appliesIf(
                                    mayHaveMissedDeletion(segment))
                            || Exemption.COPY_STARTED_DURING_GROWTH.appliesIf(
                                    mayBeInUnreadPartition(segment)),
                    NO_ORPHANS,
                    "the catalog still has %s as %s; the leader is %s",
                    segment,
                    segment.state(),
                    leader);
        }
    }

    private static boolean awaitsReplacement(RemoteSegment copy, Replica leader) {
        return copy.state() == SegmentState.COPY_STARTED
                && copy.endOffset() > leader.log().tiering().lastTieredOffset();
    }

    private boolean mayHaveMissedDeletion(RemoteSegment segment) {
        return plan.hasMetadataSnapshots()
                && segment.state() != SegmentState.DELETE_STARTED
                && cluster.image().topics().topic(segment.partition().topicId()) == null;
    }

    private boolean mayBeInUnreadPartition(RemoteSegment segment) {
        String name = StoredSegments.nameOf(segment);
        return segment.state() == SegmentState.COPY_STARTED
                && cluster.image().topics().topic(InternalTopics.REMOTE_LOG_METADATA)
                        instanceof TopicImage catalog
                && catalog.partitions().size() > TierPlan.CATALOG_PARTITIONS
                && store.keys().stream().map(StoredSegments::nameOf).noneMatch(name::equals);
    }

    private void checkListed(CatalogReplay catalog) {
        Set<String> names =
                catalog.segments().stream().map(StoredSegments::nameOf).collect(Collectors.toSet());
        for (String key : store.keys()) {
            ViolationException.check(
                    names.contains(StoredSegments.nameOf(key))
                            || Exemption.LOG_START_OUTLIVES_SEGMENT.appliesIf(
                                    StoredSegments.isLogStart(key) && store.wasStoredAlone(key))
                            || Exemption.CATALOG_LOST.appliesIf(ledger.hasCatalogLost()),
                    NO_ORPHANS,
                    "the catalog does not know %s",
                    key);
        }
    }

    private void checkTiers(Replica replica) {
        PartitionLog log = replica.log();
        long missing = stored.firstMissing(replica.partition().id, log.logStartOffset());
        ViolationException.check(
                missing >= log.localStartOffset(),
                ObservedPartition.COMMITTED_READABLE,
                "%s lacks offset %d in both tiers",
                replica,
                missing);
        // Only the leader expires remote records, from its own log start offset on.
        if (!ledger.startsAfterLeader(replica)) {
            checkRetention(
                    replica,
                    false,
                    log.logStartOffset(),
                    plan.retentionMs(),
                    plan.retentionBytes());
        }
        TieringConfig tiering = log.config().tiering();
        if (tiering.enabled() && !tiering.copyDisabled()) {
            ViolationException.check(
                    !replica.local().isLeader() || missing >= log.activeSegmentBaseOffset(),
                    CATCHES_UP,
                    "%s has not copied offset %d",
                    replica,
                    missing);

            checkRetention(
                    replica,
                    true,
                    log.localStartOffset(),
                    plan.localRetentionMs(),
                    plan.localRetentionBytes());
        }
    }

    private static boolean isFirstSegmentNewerThan(Replica replica, long wallMs) {
        SimDisk disk = replica.node().machine.disk();
        return ReplicaFiles.segments(disk, replica.log().directory()).stream()
                .limit(1)
                .anyMatch(file -> disk.peekModifiedMs(file) > wallMs);
    }

    /// Only whole segments are deleted, and those of a follower need not end where the leader's do.
    /// A timestamp in the future delays only the total retention, even if its record is in the
    /// deleted part of the first segment.
    private void checkRetention(
            Replica replica, boolean isLocal, long start, long limitMs, long limitBytes) {
        CommittedLog committed = replica.partition().committed;
        long nowMs = replica.node().machine.clock().wallMs();
        long segmentPositionMin =
                committed.bytesBefore(start) - (isLocal ? 0 : plan.segmentBytes());
        long keptFrom =
                committed.between(0, committed.endOffset()).stream()
                        .filter(batch -> batch.position >= segmentPositionMin)
                        .filter(batch ->
                                limitMs == TierPlan.UNLIMITED
                                        || (batch.timestampMs > nowMs
                                                ? !isLocal
                                                : nowMs - batch.timestampMs <= limitMs))
                        .mapToLong(batch -> batch.baseOffset)
                        .findFirst()
                        .orElse(committed.endOffset());
        long keptPosition = committed.bytesBefore(keptFrom);
        if (limitBytes != TierPlan.UNLIMITED) {
            keptPosition =
                    Math.max(
                            keptPosition,
                            committed.bytesBefore(committed.endOffset()) - limitBytes);
        }
        long excessBytes = keptPosition - committed.bytesBefore(start);
        ViolationException.check(
                excessBytes <= 2L * plan.segmentBytes()
                        || Exemption.CLOCK_SET_BACK.appliesIf(
                                isLocal && isFirstSegmentNewerThan(replica, nowMs)),
                CATCHES_UP,
                "%s exceeds its %s by %d bytes",
                replica,
                isLocal ? "local retention" : "retention",
                excessBytes);
    }

    /// A finished copy may be deleted only on a decision, even if no log has its records any more.
    private void checkDecided(CatalogReplay.Deletion deletion) {
        RemoteSegment deleted = deletion.segment();
        ViolationException.check(
                ledger.partitions().stream()
                        .anyMatch(each ->
                                each.id.equals(deleted.partition())
                                        && each.mayDelete(deleted, deletion.atMs())),
                DELETIONS_DECIDED,
                "%s was deleted, although no retention limit or request covers it",
                deleted);
    }
}
