package dev.odradek.balance;

import static java.util.Objects.requireNonNull;

import dev.odradek.balance.planner.Planner;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// A mutable model of a cluster that produces the planner's input and carries out its moves. Tests
/// change the public fields directly.
public final class InventedCluster {
    public static final long GIB = 1L << 30;
    public static final long MINUTE_MS = 60_000;

    /// A log directory on a volume of its own.
    public static final class Directory {
        public final Uuid id;
        public final String path;
        public long capacityBytes;
        public long foreignBytes;
        public boolean isFailed;
        public boolean isCordoned;

        private Directory(Uuid id, String path, long capacityBytes) {
            this.id = id;
            this.path = path;
            this.capacityBytes = capacityBytes;
        }
    }

    /// A registered broker.
    public static final class Broker {
        public final int id;
        public final @Nullable String rack;
        public final List<Directory> directories = new ArrayList<>();
        public @Nullable Long fencedSinceMs;
        public boolean isShuttingDown;
        public boolean isSlow;
        public boolean isAwaited;
        public boolean isStarting;
        public boolean isKafka;
        public boolean reportsLoad = true;

        private Broker(int id, @Nullable String rack) {
            this.id = id;
            this.rack = rack;
        }
    }

    /// A partition. All its replicas have the same size, except those being added, which are empty.
    public static final class Partition {
        public final String topic;
        public final PartitionId id;
        public final Map<Integer, Uuid> directories = new TreeMap<>();
        public List<Integer> replicas;
        public List<Integer> isr;
        public List<Integer> adding = List.of();
        public List<Integer> removing = List.of();
        public int leader;
        public int epoch;
        public long sizeBytes;
        public long bytesInPerSecond;
        public long bytesOutPerSecond;

        private Partition(String topic, PartitionId id, List<Integer> replicas) {
            this.topic = topic;
            this.id = id;
            this.replicas = replicas;
            isr = replicas;
            leader = replicas.getFirst();
        }

        public Partition size(long bytes) {
            sizeBytes = bytes;
            return this;
        }

        public Partition traffic(long inPerSecond, long outPerSecond) {
            bytesInPerSecond = inPerSecond;
            bytesOutPerSecond = outPerSecond;
            return this;
        }

        public boolean isReassigning() {
            return !adding.isEmpty() || !removing.isEmpty();
        }

        private long sizeOn(int brokerId) {
            return adding.contains(brokerId) ? 0 : sizeBytes;
        }
    }

    public final SortedMap<Integer, Broker> brokers = new TreeMap<>();
    public final SortedMap<String, List<Partition>> topics = new TreeMap<>();
    public final TreeSet<Integer> drain = new TreeSet<>();
    public final List<RunningDirectoryMove> directoryMoves = new ArrayList<>();
    public BalancerMode mode = BalancerMode.BALANCE;
    public Predicate<String> isExcluded = _ -> false;
    public ConfigsImage configs = ConfigsImage.EMPTY;
    public int diskPercent = BalancerSettings.DEFAULTS.diskPercent();
    public long deadMs = BalancerSettings.DEFAULTS.deadMs();
    public PlannerMemory memory = PlannerMemory.EMPTY;
    public long nowMs;

    /// The offset of the image, which grows with every change made by a method of this class.
    public long offset;

    /// Adds a broker with one directory for each capacity, or with one of 1000 GiB if none is
    /// given.
    public Broker addBroker(int id, @Nullable String rack, long... capacityBytes) {
        var broker = new Broker(id, rack);
        for (long capacity : capacityBytes.length == 0 ? new long[] {1000 * GIB} : capacityBytes) {
            int index = broker.directories.size();
            broker.directories.add(
                    new Directory(new Uuid(1000L + id, index), "/data/" + index, capacity));
        }
        brokers.put(id, broker);
        offset++;
        return broker;
    }

    /// Adds `count` brokers with the next free IDs from 1 on, in the given racks in turn.
    public InventedCluster addBrokers(int count, String... racks) {
        for (int i = 0; i < count; i++) {
            int id = brokers.isEmpty() ? 1 : brokers.lastKey() + 1;
            addBroker(id, racks.length == 0 ? null : racks[i % racks.length]);
        }
        return this;
    }

