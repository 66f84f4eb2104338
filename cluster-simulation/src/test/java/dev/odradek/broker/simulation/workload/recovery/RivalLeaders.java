package dev.odradek.broker.simulation.workload.recovery;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.SimProcess;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Lets two ISR members lead a partition in quick turns while they cannot reach each other, so that
/// their logs diverge over several epochs, as in figure 8 of the Raft paper. They reconnect in the
/// last turn. The other followers may freeze during a turn, until the end of the next one. They
/// mostly do so in the last turn but one, whose records are then replaced while they are in flight.
///
/// An operator forces the elections, because those after a failure take a session timeout each and
/// remove the previous leader from the ISR.
final class RivalLeaders {
    private static final long GAP_MS_MAX = 100;
    private static final int TURNS = 3;
    private static final int EXTRA_TURN_PERCENT = 20;
    private static final int FREEZE_PERCENT = 15;
    private static final int LATE_FREEZE_PERCENT = 85;
    private static final int WRITES_PER_TURN_MIN = 3;
    private static final int WRITES_PER_TURN_MAX = 8;
    private static final long POLL_MS = 10;
    private static final long ELECTION_MS_MAX = 300;
    private static final long FIRST_FETCH_MS_MAX = 300;

    private final SimCluster cluster;
    private final Topics topics;
    private final LeaderOnlyProducer producer;
    private final SplittableRandom random;
    private final long writeGapMs;

    RivalLeaders(SimCluster cluster, Topics topics, LeaderOnlyProducer producer) {
        this.cluster = cluster;
        this.topics = topics;
        this.producer = producer;
        this.random = cluster.newRandom();
        this.writeGapMs = random.nextLong(10, 40);
    }

    void scheduleNext() {
        cluster.scheduleUnlessHealed(random.nextLong(GAP_MS_MAX), () -> start(this::scheduleNext));
    }

    /// Advances the timeline until one rivalry is over.
    void runOnce() {
        var isOver = new AtomicBoolean();
        start(() -> isOver.set(true));
        cluster.timeline.await(isOver::get, "a rivalry is over");
    }

    /// @param onEnd runs after the rivalry, or at once if no partition is suitable
    private void start(Runnable onEnd) {
        for (TopicPartition name : topics.partitions()) {
            if (registration(name) instanceof PartitionRegistration now
                    && now.hasLeader()
                    && now.isr().size() > 1) {
                List<Integer> followers = new ArrayList<>(now.isr());
                followers.removeAll(List.of(now.leader()));
                int rival = followers.remove(random.nextInt(followers.size()));
                new Rivalry(name, List.of(now.leader(), rival), followers, onEnd).begin();
                return;
            }
        }
        onEnd.run();
    }

    private @Nullable PartitionRegistration registration(TopicPartition name) {
        return cluster.durability.image().topics().partition(name.topic(), name.partition());
    }

    private final class Rivalry {
        private final TopicPartition partition;
        private final List<Integer> rivals;
        private final List<Integer> others;
        private final Runnable onEnd;
        private int turnsLeft = TURNS + (random.nextInt(100) < EXTRA_TURN_PERCENT ? 1 : 0);

        Rivalry(
                TopicPartition partition,
                List<Integer> rivals,
                List<Integer> others,
                Runnable onEnd) {
            this.partition = partition;
            this.rivals = rivals;
            this.others = others;
            this.onEnd = onEnd;
        }

        void begin() {
            cluster.note("%s lead %s in %d turns".formatted(rivals, partition, turnsLeft));
            cluster.cut(rivals.getFirst(), rivals.getLast());
            lead(0, List.of());
        }

        /// @param rival the index of the one whose turn it is
        /// @param frozen the followers that have frozen in the previous turn
        private void lead(int rival, List<SimProcess> frozen) {
            turnsLeft--;
            List<Integer> fetching = new ArrayList<>(others);
            fetching.removeIf(id -> frozen.contains(cluster.node(id).machine.process()));
            if (turnsLeft == 0) {
                cluster.reconnect(rivals.getFirst(), rivals.getLast());
                fetching.add(rivals.get(1 - rival));
            }
            int leader = rivals.get(rival);
            producer.writeTo(leader, partition);
            cluster.whenOrAfter(
                    () -> fetching.stream().allMatch(this::hasRecordOfNewestEpoch),
                    POLL_MS,
                    FIRST_FETCH_MS_MAX,
                    () -> write(rival, frozen));
        }

        private boolean hasRecordOfNewestEpoch(int brokerId) {
            return replica(brokerId) instanceof Partition replica
                    && registration(partition) instanceof PartitionRegistration now
                    && replica.log().epochs().epochForOffset(replica.log().logEndOffset() - 1)
                            == now.leaderEpoch();
        }

        private @Nullable Partition replica(int brokerId) {
            return cluster.node(brokerId).partitions().stream()
                    .filter(each -> each.topicPartition().equals(partition))
                    .findFirst()
                    .orElse(null);
        }

        private void write(int rival, List<SimProcess> frozen) {
            int freezePercent = turnsLeft == 1 ? LATE_FREEZE_PERCENT : FREEZE_PERCENT;
            long turnMs = writeGapMs * random.nextInt(WRITES_PER_TURN_MIN, WRITES_PER_TURN_MAX + 1);
            for (long delayMs = 0; delayMs < turnMs; delayMs += writeGapMs) {
                cluster.scheduleUnlessHealed(
                        delayMs, () -> producer.writeTo(rivals.get(rival), partition));
            }
            List<SimProcess> freezing =
                    others.stream()
                            .map(id -> cluster.node(id).machine.process())
                            .filter(each ->
                                    turnsLeft > 0
                                            && !frozen.contains(each)
                                            && random.nextInt(100) < freezePercent)
                            .toList();
            freezing.forEach(
                    each -> cluster.scheduleUnlessHealed(random.nextLong(turnMs / 2), each::pause));
            cluster.scheduleUnlessHealed(
                    turnMs,
                    () -> {
                        frozen.forEach(SimProcess::resume);
                        if (turnsLeft == 0) {
                            onEnd.run();
                        } else {
                            elect(rivals.get(1 - rival), () -> lead(1 - rival, freezing));
                        }
                    });
        }

        private void elect(int leader, Runnable then) {
            if (registration(partition) instanceof PartitionRegistration now
                    && now.replicas().contains(leader)) {
                List<Integer> replicas = new ArrayList<>(now.replicas());
                Collections.swap(replicas, 0, replicas.indexOf(leader));
                topics.admin.forceLeader(partition, replicas);
            }
            cluster.whenOrAfter(
                    () -> replica(leader) instanceof Partition replica && replica.isLeader(),
                    POLL_MS,
                    ELECTION_MS_MAX,
                    then);
        }
    }
}
