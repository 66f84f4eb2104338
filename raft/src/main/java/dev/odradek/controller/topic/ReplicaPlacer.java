package dev.odradek.controller.topic;

import dev.odradek.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Chooses brokers for new partitions. Leaders are assigned round-robin across racks, and across
/// the brokers within a rack, from a random start. The other replicas go to the following racks, so
/// that a partition spans as many racks as possible. Unfenced brokers are preferred, and a fenced
/// broker is never the leader. Source of the behavior: Kafka 4.3.1 StripedReplicaPlacer.
final class ReplicaPlacer {
    private final RandomGenerator random;

    ReplicaPlacer(RandomGenerator random) {
        this.random = random;
    }

    /// The replica assignment, or the reason why none is possible.
    sealed interface Placement {
        /// @param replicas the replicas of each partition, leader first
        record Placed(List<List<Integer>> replicas) implements Placement {}

        record Impossible(String reason) implements Placement {}
    }

    /// Places `partitionCount` partitions on brokers that are not shutting down and have an
    /// uncordoned log directory. A broker that has completed its shutdown is treated like any other
    /// fenced broker.
    ///
    /// @param avoided the brokers to use only if too few others remain, by ID
    /// @param replicationFactor the requested replication factor, which this method validates
    Placement place(
            Collection<BrokerRegistration> brokers,
            Map<Integer, Avoidance> avoided,
            int partitionCount,
            int replicationFactor) {
        var usable =
                brokers.stream()
                        .filter(b -> !b.isShuttingDown() && b.hasUncordonedDirectory())
                        .toList();
        if (replicationFactor <= 0) {
            return new Placement.Impossible(
                    "Invalid replication factor "
                            + replicationFactor
                            + ": the replication factor must be positive.");
        }
        if (usable.stream().allMatch(BrokerRegistration::fenced)) {
            return new Placement.Impossible(
                    "All brokers are currently fenced, or have all their log directories"
                            + " cordoned.");
        }
        if (replicationFactor > usable.size()) {
            return new Placement.Impossible(
                    "The target replication factor of "
                            + replicationFactor
                            + " cannot be reached because only "
                            + usable.size()
                            + " broker(s) are registered or some brokers have all their log"
                            + " directories cordoned.");
        }
        var candidates = new Candidates(usable, avoided, replicationFactor);
        var racks = new Racks(candidates.brokers());
        var placed = new ArrayList<List<Integer>>(partitionCount);
        for (int i = 0; i < partitionCount; i++) {
            placed.add(candidates.withFitLeader(racks.next(replicationFactor), random));
        }
        return new Placement.Placed(placed);
    }

    /// A ring of brokers in which each round starts one position after the previous one.
    private final class Ring {
        final List<Integer> brokers = new ArrayList<>();
        int start;
        int taken;

        void shuffle() {
            Collections.shuffle(brokers, java.util.Random.from(random));
        }

        void endRound() {
            taken = 0;
            start = brokers.isEmpty() ? 0 : (start + 1) % brokers.size();
        }

        /// Returns the next broker of this round, or -1 if the round is exhausted.
        int next() {
            if (taken == brokers.size()) {
                return -1;
            }
            return brokers.get((start + taken++) % brokers.size());
        }
    }

    private final class Rack {
        final Ring live = new Ring();
        final Ring fenced = new Ring();
        boolean isRoundEnded = true;

        /// @param mayBeFenced whether to fall back to a fenced broker if no unfenced one is left
        int next(boolean mayBeFenced) {
            isRoundEnded = false;
            int broker = live.next();
            return broker < 0 && mayBeFenced ? fenced.next() : broker;
        }

        void endRound() {
            if (!isRoundEnded) {
                live.endRound();
                fenced.endRound();
                isRoundEnded = true;
            }
        }
    }

    private final class Racks {
        private final List<Rack> racks;
        private final int liveCount;
        private int first;
        private int sinceShuffle;

        Racks(List<BrokerRegistration> brokers) {
            // Brokers without a rack are grouped under the empty rack name, which sorts first.
            var byName = new TreeMap<String, Rack>();
            int live = 0;
            for (var broker : brokers) {
                String name = broker.rack();
                var rack = byName.computeIfAbsent(name == null ? "" : name, _ -> new Rack());
                (broker.fenced() ? rack.fenced : rack.live).brokers.add(broker.id());
                live += broker.fenced() ? 0 : 1;
            }
            racks = new ArrayList<>(byName.values());
            for (var rack : racks) {
                for (var ring : List.of(rack.live, rack.fenced)) {
                    Collections.sort(ring.brokers);
                    ring.start = ring.brokers.isEmpty() ? 0 : random.nextInt(ring.brokers.size());
                }
            }
            liveCount = live;
            first = random.nextInt(racks.size());
        }

        List<Integer> next(int replicationFactor) {
            // Shuffle after as many partitions as there are unfenced brokers, because the placement
            // pattern would otherwise repeat.
            if (sinceShuffle == liveCount && liveCount > 1) {
                Collections.shuffle(racks, java.util.Random.from(random));
                for (var rack : racks) {
                    rack.live.shuffle();
                    rack.fenced.shuffle();
                }
                sinceShuffle = 0;
            }
            var replicas = new ArrayList<Integer>(replicationFactor);
            int at = first;
            int leader = racks.get(at).next(false);
            while (leader < 0) {
                at = (at + 1) % racks.size();
                leader = racks.get(at).next(false);
            }
            replicas.add(leader);
            int leaderRack = at;
            boolean leaderRackHadItsTurn = false;
            at = first;
            while (replicas.size() < replicationFactor) {
                if (at == leaderRack && !leaderRackHadItsTurn) {
                    leaderRackHadItsTurn = true;
                } else {
                    int broker = racks.get(at).next(true);
                    if (broker >= 0) {
                        replicas.add(broker);
                    }
                }
                at = (at + 1) % racks.size();
            }
            racks.forEach(Rack::endRound);
            sinceShuffle++;
            first = (first + 1) % racks.size();
            return replicas;
        }
    }
}
