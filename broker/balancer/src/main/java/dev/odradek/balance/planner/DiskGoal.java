package dev.odradek.balance.planner;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.wire.codec.Uuid;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Relieves each log directory above `odradek.balancer.disk.percent` by as few bytes as possible,
/// within its broker if possible.
final class DiskGoal {
    private static final double FILL = MoveRules.fill(Goal.DISKS);

    private final Draft draft;
    private final Projection cluster;
    private final PartitionTable partitions;

    DiskGoal(Draft draft) {
        this.draft = draft;
        cluster = draft.cluster;
        partitions = draft.partitions;
    }

    void plan() {
        Redirection.plan(draft, Goal.DISKS, this::objection);
        var full = new LinkedHashMap<ProjectedVolume, Relief>();
        for (ProjectedBroker broker : cluster.brokers(each -> !each.isGone)) {
            for (ProjectedVolume volume : broker.disks.volumes) {
                if (volume.knownBytes() > volume.boundBytes) {
                    full.put(volume, new Relief(broker, volume));
                } else if (volume.usedBytes > volume.boundBytes) {
                    new Relief(broker, volume).explainWait();
                }
            }
        }
        if (full.isEmpty()) {
            return;
        }
        for (int partition = 0; partition < partitions.count(); partition++) {
            for (int position = cluster.start(partition);
                    position < cluster.end(partition);
                    position++) {
                Relief relief = full.get(cluster.volumeAt(position));
                if (relief != null && partitions.sizeBytes[partition] > 0) {
                    relief.contents.add(partition);
                }
            }
        }
        full.values().stream()
                .sorted(
                        Comparator.comparingDouble(
                                relief -> relief.volume.room(1) / relief.volume.capacityBytes))
                .forEach(Relief::plan);
    }

    /// A copy is given up only if its directory is above the bound and would get halfway from there
    /// to its capacity. Ordinary growth during a long copy thus wastes no work.
    private @Nullable String objection(int partition, ProjectedBroker broker) {
        int position = cluster.position(partition, broker);
        ProjectedVolume volume = position < 0 ? null : cluster.volumeAt(position);
        boolean isFull =
                volume != null
                        && broker.hasCurrentFigures
                        && volume.usedBytes > volume.boundBytes
                        && volume.knownBytes() > (volume.boundBytes + volume.capacityBytes) / 2
                        && partitions.sizeBytes[partition] > 0
                        && !draft.rules.isExcluded(partition);
        return isFull ? "A log directory of broker " + broker.id + " is full." : null;
    }

    /// The moves off one volume.
    private final class Relief {
        private final ProjectedBroker broker;
        private final ProjectedVolume volume;
        private final IntStream.Builder contents = IntStream.builder();
        private final String reason;

        /// The reason why some replicas must not move at all.
        private @Nullable Hindrance pinned;

        /// The reason why the other replicas have no target.
        private @Nullable Hindrance unplaced;

        Relief(ProjectedBroker broker, ProjectedVolume volume) {
            this.broker = broker;
            this.volume = volume;
            double bytes = Math.max(volume.usedBytes, volume.knownBytes());
            reason =
                    "Log directory "
                            + volume.path
                            + " of broker "
                            + broker.id
                            + (volume.usedBytes > volume.boundBytes ? " is " : " will be ")
                            + volume.percent(bytes)
                            + "% full.";
        }

        /// Reports why a volume that needs no further move is still above the bound, unless the
        /// running moves are about to relieve it.
        void explainWait() {
            if (volume.room(1) < volume.departedBytes) {
                report(
                        0,
                        false,
                        "The balancer waits a few minutes for the deletion of replicas that have left the broker.");
            } else if (volume.room(1) < volume.departedBytes + volume.stalledBytes) {
                report(
                        0,
                        false,
                        "The balancer waits for a reassignment that has an offline replica in its target.");
            }
        }

