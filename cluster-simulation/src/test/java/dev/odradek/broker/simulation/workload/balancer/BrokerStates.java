package dev.odradek.broker.simulation.workload.balancer;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The conditions of the brokers in a metadata image, as the design of the balancer defines them.
///
/// @param fencedSinceMs for each fenced broker, a lower bound of the time since which it is fenced
public record BrokerStates(
        ClusterImage image,
        RequestedBalance settings,
        Map<Integer, Long> fencedSinceMs,
        long nowMs) {
    boolean isActive(int id) {
        return image.broker(id) instanceof BrokerRegistration broker && broker.isActive();
    }

    /// An unregistered broker counts as fenced.
    boolean isFenced(int id) {
        return !(image.broker(id) instanceof BrokerRegistration broker) || broker.fenced();
    }

    boolean isDrained(int id) {
        return settings.drain().contains(id);
    }

    /// Whether a broker may receive replicas.
    boolean isUsable(int id) {
        return isActive(id) && !isDrained(id);
    }

    boolean isDead(int id) {
        return isFenced(id) && nowMs - fencedSinceMs.getOrDefault(id, 0L) >= settings.deadMs();
    }

    boolean isInFailedDirectory(PartitionRegistration partition, int id) {
        Uuid directory = partition.directory(id);
        return directory != null
                && image.broker(id) instanceof BrokerRegistration broker
                && !broker.hasOnlineDirectory(directory);
    }

    /// Whether a replica has to be rebuilt.
    boolean isLost(PartitionRegistration partition, int id) {
        return isDead(id) || isInFailedDirectory(partition, id);
    }

    /// Whether a reassignment only waits for fenced brokers.
    boolean isStalled(PartitionRegistration partition) {
        return partition.addingReplicas().stream().anyMatch(this::isFenced)
                && Replicas.without(partition.addingReplicas(), partition.isr()).stream()
                        .allMatch(this::isFenced);
    }

    List<Integer> ids() {
        return List.copyOf(image.brokers().keySet());
    }

    String rack(int id) {
        return image.broker(id) instanceof BrokerRegistration broker
                ? requireNonNullElse(broker.rack(), "")
                : "";
    }

    Set<String> racks(Stream<Integer> ids) {
        return ids.map(this::rack).collect(Collectors.toCollection(TreeSet::new));
    }

    /// Whether so many brokers are down that a network fault is the likely cause.
    boolean isMassFailure(List<Integer> brokers, IntPredicate isGone) {
        List<Integer> gone = brokers.stream().filter(isGone::test).toList();
        return 3 * gone.size() > brokers.size()
                || racks(gone.stream()).stream()
                        .map(rack -> brokers.stream().filter(id -> rack(id).equals(rack)).toList())
                        .anyMatch(members -> members.size() > 1 && gone.containsAll(members));
    }

    @Override
    public String toString() {
        return settings + ", fenced since " + fencedSinceMs + ", at " + nowMs + " ms";
    }
}
