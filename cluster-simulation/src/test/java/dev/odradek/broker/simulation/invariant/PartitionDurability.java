package dev.odradek.broker.simulation.invariant;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.log.LogConfig;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The part of [Durability] that follows one partition through its elections.
public final class PartitionDurability {
    /// A replica with a damaged file leads only with all committed records that the others have,
    /// because they would truncate theirs to match.
    public static final NamedInvariant DAMAGE_NEVER_SPREADS =
            NamedInvariant.of("DamageNeverSpreads");

    // The limit of a handover with a deadline, from docs/reference/planned-moves.md.
    private static final long HANDOVER_MS = 5_000;
    private static final long REQUEST_DELAY_MS_MAX = 30_000;
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String UNCLEAN = "unclean.leader.election.enable";

    public final TopicPartition name;
    final Uuid topicId;
    public final Lineage lineage = new Lineage();
    public final Exposure exposure = new Exposure();
    final DeletedPrefix deleted = new DeletedPrefix();
    public final List<Lineage.Loss> losses = new ArrayList<>();

    private final IntFunction<@Nullable ClusterNode> nodes;
    private final TreeSet<Integer> uncleanEpochs = new TreeSet<>();
    private final TreeSet<Integer> failoverEpochs = new TreeSet<>();
    // The epochs whose leader learned of its election after it had requested its own shutdown.
    private final TreeSet<Integer> leavingEpochs = new TreeSet<>();
    private final TreeSet<Integer> unobservedEpochs = new TreeSet<>();
    // The time of each request for an election, by the earliest end of its handover.
    private final TreeMap<Long, Long> electionRequestsMs = new TreeMap<>();
    private final Map<Integer, Integer> leadersByEpoch = new TreeMap<>();
    private final TreeSet<Integer> everDamaged = new TreeSet<>();
    private final TreeSet<Integer> everRemoved = new TreeSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable PartitionRegistration registration;
    private @Nullable PartitionLog leaderLog;
    private LogConfig config;
    private boolean allowsUncleanElections;
    private boolean isCompacted;
    private boolean flushesEachRecord = true;

    /// @param nodes returns null for a machine that is gone for good
    PartitionDurability(Partition first, IntFunction<@Nullable ClusterNode> nodes) {
        this.name = first.topicPartition();
        this.topicId = first.topicId();
        this.config = first.log().config();
        this.nodes = nodes;
    }

    /// Follows the newest metadata.
    void onImage(ClusterImage newest) {
        PartitionRegistration before = registration;
        PartitionRegistration now = newest.topics().partition(topicId, name.partition());
        image = newest;
        registration = now;
        if (now == null) {
            return;
        }
        leadersByEpoch.put(now.leaderEpoch(), now.leader());
        exposure.limitCopies(minIsr(now));
        if (before != null && !now.replicas().containsAll(before.replicas())) {
            exposure.limitCopies(now.isr().size() + now.elr().size());
            everRemoved.addAll(Replicas.without(before.replicas(), now.replicas()));
        }
        if (before != null && now.partitionEpoch() > before.partitionEpoch() + 1) {
            // A replica that is being added may have been removed in an image that no check has
            // seen.
            now.addingReplicas().stream()
                    .filter(before.replicas()::contains)
                    .forEach(everRemoved::add);
        }
        deleted.retainHolders(now.replicas());
        allowsUncleanElections |=
                config.replicas().uncleanLeaderElection() || Boolean.parseBoolean(stored(UNCLEAN));
        if (allowsUncleanElections && now.leaderRecoveryState() == LeaderRecoveryState.RECOVERING) {
            uncleanEpochs.add(now.leaderEpoch());
        }
        if (before == null || before.leaderEpoch() == now.leaderEpoch()) {
            return;
        }
        boolean keepsLeader =
                now.hasLeader()
                        && now.leader() == before.leader()
                        && now.leaderEpoch() == before.leaderEpoch() + 1;
        if (!keepsLeader && !isHandover(before, now)) {
            failoverEpochs.add(now.leaderEpoch());
        }
        for (int skipped = before.leaderEpoch() + 1; skipped < now.leaderEpoch(); skipped++) {
            unobservedEpochs.add(skipped);
            if (Exemption.ELECTION_NOT_OBSERVED.appliesIf(allowsUncleanElections)) {
                uncleanEpochs.add(skipped);
            }
        }
    }

