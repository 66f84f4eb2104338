package dev.odradek.broker.recover;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.metadata.QuorumSetup;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.core.ElectionState;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.AbortTransactionRecord;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A planned recovery: the survivor becomes the only voter, and the lost brokers are removed.
///
/// The voters change last, so an interrupted recovery leaves a node that elects nobody, and can be
/// repeated.
public record Recovery(Survivor survivor, VoterNode self, BrokerRemoval removal) {
    /// More elections than the lost controllers can have held without the survivor. Other nodes
    /// ignore a leader of an epoch below theirs.
    private static final int EPOCH_GAP = 10_000;

    private static final int BATCH_RECORDS = 1_000;
    private static final short DYNAMIC = 1;

    /// The state after the recovery of a partition that has a replica on a lost or absent broker.
    public enum Outcome {
        /// A surviving replica has all committed records.
        COMPLETE,
        /// Only a broker that is absent, but not known to be lost, may have all records.
        WAITING,
        /// The only surviving replica may lack records, and is elected.
        INCOMPLETE,
        /// All surviving replicas may lack records, so their logs must be compared.
        UNDECIDED,
        /// No replica has survived.
        LOST
    }

    /// @param directoryId the ID of the metadata directory
    /// @param lostBrokers null if the operator has not said which are lost. The other voters are
    ///   then fenced, because they are down, but their absence does not prove the loss of their
    ///   logs
    /// @throws RefusalException if the node cannot be recovered this way
    public static Recovery plan(
            MetadataStore store,
            BrokerConfig config,
            Uuid directoryId,
            @Nullable Set<Integer> lostBrokers)
            throws IOException {
        Survivor survivor = Survivor.read(store, QuorumSetup.staticVoters(config));
        var key = new ReplicaKey(config.nodeId(), directoryId);
        ClusterImage image = survivor.image();
        VoterSet voters = survivor.voters();
        if (voters.get(key.id()) == null) {
            throw new RefusalException(
                    "Node %d is not among the voters %s. Run this on one of those",
                    key.id(), voters.ids());
        }
        var lost = new TreeSet<>(Objects.requireNonNullElse(lostBrokers, Set.of()));
        var absent = new TreeSet<>(lostBrokers == null ? voters.ids() : Set.of());
        absent.removeIf(id -> id == key.id() || image.broker(id) == null);
        if (lost.contains(key.id()) && image.broker(key.id()) != null) {
            throw new RefusalException("--lost-brokers names this node, %d", key.id());
        }
        if (voters.size() == 1 && lost.stream().allMatch(id -> image.broker(id) == null)) {
            throw new RefusalException(
                    "Node %d is already the only voter, and --lost-brokers names no registered broker. Start it",
                    key.id());
        }
        // An interrupted run may have unregistered them.
        lost.removeIf(id -> image.broker(id) == null && voters.get(id) != null);
        if (!image.brokers().keySet().containsAll(lost)) {
            throw new RefusalException(
                    "--lost-brokers must name only the registered brokers %s",
                    image.brokers().keySet());
        }
        if (voters.size() > 1
                && !survivor.isDynamic()
                && !image.features()
                        .metadataVersionOrMinimum()
                        .isAtLeast(MetadataVersion.V3_9_IV0)) {
            throw new RefusalException(
                    "The voters of a cluster below metadata.version 3.9 are not stored. Remove the other nodes from"
                            + " controller.quorum.voters, and run this again with --lost-brokers");
        }
        var self = new VoterNode(key, voters.endpoints(key.id()), (short) 0, DYNAMIC);
        var configs = new ClusterConfigRules(() -> config, List.of());
        return new Recovery(survivor, self, new BrokerRemoval(image, lost, absent, configs));
    }

    public Map<Outcome, List<TopicPartition>> outcomes() {
        return removal.outcomes();
    }

    List<VoterNode> otherVoters() {
        return survivor.voters().voters().stream()
                .filter(each -> each.key().id() != self.key().id())
                .toList();
    }

    /// Whether a static quorum becomes dynamic, so that its settings need no change.
    boolean convertsQuorum() {
        return !survivor.isDynamic() && !otherVoters().isEmpty();
    }

    /// @param store the store from which the survivor was read
    public void writeTo(MetadataStore store, long nowMs) throws IOException {
        if (!store.end().equals(survivor.end())) {
            throw new RefusalException(
                    "%s has changed since it was read. Run this again", store.directory());
        }
        int epoch = Math.addExact(survivor.epoch(), EPOCH_GAP);
        store.quorumState()
                .write(
                        new ElectionState(
                                epoch, ElectionState.NO_LEADER, null, survivor.voters().ids()),
                        survivor.isDynamic() ? DYNAMIC : 0);
        var records = new ArrayList<VersionedRecord>();
        if (survivor.hasOpenTransaction()) {
            records.add(
                    VersionedRecord.of(
                            new AbortTransactionRecord().reason("odradek-recover.sh"), 0));
        }
        records.addAll(removal.records());
        for (int from = 0; from < records.size(); from += BATCH_RECORDS) {
            ByteBuf batch = Unpooled.buffer();
            List<VersionedRecord> part =
                    records.subList(from, Math.min(from + BATCH_RECORDS, records.size()));
            BatchCodec.writeData(batch, store.end().offset(), epoch, nowMs, part);
            store.log().append(batch);
        }
        store.log().flush();
        if (store.isIncomplete()) {
            store.markComplete();
        }
        if (!otherVoters().isEmpty()) {
            ByteBuf batch = Unpooled.buffer();
            BatchCodec.writeControl(batch, store.end().offset(), epoch, nowMs, voterChanges());
            store.log().append(batch);
            store.log().flush();
        }
    }

    private List<QuorumRecord> voterChanges() {
        var alone = new QuorumRecord.Voters(new VoterSet(List.of(self)));
        if (convertsQuorum()) {
            return List.of(new QuorumRecord.KraftVersion(DYNAMIC), alone);
        }
        // Apache Kafka rejects a log in which the voters change by more than one at a time.
        var changes = new ArrayList<QuorumRecord>();
        VoterSet remaining = survivor.voters();
        for (VoterNode other : otherVoters()) {
            remaining = remaining.minus(other.key());
            changes.add(new QuorumRecord.Voters(remaining));
        }
        if (!remaining.contains(self.key())) {
            changes.add(alone);
        }
        return changes;
    }
}
