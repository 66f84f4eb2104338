package dev.odradek.balance.planner;

import dev.odradek.balance.PlanInput;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The cluster as it will be after the running moves and those planned so far. Each goal reads it
/// and applies its own moves, so later goals see them.
///
/// A partition's replicas are those of its target, with the preferred leader first. They occupy
/// consecutive positions of one array.
final class Projection {
    final PlanInput input;
    final PartitionTable partitions;
    final List<ProjectedBroker> brokers = new ArrayList<>();
    final TopicCounts topicCounts;

    /// The partitions that are being reassigned, or have a replica that is not in sync and active.
    final BitSet impaired = new BitSet();

    private final Map<Integer, ProjectedBroker> brokersById = new HashMap<>();
    private final Map<Optional<String>, Integer> racks = new HashMap<>();
    private final int[] firstPosition;
    private final ProjectedBroker[] replicas;
    private final @Nullable ProjectedVolume[] volumes;

    /// Projects the placement. [Figures] adds the load.
    Projection(PlanInput input) {
        this.input = input;
        input.image().brokers().keySet().forEach(this::broker);
        partitions = new PartitionTable(input.image());
        firstPosition = new int[partitions.count() + 1];
        int positions =
                partitions.all().map(p -> partitions.registration(p).replicas().size()).sum();
        replicas = new ProjectedBroker[positions];
        volumes = new ProjectedVolume[positions];
        partitions.all().forEach(this::place);
        topicCounts = new TopicCounts(this);
    }

    private void place(int partition) {
        PartitionRegistration registration = partitions.registration(partition);
        List<Integer> ids = registration.replicas();
        boolean isHealthy =
                registration.hasLeader()
                        && !registration.isReassigning()
                        && registration.isr().size() >= ids.size();
        int position = firstPosition[partition];
        for (int i = 0; i < ids.size(); i++) {
            ProjectedBroker broker = broker(ids.get(i));
            Uuid directory =
                    registration.directories().isEmpty()
                            ? DirectoryId.MIGRATING
                            : registration.directories().get(i);
            broker.hostedReplicas++;
            boolean isOnline = broker.isOnline(directory);
            isHealthy &= broker.isActive && isOnline;
            if (!registration.removingReplicas().contains(ids.get(i))) {
                if (directory.equals(DirectoryId.LOST)) {
                    broker.lostReplicas++;
                } else if (!isOnline) {
                    broker.strandedReplicas++;
                }
                volumes[position] = broker.disks.find(directory);
                replicas[position++] = broker;
            }
        }
        firstPosition[partition + 1] = position;
        impaired.set(partition, !isHealthy);
    }

    /// Returns the broker with this ID, which is added if a replica names an unregistered one.
    ProjectedBroker broker(Integer id) {
        ProjectedBroker broker = brokersById.get(id);
        if (broker == null) {
            var rackName =
                    Optional.ofNullable(input.image().broker(id)).map(BrokerRegistration::rack);
            int rack = racks.computeIfAbsent(rackName, _ -> racks.size());
            broker = new ProjectedBroker(id, brokers.size(), rack, input);
            brokersById.put(id, broker);
            brokers.add(broker);
        }
        return broker;
    }

    List<ProjectedBroker> brokers(Predicate<ProjectedBroker> filter) {
        return brokers.stream().filter(filter).toList();
    }

    /// Returns the position of the preferred leader.
    int start(int partition) {
        return firstPosition[partition];
    }

    /// Returns the position after the last replica.
    int end(int partition) {
        return firstPosition[partition + 1];
    }

    ProjectedBroker brokerAt(int position) {
        return replicas[position];
    }

    /// Returns null if the replica's directory is unknown, has failed or has no figures.
    @Nullable ProjectedVolume volumeAt(int position) {
        return volumes[position];
    }

    /// Returns the position of the broker's replica, or -1 if it has none.
    int position(int partition, ProjectedBroker broker) {
        for (int position = start(partition); position < end(partition); position++) {
            if (replicas[position].id == broker.id) {
                return position;
            }
        }
        return -1;
    }

    ProjectedBroker preferredLeader(int partition) {
        return replicas[start(partition)];
    }

    List<ProjectedBroker> replicas(int partition) {
        return List.of(Arrays.copyOfRange(replicas, start(partition), end(partition)));
    }

