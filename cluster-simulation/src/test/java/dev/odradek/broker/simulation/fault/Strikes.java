package dev.odradek.broker.simulation.fault;

import static dev.odradek.sim.FaultKind.CRASH_IN_CALL;
import static dev.odradek.sim.FaultKind.DAMAGED_FILE;
import static dev.odradek.sim.FaultKind.DISK_ERROR;
import static dev.odradek.sim.FaultKind.ISOLATE;
import static dev.odradek.sim.FaultKind.KILL;
import static dev.odradek.sim.FaultKind.NEW_MOUNT;
import static dev.odradek.sim.FaultKind.ONE_WAY;
import static dev.odradek.sim.FaultKind.PAUSE;
import static dev.odradek.sim.FaultKind.POWER_CUT;
import static dev.odradek.sim.FaultKind.POWER_CUT_OF_ALL;
import static dev.odradek.sim.FaultKind.SHUTDOWN;
import static dev.odradek.sim.FaultKind.STALLED_DISK;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.cluster.Ingredients;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Injects faults right after a node has reached a [Moment], where a timer would rarely hit.
///
/// A seed picks a few of the common moments, all of the rare ones, and a third of the others. It
/// strikes at an early hit of each more often than at a late one, so that a moment that occurs once
/// gets about as many faults as one that occurs all the time. A strike hits that node or another
/// one, and may be followed by a second one within a round trip.
///
/// Many rare moments are part of a recovery that outlasts the faults. They are therefore also
/// struck while the healed cluster recovers, but only with crashes, which destroy no data.
public final class Strikes implements Workload {
    private static final List<FaultKind> KINDS =
            List.of(
                    KILL,
                    KILL,
                    POWER_CUT,
                    POWER_CUT,
                    POWER_CUT,
                    CRASH_IN_CALL,
                    CRASH_IN_CALL,
                    PAUSE,
                    PAUSE,
                    ISOLATE,
                    ISOLATE,
                    ONE_WAY,
                    SHUTDOWN,
                    DISK_ERROR,
                    STALLED_DISK,
                    NEW_MOUNT,
                    POWER_CUT_OF_ALL);
    private static final List<FaultKind> KINDS_IN_RECOVERY =
            List.of(KILL, CRASH_IN_CALL, CRASH_IN_CALL, NEW_MOUNT);
    private static final int COMMON_PERCENT_MAX = 15;
    private static final int ORDINARY_PERCENT = 35;
    private static final int HITS_BETWEEN_STRIKES_MAX = 32;
    private static final int RARE_HITS_BETWEEN_STRIKES_MAX = 2;
    private static final int DOWN_IN_RECOVERY_MS_MAX = 1_500;
    private static final int STRIKES_PER_MOMENT_MAX = 2;
    private static final int ROUND_TRIP_MS_MAX = 30;

    private final SimCluster cluster;
    private final Topics topics;
    private final Ingredients ingredients;
    private final boolean movesLeaders;
    private final long seed;
    private final int commonPercent;
    private final Map<Moment, Target> targets = new HashMap<>();
    private final MomentCounts counts = new MomentCounts();
    private final boolean isEnabled;
    private final boolean strikesLast;
    private boolean isActive;
    private boolean isRecovering;
    // The time at which the last fault of the recovery ends.
    private long healedAgainMs = -1;

    /// The strikes at one moment. Each has its own random numbers, so that leaving one moment out
    /// changes the run as little as possible.
    private final class Target {
        private final Moment moment;
        private final SplittableRandom random;
        private final boolean isPicked;
        private int hitsLeft;
        private int strikesLeft = STRIKES_PER_MOMENT_MAX;

        Target(Moment moment) {
            this.moment = moment;
            this.random = new SplittableRandom(seed + moment.name().hashCode());
            this.isPicked =
                    Moments.isRare(moment)
                            || random.nextInt(100)
                                    < (Moments.isCommon(moment) ? commonPercent : ORDINARY_PERCENT);
            this.hitsLeft = drawHits();
        }

        private int drawHits() {
            return drawSmall(
                    Moments.isRare(moment)
                            ? RARE_HITS_BETWEEN_STRIKES_MAX
                            : HITS_BETWEEN_STRIKES_MAX);
        }

        void onHit() {
            if (strikesLeft == 0 || --hitsLeft > 0) {
                return;
            }
            strikesLeft--;
            hitsLeft = drawHits();
            if (ingredients.use(moment.name(), isPicked)) {
                cluster.state.nodes().stream()
                        .filter(node -> cluster.tasks.isInTaskOf(node.machine.process()))
                        .findFirst()
                        .ifPresent(this::strikeAround);
            }
        }