    private @Nullable String stored(String setting) {
        return image.configs()
                .ofTopic(name.topic())
                .getOrDefault(setting, image.configs().value(ConfigResource.ALL_BROKERS, setting));
    }

    /// Whether a replica that has cut these offsets is in the state of
    /// [Exemption#LEADER_HAS_WRONG_EPOCH]. Any other must compare its records with the leader's.
    ///
    /// @param highWatermark the replica's, before the cut
    boolean mayObeyWrongEpoch(
            Partition replica, long fromOffset, long untilOffset, long highWatermark) {
        boolean hasNothingToCompare = highWatermark <= Math.max(fromOffset, deleted.retainedFrom());
        return !replica.mayBeInSync()
                && (replica.hasSeenUncleanElection() || hasNothingToCompare)
                && exposure.hasWrongEpochIn(fromOffset, untilOffset);
    }

    /// Whether a replica has applied a lower minimum ISR than the newest image has.
    boolean isAheadOfImage(PartitionLog replica) {
        return stored(MIN_ISR) instanceof String value
                && replica.config().replicas().minInsyncReplicas() < Integer.parseInt(value);
    }

    /// The leader and the controller may disagree for a while, and then the lower value counts.
    private int minIsr(PartitionRegistration partition) {
        if (!image.features().isElrEnabled()) {
            return 1;
        }
        int minIsr =
                Math.min(
                        config.replicas().minInsyncReplicas(), Replicas.original(partition).size());
        return stored(MIN_ISR) instanceof String value
                ? Math.min(minIsr, Integer.parseInt(value))
                : minIsr;
    }

    /// Whether `docs/reference/planned-moves.md` promises a handover for this change.
    private boolean isHandover(PartitionRegistration before, PartitionRegistration now) {
        ClusterNode node = nodes.apply(before.leader());
        BrokerRegistration broker = image.broker(before.leader());
        if (node == null
                || broker == null
                || broker.fenced()
                || leaderLog == null
                || (node.hasHadDiskTrouble(leaderLog.directory()) && !now.isr().contains(node.id))
                || !now.hasLeader()
                || uncleanEpochs.contains(now.leaderEpoch())
                || (before.elr().contains(now.leader())
                        && (now.replicas().contains(node.id) || broker.inControlledShutdown()))
                || now.leaderEpoch() != before.leaderEpoch() + 1) {
            return false;
        }
        long nowMs = node.machine.clock().monotonicMs();
        if (broker.inControlledShutdown()) {
            return nowMs - node.shutdownMs() < HANDOVER_MS;
        }
        // Such an election also completes a reassignment that waited for the handover.
        if (mayHaveTimedOut(nowMs) || node.mayBeDemotedUrgently()) {
            return false;
        }
        return !now.replicas().contains(node.id) || now.isr().contains(node.id);
    }

    /// Whether a requested election may have stopped waiting for the leader.
    private boolean mayHaveTimedOut(long nowMs) {
        return electionRequestsMs.floorEntry(nowMs) instanceof Map.Entry<Long, Long> request
                && nowMs - request.getValue() <= REQUEST_DELAY_MS_MAX;
    }

    void onPreferredElectionRequested(long nowMs, int timeoutMs) {
        electionRequestsMs.put(nowMs + Math.min(HANDOVER_MS, timeoutMs / 2), nowMs);
    }

    public void onUncleanElectionRequested() {
        allowsUncleanElections = true;
    }

    /// Reads what a power cut has left of a replica. Where acknowledgements wait for a flush, it
    /// must not matter.
    void onPowerCut(ClusterNode node) {
        if (!flushesEachRecord && isReplica(node)) {
            Path directory = ReplicaFiles.directory(node, name);
            exposure.onShortened(
                    node.id,
                    ReplicaFiles.intactEnd(node.machine.disk(), directory, lineage::epochAt));
        }
    }