    /// Appends a partition to `topic`, which is created if necessary. The replicas of successive
    /// partitions go to a broker's directories in turn.
    public Partition addPartition(String topic, Integer... replicas) {
        var partitions = topics.computeIfAbsent(topic, _ -> new ArrayList<>());
        Uuid topicId =
                partitions.isEmpty() ? new Uuid(1, ++offset) : partitions.getFirst().id.topicId();
        var partition =
                new Partition(
                        topic, new PartitionId(topicId, partitions.size()), List.of(replicas));
        for (int brokerId : replicas) {
            var directories = broker(brokerId).directories;
            partition.directories.put(
                    brokerId, directories.get(partitions.size() % directories.size()).id);
        }
        partitions.add(partition);
        return partition;
    }

    /// Adds a topic whose partitions lie on consecutive brokers, each starting one broker later.
    public List<Partition> addTopic(String topic, int partitions, int factor, long sizeBytes) {
        var ids = List.copyOf(brokers.keySet());
        int first = topics.values().stream().mapToInt(List::size).sum();
        for (int i = 0; i < partitions; i++) {
            var replicas = new Integer[factor];
            for (int j = 0; j < factor; j++) {
                replicas[j] = ids.get((first + i + j) % ids.size());
            }
            addPartition(topic, replicas).size(sizeBytes);
        }
        return requireNonNull(topics.get(topic));
    }

    public Broker broker(int id) {
        return requireNonNull(brokers.get(id));
    }

    public Partition partition(String topic, int index) {
        return requireNonNull(topics.get(topic)).get(index);
    }

    public List<Partition> partitions() {
        return topics.values().stream().flatMap(List::stream).toList();
    }

    public long replicaCount(int brokerId) {
        return partitions().stream().filter(p -> p.replicas.contains(brokerId)).count();
    }

    public long leaderCount(int brokerId) {
        return partitions().stream().filter(p -> p.leader == brokerId).count();
    }

    public long usedBytes(Broker broker, Directory directory) {
        return directory.foreignBytes
                + partitions().stream()
                        .filter(p -> directory.id.equals(p.directories.get(broker.id)))
                        .mapToLong(p -> p.sizeOn(broker.id))
                        .sum();
    }

    /// Fences a broker, which leaves each ISR unless it is the last member.
    public void fence(int brokerId) {
        broker(brokerId).fencedSinceMs = nowMs;
        partitions().forEach(partition -> dropFromIsr(partition, brokerId));
    }

    /// Unfences a broker, whose replicas catch up at once.
    public void unfence(int brokerId) {
        broker(brokerId).fencedSinceMs = null;
        for (var partition : partitions()) {
            if (partition.isr.equals(List.of(brokerId))) {
                partition.leader = brokerId;
            } else if (partition.replicas.contains(brokerId)
                    && !partition.adding.contains(brokerId)
                    && !partition.isr.contains(brokerId)) {
                partition.isr = union(partition.isr, List.of(brokerId));
            } else {
                continue;
            }
            changed(partition);
        }
    }

    public void failDirectory(int brokerId, int index) {
        Directory directory = broker(brokerId).directories.get(index);
        directory.isFailed = true;
        for (var partition : partitions()) {
            if (directory.id.equals(partition.directories.get(brokerId))) {
                dropFromIsr(partition, brokerId);
            }
        }
    }

    private void dropFromIsr(Partition partition, int brokerId) {
        if (!partition.isr.contains(brokerId)) {
            return;
        }
        var rest = minus(partition.isr, List.of(brokerId));
        if (partition.leader == brokerId) {
            partition.leader = rest.isEmpty() ? PartitionRegistration.NO_LEADER : rest.getFirst();
        }
        if (!rest.isEmpty()) {
            partition.isr = rest;
        }
        changed(partition);
    }

    /// Plans with current figures, and keeps the memory for the next plan.
    public Plan plan() {
        Plan plan = Planner.plan(input());
        memory = plan.memory();
        return plan;
    }

    /// Plans, starts and completes moves, a minute apart, until none is ready for ten minutes.
    ///
    /// @return all moves that were made
    public List<Move> settle() {
        var all = new ArrayList<Move>();
        for (int round = 0, quiet = 0; quiet < 10; round++) {
            if (round == 10_000) {
                throw new AssertionError("The moves do not end: " + all.getLast());
            }
            List<Move> ready = plan().ready();
            start(ready);
            completeAll();
            all.addAll(ready);
            quiet = ready.isEmpty() ? quiet + 1 : 0;
            nowMs += MINUTE_MS;
        }
        return all;
    }