        private void strikeAround(ClusterNode node) {
            cluster.note(node + " has reached " + moment.name());
            int delayMs = random.nextBoolean() ? 0 : drawSmall(ROUND_TRIP_MS_MAX);
            if (isRecovering) {
                strikeInRecovery(node, delayMs);
                return;
            }
            strike(node, delayMs);
            if (random.nextInt(3) == 0) {
                strike(node, delayMs + drawSmall(ROUND_TRIP_MS_MAX) - 1);
            }
        }

        private void strike(ClusterNode node, int delayMs) {
            if (movesLeaders && random.nextInt(8) == 0) {
                cluster.scheduleUnlessHealed(delayMs, this::moveLeader);
                return;
            }
            FaultKind kind = pick(KINDS);
            ClusterNode victim = random.nextBoolean() ? node : pick(cluster.state.nodes());
            if (delayMs == 0 && (kind == CRASH_IN_CALL || kind == DISK_ERROR)) {
                // These only prepare the disk, and so can hit the very task that is running.
                inject(kind, victim);
            } else {
                cluster.scheduleUnlessHealed(delayMs, () -> inject(kind, victim));
            }
        }

        private void strikeInRecovery(ClusterNode node, int delayMs) {
            FaultKind kind = pick(KINDS_IN_RECOVERY);
            if (delayMs == 0 && kind == CRASH_IN_CALL) {
                inject(kind, node);
            } else {
                cluster.operator.schedule(delayMs, () -> inject(kind, node));
            }
            long endsInMs = (long) delayMs + drawSmall(DOWN_IN_RECOVERY_MS_MAX);
            healedAgainMs = Math.max(healedAgainMs, cluster.clock.monotonicMs() + endsInMs);
            cluster.operator.schedule(endsInMs, cluster::heal);
        }

        private void inject(FaultKind kind, ClusterNode victim) {
            if (cluster.faults.strike(kind, victim.machine)) {
                counts.onStrike(moment);
            }
        }

        /// Requests an election or a reassignment, or cancels one.
        private void moveLeader() {
            if (!isActive || topics.partitions().isEmpty()) {
                return;
            }
            TopicPartition partition = pick(topics.partitions());
            switch (random.nextInt(3)) {
                case 0 -> topics.admin.elect(partition.topic(), partition.partition());
                case 1 -> topics.admin.reassign(partition.topic(), partition.partition());
                default -> topics.admin.reassign(partition.topic(), partition.partition(), null);
            }
        }

        private <T> T pick(List<T> values) {
            return values.get(random.nextInt(values.size()));
        }

        /// Returns a number from 1 to `max`, which is 1 in at least a third of the calls.
        private int drawSmall(int max) {
            return random.nextInt(4) == 0 ? 1 : (int) Math.pow(max + 1, random.nextDouble());
        }
    }

    public Strikes(
            SimCluster cluster,
            Topics topics,
            Scenario scenario,
            Ingredients ingredients,
            SplittableRandom random) {
        this.cluster = cluster;
        this.topics = topics;
        this.ingredients = ingredients;
        this.isEnabled = scenario.has(Trait.STRIKES);
        this.strikesLast = scenario.has(Trait.LAST_STRIKE);
        this.movesLeaders = scenario.has(Trait.TOPIC_CHANGES);
        this.seed = random.nextLong();
        this.commonPercent = 1 + random.nextInt(COMMON_PERCENT_MAX);
    }

    /// Must be called for each moment of the run, in the task that has reached it.
    public void onReached(Moment moment) {
        counts.onHit(moment);
        if (isActive || (isRecovering && Moments.isRare(moment))) {
            targets.computeIfAbsent(moment, Target::new).onHit();
        }
    }

    @Override
    public void begin() {
        isActive = isEnabled;
    }

    @Override
    public void end() {
        isActive = false;
        if (strikesLast) {
            destroyData();
        }
    }

    @Override
    public void finish() {
        isRecovering = isEnabled;
    }

    @Override
    public void checkRecovered() {
        ViolationException.check(
                cluster.clock.monotonicMs() > healedAgainMs,
                Timeline.PROGRESS,
                "a fault has interrupted the recovery");
    }

    @Override
    public long progressMs() {
        return healedAgainMs;
    }

    @Override
    public void check() {
        isRecovering = false;
    }

    /// Cuts the power of all nodes if that can lose records, or else damages a file of one broker.
    private void destroyData() {
        List<ClusterNode> brokers = new ArrayList<>(cluster.fleet.presentBrokers());
        Collections.shuffle(brokers, new SplittableRandom(seed));
        FaultKind kind =
                cluster.setup.faults.contains(POWER_CUT_OF_ALL) && !cluster.setup.layout.flushes()
                        ? POWER_CUT_OF_ALL
                        : DAMAGED_FILE;
        for (ClusterNode broker : brokers) {
            if (cluster.faults.strike(kind, broker.machine)) {
                return;
            }
        }
    }

    public MomentCounts counts() {
        return counts;
    }
}
