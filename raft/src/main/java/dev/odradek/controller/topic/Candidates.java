package dev.odradek.controller.topic;

import dev.odradek.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The brokers on which new partitions are placed: those that are not avoided, and as many others
/// as necessary.
///
/// A slow or full broker is used before a fenced one, which would leave the new partition with a
/// smaller ISR. A drained broker is used before a fenced one only if there would be no leader.
final class Candidates {
    private final Map<Integer, Avoidance> avoided;
    private final int replicationFactor;
    private final List<BrokerRegistration> chosen = new ArrayList<>();
    private final Set<Integer> fitLeaders = new HashSet<>();

    Candidates(
            List<BrokerRegistration> usable,
            Map<Integer, Avoidance> avoided,
            int replicationFactor) {
        this.avoided = avoided;
        this.replicationFactor = replicationFactor;
        usable.stream().filter(broker -> !avoided.containsKey(broker.id())).forEach(chosen::add);
        for (Avoidance reason : Avoidance.values()) {
            var reserve =
                    usable.stream().filter(broker -> avoided.get(broker.id()) == reason).toList();
            if (reason == Avoidance.FULL) {
                addFull(reserve);
            }
            addNeeded(reserve.stream().filter(this::addsRack).toList());
            addNeeded(reserve);
        }
        for (BrokerRegistration broker : chosen) {
            Avoidance reason = avoided.get(broker.id());
            if (!broker.fenced() && (reason == null || reason == Avoidance.FULL)) {
                fitLeaders.add(broker.id());
            }
        }
    }

    /// Full brokers share the load if any of them is needed, because a few would soon overflow.
    /// They also supply missing racks, since the balancer would have no room to spread the
    /// partitions later.
    private void addFull(List<BrokerRegistration> full) {
        if (full.stream().anyMatch(this::isNeeded)) {
            chosen.addAll(full);
        } else if (chosen.stream().map(BrokerRegistration::rack).distinct().count()
                < replicationFactor) {
            chosen.addAll(full.stream().filter(this::addsRack).toList());
        }
    }

    private void addNeeded(List<BrokerRegistration> reserve) {
        for (BrokerRegistration broker : reserve) {
            if (isNeeded(broker) && !chosen.contains(broker)) {
                chosen.add(broker);
            }
        }
    }

    private boolean isNeeded(BrokerRegistration broker) {
        long unfenced = chosen.stream().filter(each -> !each.fenced()).count();
        int unfencedWanted = avoided.get(broker.id()) == Avoidance.DRAINED ? 1 : replicationFactor;
        return chosen.size() < replicationFactor || (!broker.fenced() && unfenced < unfencedWanted);
    }

    private boolean addsRack(BrokerRegistration broker) {
        return chosen.stream().noneMatch(each -> Objects.equals(each.rack(), broker.rack()));
    }

    List<BrokerRegistration> brokers() {
        return chosen;
    }

    /// Returns `replicas`, with another one first if the first should not lead.
    List<Integer> withFitLeader(List<Integer> replicas, RandomGenerator random) {
        if (fitLeaders.contains(replicas.getFirst())) {
            return replicas;
        }
        var fit = replicas.stream().filter(fitLeaders::contains).toList();
        var reordered = new ArrayList<>(replicas);
        if (!fit.isEmpty()) {
            Collections.swap(reordered, 0, replicas.indexOf(fit.get(random.nextInt(fit.size()))));
        }
        return reordered;
    }
}
