package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.StoredBatch;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.BatchLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Damages metadata logs, and restores or replaces them where `docs/operating/runbook-recovery.md`
/// prescribes that. There is no safe recovery from a lost majority, so one voter at a time loses
/// its log.
public final class MetadataLosses {
    public static final NamedInvariant DAMAGED_VOTER_STOPS =
            NamedInvariant.of("DamagedVoterRefusesToStart");

    private static final String LOG = "__cluster_metadata-0";
    // The operator takes longer than the last messages of the stopped voter.
    private static final long REACTION_MS = 2_000;
    private static final long IDLE_MS = 15_000;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private @Nullable ClusterNode recovering;
    // The offset at which that voter has all that it ever acknowledged.
    private long recoveredOffset;
    private @Nullable ClusterNode damaged;

    MetadataLosses(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
        cluster.timeline.afterEachStep(() -> {
            if (damaged != null && damaged.isOpen()) {
                throw new ViolationException(
                        DAMAGED_VOTER_STOPS, "%s has started without flushed metadata", damaged);
            }
        });
    }

    boolean isRecovering(ClusterNode node) {
        return node.equals(recovering) && (offsetOf(node) <= recoveredOffset || isIncomplete(node));
    }

    private static boolean isIncomplete(ClusterNode node) {
        return node.machine
                        .disk()
                        .peek(
                                node.metadataLogDir()
                                        .resolve(LOG)
                                        .resolve(Mark.INCOMPLETE.fileName()))
                != null;
    }

    boolean isReplaceable(ClusterNode node) {
        return !isVoter(node) || (areVotersWhole() && hasMajorityWithout(node));
    }

    private boolean isVoter(ClusterNode node) {
        return cluster.setup.layout.isVoter(node.id);
    }

    private boolean areVotersWhole() {
        return recovering == null || !isRecovering(recovering);
    }

    private boolean hasMajorityWithout(ClusterNode voter) {
        return offsetOf(voter) > 0
                && 2 * otherVoters(voter).count() > cluster.setup.layout.controllers();
    }

    private Stream<ClusterNode> otherVoters(ClusterNode voter) {
        return cluster.state.nodes().stream().filter(node -> isVoter(node) && !node.equals(voter));
    }

    private static long offsetOf(ClusterNode node) {
        return node.image().provenance().offset();
    }

    /// Delays the replacement of a voter's log until the others have committed records without it.
    ClusterNode.Maintenance onceMajorityRuns(
            ClusterNode node, ClusterNode.Maintenance replacement) {
        if (!isVoter(node)) {
            return replacement;
        }
        recovering = node;
        recoveredOffset = Long.MAX_VALUE;
        cluster.operator.schedule(
                REACTION_MS, () -> recoveredOffset = cluster.durability.metadataOffset());
        cluster.operator.schedule(IDLE_MS, () -> writeIfIdle(node));
        return disk -> {
            if (otherVoters(node).anyMatch(other -> offsetOf(other) <= recoveredOffset)) {
                return false;
            }
            cluster.events.count(RecoveryEvent.VOTER_REPLACED);
            return replacement.run(disk);
        };
    }

    /// Without no-op records, only a change shows that the other voters can commit.
    private void writeIfIdle(ClusterNode voter) {
        if (voter.awaitsMaintenance() && voter.equals(recovering)) {
            cluster.newAdmin(_ -> {})
                    .alterCluster(
                            Map.of("max.connections", Long.toString(cluster.clock.monotonicMs())));
            cluster.operator.schedule(IDLE_MS, () -> writeIfIdle(voter));
        }
    }

    /// Kills a serving node, and flips a bit in its latest snapshot or in a batch that it has
    /// committed.
    ///
    /// @return false if it has no such batch, or another voter is recovering or lost
    boolean damage(ClusterNode node) {
        Path directory = node.metadataLogDir().resolve(LOG);
        if (isReplaceable(node) && random.nextBoolean() && damageSnapshot(node, directory)) {
            return true;
        }
        List<StoredBatch> batches =
                StoredBatch.between(node.machine.disk(), directory, 0, offsetOf(node));
        // A follower may apply the latest batches before it has flushed them.
        if (batches.size() < 2 || !areVotersWhole() || wouldAbstainForGood(node)) {
            return false;
        }
        StoredBatch batch = batches.get(random.nextInt(batches.size() / 2));
        long bit =
                random.nextLong(
                        Byte.SIZE * (batch.position() + (long) BatchLayout.CRC_AT),
                        Byte.SIZE * (long) batch.end());
        ClusterNode.Maintenance flip =
                _ -> {
                    node.machine.disk().flipBit(batch.file(), bit);
                    return true;
                };
        if (isVoter(node) && !isCoveredBySnapshot(node.machine.disk(), directory, batch)) {
            recovering = node;
            recoveredOffset = offsetOf(node);
            if (!hasMajorityWithout(node)) {
                expectRefusal(node, flip);
            }
        }
        node.machine.kill();
        node.beforeStart(disk -> disk.fileSystemFlush(directory).flush() && flip.run(disk));
        node.start();
        cluster.note("flipped a bit in " + batch + " of " + node);
        cluster.events.count(RecoveryEvent.METADATA_LOG_DAMAGED);
        return true;
    }

    /// One of three voters starts after damage, but then needs both others for an election.
    private boolean wouldAbstainForGood(ClusterNode node) {
        return isVoter(node) && cluster.setup.layout.controllers() > 2 && !hasMajorityWithout(node);
    }

    /// @return false if the node has only the snapshot that formatting wrote
    private boolean damageSnapshot(ClusterNode node, Path directory) {
        SimDisk disk = node.machine.disk();
        Path latest =
                disk.peekNames(directory).reversed().stream()
                        .filter(name -> name.endsWith(".checkpoint") && endOffsetOf(name) > 0)
                        .map(directory::resolve)
                        .findFirst()
                        .orElse(null);
        if (latest == null) {
            return false;
        }
        if (isVoter(node)) {
            recovering = node;
            recoveredOffset = offsetOf(node);
        }
        node.machine.kill();
        node.beforeStart(mounted -> {
            if (!mounted.fileSystemFlush(directory).flush()) {
                return false;
            }
            if (disk.peek(latest) instanceof byte[] content) {
                disk.flipBit(
                        latest, random.nextLong(8L * content.length - 64, 8L * content.length));
            }
            return true;
        });
        node.start();
        cluster.note("flipped a bit in " + latest + " of " + node);
        cluster.events.count(RecoveryEvent.METADATA_SNAPSHOT_DAMAGED);
        return true;
    }

    private static long endOffsetOf(String snapshot) {
        return Long.parseLong(snapshot, 0, snapshot.indexOf('-'), 10);
    }

    private static boolean isCoveredBySnapshot(SimDisk disk, Path directory, StoredBatch batch) {

        return disk.peekNames(directory).stream()
                .filter(name -> name.endsWith(".checkpoint"))
                .anyMatch(name -> endOffsetOf(name) > batch.baseOffset());
    }

    /// @param restore restores the file, which is the remedy without a majority
    private void expectRefusal(ClusterNode voter, ClusterNode.Maintenance restore) {
        damaged = voter;
        voter.expectFailures(failure -> {
            if (!voter.equals(damaged) || !(failure instanceof MetadataFileException)) {
                return false;
            }
            damaged = null;
            voter.beforeStart(restore);
            return true;
        });
    }
}