    /// Repeats [#settle()] hourly until it moves nothing, since moves may wait for a resting
    /// partition.
    public List<Move> settleForGood() {
        var all = new ArrayList<Move>();
        for (var more = settle(); !more.isEmpty(); more = settle()) {
            all.addAll(more);
            if (all.size() > 10 * partitions().size()) {
                throw new AssertionError("The moves do not end: " + all.getLast());
            }
            nowMs += 60 * MINUTE_MS;
        }
        return all;
    }

    /// Starts moves as the controller does. A move that copies nothing between brokers completes at
    /// once.
    public void start(List<Move> moves) {
        for (Move move : moves) {
            Partition partition = partition(move.topic(), move.partition().partition());
            switch (move.change()) {
                case Move.Replicas(var _, var to, var directories) -> {
                    partition.directories.putAll(directories);
                    reassign(partition, to);
                }
                case Move.Directory(int brokerId, var _, var to) -> {
                    partition.directories.put(brokerId, to);
                    changed(partition);
                }
            }
        }
        memory = memory.started(moves, nowMs);
    }

    /// Starts a reassignment, or replaces the target of a running one.
    public void reassign(Partition partition, List<Integer> target) {
        var original = minus(partition.replicas, partition.adding);
        partition.removing = minus(original, target);
        partition.replicas = union(target, partition.removing);
        partition.adding = minus(partition.replicas, original);
        for (int brokerId : target) {
            partition.directories.computeIfAbsent(brokerId, this::directoryForNewReplica);
        }
        partition.directories.keySet().retainAll(partition.replicas);
        changed(partition);
        if (partition.adding.isEmpty()) {
            complete(partition);
        }
    }

    /// Chooses as Kafka does: the uncordoned directory with the fewest logs, however full it is.
    private Uuid directoryForNewReplica(int brokerId) {
        var usable =
                broker(brokerId).directories.stream()
                        .filter(directory -> !directory.isFailed && !directory.isCordoned)
                        .map(directory -> directory.id)
                        .toList();
        if (usable.size() <= 1) {
            return usable.isEmpty() ? DirectoryId.UNASSIGNED : usable.getFirst();
        }
        var logs = new TreeMap<Uuid, Integer>();
        for (var partition : partitions()) {
            Uuid directory = partition.directories.get(brokerId);
            if (directory != null) {
                logs.merge(directory, 1, Integer::sum);
            }
        }
        return usable.stream().min(Comparator.comparing(id -> logs.getOrDefault(id, 0))).get();
    }

    public void completeAll() {
        partitions().stream().filter(Partition::isReassigning).forEach(this::complete);
    }

    /// Completes a reassignment and elects the preferred leader, unless a new replica's broker is
    /// fenced.
    public void complete(Partition partition) {
        if (partition.adding.stream().anyMatch(id -> broker(id).fencedSinceMs != null)) {
            return;
        }
        partition.replicas = minus(partition.replicas, partition.removing);
        partition.isr = union(minus(partition.isr, partition.removing), partition.adding);
        partition.directories.keySet().retainAll(partition.replicas);
        partition.adding = List.of();
        partition.removing = List.of();
        if (partition.isr.contains(partition.replicas.getFirst())
                || !partition.isr.contains(partition.leader)) {
            partition.leader =
                    partition.replicas.stream()
                            .filter(partition.isr::contains)
                            .findFirst()
                            .orElse(PartitionRegistration.NO_LEADER);
        }
        changed(partition);
    }

    private void changed(Partition partition) {
        partition.epoch++;
        offset++;
    }

    public PlanInput input() {
        return input(loads());
    }

    /// Returns the current state with other figures, such as those of an earlier [#loads()].
    public PlanInput input(SortedMap<Integer, BrokerLoad> loads) {
        var conditions =
                new BrokerConditions(
                        new TreeMap<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeMap<>());
        for (Broker broker : brokers.values()) {
            if (broker.fencedSinceMs != null) {
                conditions.fencedSinceMs().put(broker.id, broker.fencedSinceMs);
            }
            if (broker.isSlow) {
                conditions.slow().add(broker.id);
            }
            if (broker.isStarting) {
                conditions.starting().add(broker.id);
            }
            if (broker.isAwaited) {
                conditions.awaited().add(broker.id);
            }
            if (!broker.isKafka) {
                conditions.paced().add(broker.id);
            }
        }
        var defaults = BalancerSettings.DEFAULTS;
        var settings =
                new BalancerSettings(
                        mode,
                        drain,
                        isExcluded,
                        deadMs,
                        diskPercent,
                        defaults.bytesPerSecond(),
                        defaults.frozenMs());
        return new PlanInput(
                image(),
                loads,
                conditions,
                List.copyOf(directoryMoves),
                StuckMoves.NONE,
                settings,
                memory,
                nowMs);
    }