    boolean hasReplica(int partition, Predicate<ProjectedBroker> filter) {
        for (int position = start(partition); position < end(partition); position++) {
            if (filter.test(replicas[position])) {
                return true;
            }
        }
        return false;
    }

    boolean isInSync(int partition, ProjectedBroker broker) {
        return partitions.registration(partition).isr().contains(broker.id);
    }

    /// Whether the broker's copy of the partition is stuck, and a rebuild may give it up.
    boolean isReplaceable(int partition, ProjectedBroker broker) {
        return input.stuck().isReplaceable(partitions.id(partition), broker.id);
    }

    /// Whether the image places the broker's replica in a failed or lost directory.
    boolean isInOfflineDirectory(int partition, ProjectedBroker broker) {
        Uuid directory =
                impaired.get(partition)
                        ? partitions.registration(partition).directory(broker.id)
                        : null;
        return directory != null && !broker.isOnline(directory);
    }

    /// Adds the replica at `position` to the shares of its broker, or with `sign` -1 removes it.
    void account(int partition, int position, int sign) {
        ProjectedBroker broker = replicas[position];
        broker.replicas.load += sign;
        broker.bytes.load += sign * partitions.bytes(partition);
        broker.writes.load += sign * partitions.writeRate[partition];
        if (position == start(partition)) {
            broker.leadership.load += sign * partitions.traffic(partition);
        }
    }

    /// Puts a replica on `target` in the place of the one on `source`.
    Copy replace(int partition, ProjectedBroker source, ProjectedBroker target) {
        int position = position(partition, source);
        release(partition, position);
        account(partition, position, -1);
        replicas[position] = target;
        account(partition, position, 1);
        topicCounts.moved(partitions.topicOf(partition), source, target);
        var copy = new Copy(target, target.disks.destinations(), partitions.bytes(partition));
        int choices = copy.volumes().size();
        copy.volumes().forEach(volume -> volume.projectedBytes += copy.bytes() / choices);
        volumes[position] = choices == 1 ? copy.volumes().getFirst() : null;
        return copy;
    }

    /// Returns an action that takes back the next [#replace] of the partition, given its result,
    /// and any change of its preferred leader.
    Consumer<Copy> undoOfReplace(int partition, ProjectedBroker source) {
        int start = start(partition);
        var oldReplicas = Arrays.copyOfRange(replicas, start, end(partition));
        var oldVolumes = Arrays.copyOfRange(volumes, start, end(partition));
        ProjectedVolume sourceVolume = volumes[position(partition, source)];
        return copy -> {
            IntStream.range(start, end(partition)).forEach(each -> account(partition, each, -1));
            System.arraycopy(oldReplicas, 0, replicas, start, oldReplicas.length);
            System.arraycopy(oldVolumes, 0, volumes, start, oldVolumes.length);
            IntStream.range(start, end(partition)).forEach(each -> account(partition, each, 1));
            topicCounts.moved(partitions.topicOf(partition), copy.target(), source);
            copy.volumes().forEach(it -> it.projectedBytes -= copy.bytes() / copy.volumes().size());
            if (sourceVolume != null) {
                sourceVolume.projectedBytes += copy.bytes();
            }
        };
    }

    /// Moves the broker's replica to another of its volumes.
    Copy relocate(int partition, ProjectedBroker broker, ProjectedVolume target) {
        int position = position(partition, broker);
        release(partition, position);
        volumes[position] = target;
        target.projectedBytes += partitions.bytes(partition);
        return new Copy(broker, List.of(target), partitions.bytes(partition));
    }

    private void release(int partition, int position) {
        ProjectedVolume volume = volumes[position];
        if (volume != null) {
            volume.projectedBytes -= partitions.bytes(partition);
        }
    }

    /// Makes the broker's replica the first. The others keep their order.
    void prefer(int partition, ProjectedBroker broker) {
        int start = start(partition);
        int position = position(partition, broker);
        replicas[start].leadership.load -= partitions.traffic(partition);
        broker.leadership.load += partitions.traffic(partition);
        Collections.rotate(Arrays.asList(replicas).subList(start, position + 1), 1);
        Collections.rotate(Arrays.asList(volumes).subList(start, position + 1), 1);
    }
}