    /// Notes that some directories of a node were emptied, which may have held this partition.
    public void onDiskReplaced(ClusterNode node) {
        if (isReplica(node) && ReplicaFiles.directory(node, name) == null) {
            exposure.onShortened(node.id, 0);
            deleted.onCheckpointLost(node.id);
        }
    }

    public void onDamaged(int brokerId) {
        everDamaged.add(brokerId);
    }

    /// Whether a batch with a matching base offset was damaged on the leader of an epoch.
    boolean wasDamagedOnLeader(int leaderEpoch, LongPredicate baseOffset) {
        return leadersByEpoch.get(leaderEpoch) instanceof Integer leader
                && exposure.wasDamaged(leader, baseOffset);
    }

    /// Whether a batch with a matching base offset was damaged on a broker that has ever led.
    boolean wasDamagedOnAnyLeader(LongPredicate baseOffset) {
        return leadersByEpoch.keySet().stream()
                .anyMatch(epoch -> wasDamagedOnLeader(epoch, baseOffset));
    }

    private boolean isReplica(ClusterNode node) {
        return registration != null && registration.replicas().contains(node.id);
    }

    /// Follows a replica that considers itself the leader.
    ///
    /// @throws ViolationException if records are lost or have returned, and that is not permitted
    void onLeader(ClusterNode node, PartitionLog log, Leading leading) {
        Lineage.Term term = lineage.term(leading.epoch());
        if (term == null) {
            term = begin(node, log, leading);
        }
        term.logEpochs = log.epochs();
        term.logStart = log.logStartOffset();
        term.localStart = log.localStartOffset();
        term.logEnd = Math.max(term.logEnd, log.logEndOffset());
        judge(lineage.commit(term, log.highWatermark()), node, leading);
        // docs/reference/remote-log-metadata.md promises flushes, whatever the configuration is.
        flushesEachRecord &=
                log.config().flush().messages() == 1
                        || name.topic().equals(InternalTopics.REMOTE_LOG_METADATA);
        isCompacted |= log.config().compaction().enabled();
        if (term.equals(lineage.newest())) {
            config = log.config();
            leaderLog = log;
            onIsr(leading);
        }
    }

    private Lineage.Term begin(ClusterNode node, PartitionLog log, Leading leading) {
        int epoch = leading.epoch();
        if (allowsUncleanElections
                && !isEligible(node.id)
                && Exemption.ELECTION_NOT_OBSERVED.appliesIf(
                        registration != null && registration.leaderEpoch() < epoch)) {
            uncleanEpochs.add(epoch);
        }
        int replacedEpoch = lineage.newest() instanceof Lineage.Term newest ? newest.epoch : -1;
        boolean isUnclean = hasBetween(uncleanEpochs, Math.min(replacedEpoch, epoch - 1), epoch);
        long mayLoseFrom = isUnclean ? 0 : exposure.mayLoseFrom(unreachableReplicas(node.id));
        Lineage.Loss loss =
                lineage.begin(
                        epoch,
                        node.id,
                        leading.startOffset(),
                        log.epochs().epochForOffset(leading.startOffset() - 1),
                        mayLoseFrom);
        judge(loss, node, leading);
        if (isUnclean || loss != null) {
            exposure.limitCopies(1);
        }
        if (exposure.isImpaired(node.id)) {
            failoverEpochs.add(epoch);
        }
        if (node.hasRequestedShutdown()) {
            leavingEpochs.add(epoch);
        }
        if (epoch > replacedEpoch) {
            deleted.onElected(name, node.id, log.logStartOffset());
        }
        return requireNonNull(lineage.term(epoch));
    }

    private void judge(Lineage.@Nullable Loss loss, ClusterNode node, Leading leading) {
        if (loss != null) {
            ViolationException.check(
                    Exemption.PERMITTED_LOSS.appliesIf(loss.isPermitted()),
                    everDamaged.contains(node.id)
                            ? DAMAGE_NEVER_SPREADS
                            : ReplicationLedger.LEADER_COMPLETENESS,
                    "the newest leader of %s lacks the committed offsets %d to %d, with %s; %s is %s",
                    name,
                    loss.from(),
                    loss.until() - 1,
                    exposure,
                    node,
                    leading);
            losses.add(loss);
            deleted.onLoss(loss.from());
        }
    }