        void plan() {
            if (!broker.hasCurrentFigures) {
                report(0, false, "The balancer waits for current figures from the broker.");
                return;
            }
            int readyBefore = draft.schedule.ready.size();
            int[] bySize =
                    PartitionTable.descending(
                            contents.build().filter(this::mayMove).toArray(), partitions::bytes);
            if (broker.disks.acceptsDirectory()) {
                shed(bySize, this::moveWithinBroker);
            }
            if (volume.room(1) < 0) {
                shed(
                        Arrays.stream(bySize)
                                .filter(each -> !draft.rules.isPlanned(each))
                                .toArray(),
                        this::moveToOtherBroker);
            }
            if (volume.room(1) >= 0) {
                if (draft.schedule.ready.size() == readyBefore
                        && draft.schedule.hasFreeSlot(Goal.DISKS, broker)) {
                    report(
                            0,
                            false,
                            "The moves off it wait until their targets have room and a free slot.");
                }
                return;
            }
            int left =
                    (int)
                            Arrays.stream(bySize)
                                    .filter(each -> !draft.rules.isPlanned(each))
                                    .count();
            // One excluded or offline partition must not hide that no broker can take the others.
            Hindrance closest =
                    pinned == null || (pinned.needsOperator && unplaced != null)
                            ? unplaced
                            : pinned;
            if (closest == null) {
                report(
                        left,
                        true,
                        "Moving its replicas does not free enough space. Delete other files on the volume, or add disk space.");
            } else {
                report(
                        left,
                        closest.needsOperator,
                        "No further replica can leave it: " + closest.explanation);
            }
        }

        private void report(int partitionCount, boolean needsOperator, String explanation) {
            draft.obstacles.add(
                    new Obstacle(
                            Goal.DISKS,
                            broker.id,
                            partitionCount,
                            needsOperator,
                            reason + " " + explanation));
        }

        private boolean mayMove(int partition) {
            Hindrance hindrance =
                    draft.rules.isPlanned(partition)
                            ? Hindrance.MOVING
                            : draft.rules.check(Goal.DISKS, partition);
            if (hindrance != null) {
                pinned = hindrance.or(pinned);
            }
            return hindrance == null;
        }

        /// Offers replicas to `move`, largest first, but passes over one that is larger than
        /// necessary while smaller ones suffice. Those are the last resort, smallest first.
        private void shed(int[] bySize, IntConsumer move) {
            double smallerBytes = Arrays.stream(bySize).mapToDouble(partitions::bytes).sum();
            var passed = new BitSet();
            for (int i = 0; i < bySize.length && volume.room(FILL) < 0; i++) {
                double bytes = partitions.bytes(bySize[i]);
                double excess = -volume.room(FILL);
                smallerBytes -= bytes;
                // The margin below the bound is not worth a much larger replica.
                double neededBytes = bytes > 2 * excess ? -volume.room(1) : excess;
                if (bytes > excess && smallerBytes >= neededBytes) {
                    passed.set(i);
                } else if (volume.room(1) < 0 || bytes <= excess) {
                    move.accept(bySize[i]);
                }
            }
            for (int i = passed.length() - 1;
                    i >= 0 && volume.room(1) < 0;
                    i = passed.previousSetBit(i - 1)) {
                move.accept(bySize[i]);
            }
        }

        private void moveWithinBroker(int partition) {
            Uuid from = partitions.registration(partition).directory(broker.id);
            List<ProjectedVolume> targets = broker.disks.destinations();
            if (from != null
                    && volume.directories.contains(from)
                    && !targets.isEmpty()
                    && broker.disks.fits(partitions.bytes(partition), FILL)) {
                draft.schedule.relocate(
                        partition,
                        from,
                        cluster.relocate(partition, broker, targets.getFirst()),
                        reason);
            }
        }

        private void moveToOtherBroker(int partition) {
            var choice = draft.placement.choose(Goal.DISKS, partition, broker, false);
            ProjectedBroker target = choice.target();
            if (target == null) {
                unplaced = choice.hindrance().or(unplaced);
            } else {
                draft.schedule.reassign(
                        Goal.DISKS,
                        partition,
                        List.of(draft.placement.move(partition, broker, target)),
                        reason);
            }
        }
    }
}