    /// Returns exact figures of all unfenced brokers that report any.
    public SortedMap<Integer, BrokerLoad> loads() {
        var replicas = new TreeMap<Integer, Map<PartitionId, ReplicaLoad>>();
        var used = new TreeMap<Uuid, Long>();
        for (var partition : partitions()) {
            partition.directories.forEach((brokerId, directory) -> {
                long size = partition.sizeOn(brokerId);
                long out = partition.leader == brokerId ? partition.bytesOutPerSecond : 0;
                replicas.computeIfAbsent(brokerId, _ -> new LinkedHashMap<>())
                        .put(partition.id, new ReplicaLoad(size, partition.bytesInPerSecond, out));
                used.merge(directory, size, Long::sum);
            });
        }
        var loads = new TreeMap<Integer, BrokerLoad>();
        for (Broker broker : brokers.values()) {
            if (broker.reportsLoad && broker.fencedSinceMs == null) {
                var directories = new TreeMap<Uuid, DirectoryLoad>();
                for (Directory each : broker.directories) {
                    if (!each.isFailed) {
                        long bytes = each.foreignBytes + used.getOrDefault(each.id, 0L);
                        directories.put(
                                each.id,
                                new DirectoryLoad(
                                        each.path, each.capacityBytes, bytes, directories.size()));
                    }
                }
                var own = replicas.getOrDefault(broker.id, Map.of());
                loads.put(broker.id, new BrokerLoad(directories, own, broker.isKafka, true, nowMs));
            }
        }
        return loads;
    }

    public ClusterImage image() {
        var registrations = new TreeMap<Integer, BrokerRegistration>();
        brokers.forEach((id, broker) -> registrations.put(id, registration(broker)));
        var byId = new TreeMap<Uuid, TopicImage>();
        var byName = new TreeMap<String, TopicImage>();
        topics.forEach((name, partitions) -> {
            var byIndex = new TreeMap<Integer, PartitionRegistration>();
            partitions.forEach(each -> byIndex.put(each.id.partition(), registration(each)));
            Uuid id = partitions.getFirst().id.topicId();
            var topic = new TopicImage(name, id, TreePMap.fromSortedMap(byIndex));
            byId.put(id, topic);
            byName.put(name, topic);
        });
        var empty = ClusterImage.EMPTY;
        return new ClusterImage(
                new Provenance(offset, 1, nowMs),
                empty.features(),
                TreePMap.fromSortedMap(registrations),
                empty.controllers(),
                new TopicsImage(TreePMap.fromSortedMap(byId), TreePMap.fromSortedMap(byName)),
                configs,
                empty.clientQuotas(),
                empty.nextProducerId(),
                empty.acls(),
                empty.scram(),
                empty.tokens(),
                empty.zkMigrationState());
    }

    private static BrokerRegistration registration(Broker broker) {
        var online = broker.directories.stream().filter(each -> !each.isFailed).toList();
        return new BrokerRegistration(
                broker.id,
                1,
                new Uuid(2, broker.id),
                Map.of(),
                Map.of(),
                broker.rack,
                broker.fencedSinceMs != null,
                broker.isShuttingDown,
                false,
                online.stream().map(each -> each.id).toList(),
                online.stream().filter(each -> each.isCordoned).map(each -> each.id).toList());
    }

    private static PartitionRegistration registration(Partition partition) {
        return new PartitionRegistration(
                partition.replicas,
                partition.replicas.stream()
                        .map(id -> partition.directories.getOrDefault(id, DirectoryId.UNASSIGNED))
                        .toList(),
                partition.isr,
                partition.removing,
                partition.adding,
                partition.leader,
                LeaderRecoveryState.RECOVERED,
                partition.epoch,
                partition.epoch,
                List.of(),
                List.of());
    }

    private static List<Integer> minus(List<Integer> all, Collection<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }

    private static List<Integer> union(List<Integer> first, List<Integer> second) {
        var all = new ArrayList<>(first);
        all.addAll(minus(second, first));
        return List.copyOf(all);
    }
}