    private void onIsr(Leading leading) {
        if (registration == null) {
            return;
        }
        int minIsr = minIsr(registration);
        exposure.limitCopies(minIsr);
        if (registration.partitionEpoch() == leading.partitionEpoch()) {
            exposure.onIsr(
                    leading.isr().stream()
                            .filter(id ->
                                    nodes.apply(id) instanceof ClusterNode member
                                            && member.isServing())
                            .toList(),
                    leading.replicas(),
                    minIsr);
        }
    }

    /// The leader is reachable, even if the metadata does not show its new directory yet.
    private List<Integer> unreachableReplicas(int leaderId) {
        PartitionRegistration partition = registration;
        return partition == null
                ? List.of()
                : partition.replicas().stream()
                        .filter(id ->
                                id != leaderId
                                        && (!Replicas.isOnline(image, partition, id)
                                                || isMovingFromFailedDirectory(id)))
                        .toList();
    }

    /// The metadata shows the new directory of a moving log before the log has arrived there.
    private boolean isMovingFromFailedDirectory(int brokerId) {
        return nodes.apply(brokerId) instanceof ClusterNode node
                && node.isOpen()
                && node.partitions().stream().noneMatch(each -> each.topicPartition().equals(name))
                && image.broker(brokerId) instanceof BrokerRegistration broker
                && node.logDirs().stream()
                        .anyMatch(each -> !broker.hasOnlineDirectory(node.directoryId(each)));
    }

    /// See [Durability#isRedundant].
    boolean isRedundant(int brokerId) {
        List<Integer> replicas = registration == null ? List.of() : registration.replicas();
        return !replicas.contains(brokerId)
                || (replicas.size() > 1
                        && replicas.stream()
                                .noneMatch(id -> id != brokerId && exposure.isImpaired(id)));
    }

    boolean isEligible(int brokerId) {
        return registration != null
                && (registration.isr().contains(brokerId) || registration.elr().contains(brokerId));
    }

    /// Whether a reassignment or the deletion of the topic has ever removed a broker's replica.
    boolean wasRemovedFrom(int brokerId) {
        return registration == null || everRemoved.contains(brokerId);
    }

    /// Whether a replica is in the state of [Exemption#COMPACTED_COPY_RESTARTS].
    boolean mayRestartCopy(int brokerId, PartitionLog log) {
        return isCompacted && log.logStartOffset() == log.logEndOffset() && !isEligible(brokerId);
    }

    public boolean isCompacted() {
        return isCompacted;
    }

    /// See [MissingRecords#isLost].
    boolean isLost(long offset, int earlierLosses) {
        return losses.size() > earlierLosses
                && losses.stream().skip(earlierLosses).anyMatch(loss -> loss.contains(offset));
    }

    /// See [MissingRecords#isLostRecord].
    boolean isLostRecord(long offset, int epoch) {
        return losses.stream().anyMatch(loss -> loss.contains(offset) && epoch < loss.epoch());
    }

    /// See [MissingRecords#isLostInFailover].
    boolean isLostInFailover(long offset) {
        return lineage.wasDropped(
                offset,
                (leader, successor) ->
                        hasBetween(failoverEpochs, lastHandover(leader, offset), successor.epoch)
                                || Exemption.ELECTION_NOT_OBSERVED.appliesIf(
                                        hasBetween(
                                                unobservedEpochs, leader.epoch, successor.epoch)));
    }

    /// Returns the last epoch whose leader could have handed the record at an offset over. One that
    /// has already requested its shutdown cannot do that with the records that it has taken over.
    private int lastHandover(Lineage.Term leader, long offset) {
        int epoch = leader.epoch;
        while (leavingEpochs.contains(epoch) && epoch > leader.epochAt(offset)) {
            epoch--;
        }
        return epoch;
    }

    private static boolean hasBetween(TreeSet<Integer> epochs, int after, int last) {
        return epochs.higher(after) instanceof Integer next && next <= last;
    }
}
