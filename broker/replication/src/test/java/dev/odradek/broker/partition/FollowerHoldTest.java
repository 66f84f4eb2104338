package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.broker.partition.FollowerDelays.HeldFollower;
import dev.odradek.broker.partition.IsrProposals.Member;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a leader with three followers, of which broker 4 is slow.
@SuppressWarnings("NullAway.Init") // initialized in open()
class FollowerHoldTest {
    private static final int SLOW = 4;
    private static final long LAG_MS = 30_000;
    private static final List<Integer> ALL = List.of(BROKER, 2, 3, SLOW);
    private static final List<Integer> FAST = List.of(BROKER, 2, 3);

    private final Map<Integer, Long> epochs = new HashMap<>();
    private final Set<Integer> fenced = new HashSet<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Queue<List<Integer>> proposals = new ArrayDeque<>();
    private TestLogs logs;
    private FollowerDelays delays;
    private Partition partition;
    private long nowMs;
    private int partitionEpoch;

    private final BrokerStates brokers =
            new BrokerStates() {
                @Override
                public boolean isEligible(int brokerId) {
                    return isAlive(brokerId);
                }

                @Override
                public boolean isAlive(int brokerId) {
                    return !fenced.contains(brokerId);
                }

                @Override
                public long epoch(int brokerId) {
                    return epochs.getOrDefault(brokerId, 1L);
                }
            };

    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return nowMs;
                }

                @Override
                public long nanoTime() {
                    return nowMs * 1_000_000;
                }
            };

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        delays =
                new FollowerDelays(
                        clock, (_, task) -> timers.add(task), brokers, () -> 200, _ -> false);
        var context =
                new ReplicaContext(
                        BROKER,
                        clock,
                        brokers,
                        (proposal, _) ->
                                proposals.add(
                                        proposal.isr().stream().map(Member::brokerId).toList()),
                        () -> LAG_MS,
                        delays,
                        new BrokerMeters(clock),
                        RemoteTier.NONE);
        partition =
                new Partition(
                        context,
                        logs.logs.create(
                                new TopicPartition("t", 0), TOPIC_ID, LogConfig.defaults()));
        apply(BROKER, 0, ALL);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private void apply(int leader, int leaderEpoch, List<Integer> isr) {
        partition.apply(
                new PartitionRegistration(
                        ALL,
                        List.of(),
                        isr,
                        List.of(),
                        List.of(),
                        leader,
                        LeaderRecoveryState.RECOVERED,
                        leaderEpoch,
                        partitionEpoch++,
                        List.of(),
                        List.of()));
    }

    /// Appends a record, which some followers fetch at once.
    private void append(int... followers) {
        var _ = partition.append(batch("a"), AppendOrigin.CLIENT, false);
        fetch(followers);
    }

    private void fetch(int... followers) {
        long end = partition.log().logEndOffset();
        for (int id : followers) {
            var _ =
                    partition.onFollowerFetch(
                            new FollowerFetch(id, brokers.epoch(id), -1, end, 0, end));
        }
    }

    private void run(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= PauseDetector.INTERVAL_MS) {
            nowMs += PauseDetector.INTERVAL_MS;
            if (timers.poll() instanceof Runnable timer) {
                timer.run();
            }
        }
    }

    /// Holds the slow follower out, and lets it catch up.
    private void hold() {
        fetch(2, 3, SLOW);
        append(2, 3);
        run(FollowerSpeed.STALL_MS);
        assertThat(proposals.poll()).isEqualTo(FAST);
        apply(BROKER, 0, FAST);
        fetch(SLOW);
        assertThat(proposals).isEmpty();
    }

    @Test
    void commitsWithoutHeldFollowerUntilItHasKeptUp() {
        hold();
        append(2, 3);
        assertThat(partition.log().highWatermark()).isEqualTo(2);
        assertThat(delays.held()).isEqualTo(new HeldFollower(SLOW, 1));

        fetch(SLOW);
        run(FollowerSpeed.RECOVERY_MS - 500);
        assertThat(proposals).isEmpty();
        run(1_000);
        assertThat(proposals).containsExactly(ALL);

        apply(BROKER, 0, ALL);
        run(250);
        assertThat(delays.held()).isNull();
        assertThat(timers).isEmpty();
    }

    @Test
    void noticesStallOfAppendThatFollowedTheSampledOne() {
        fetch(2, 3, SLOW);
        append(2, 3);
        run(250);
        fetch(SLOW);
        append(2, 3);
        run(FollowerSpeed.STALL_MS);
        assertThat(proposals).containsExactly(FAST);
    }

    @Test
    void waitsForFollowerThatHasNotFetchedYet() {
        append(2, 3);
        run(10_000);
        fetch(SLOW);
        run(250);
        assertThat(proposals).isEmpty();
    }

    @Test
    void holdsNoFollowerOutIfTwoStall() {
        fetch(2, 3, SLOW);
        append(2);
        run(10_000);
        assertThat(proposals).isEmpty();
    }

    @Test
    void holdsNoFollowerOutWhileAMemberIsFenced() {
        fetch(2, 3, SLOW);
        append(2, 3);
        fenced.add(2);
        run(10_000);
        assertThat(proposals).isEmpty();
    }

    @Test
    void holdsNoFollowerOutDuringHandover() {
        fetch(2, 3, SLOW);
        append(2, 3);
        partition.requestHandover(false);
        run(10_000);
        assertThat(proposals).isEmpty();
    }

    @Test
    void endsAtOnceWhenAMemberLeavesEvenIfEnoughRemain() {
        hold();
        fenced.add(2);
        apply(BROKER, 0, List.of(BROKER, 3));
        assertThat(proposals).containsExactly(List.of(BROKER, 3, SLOW));
    }

    @Test
    void endsAtOnceWhenAMemberIsFenced() {
        hold();
        fenced.add(2);
        partition.checkFollowers();
        assertThat(proposals).containsExactly(ALL);
    }

    @Test
    void restartedFollowerJoinsWithoutBackoff() {
        hold();
        epochs.put(SLOW, 2L);
        run(250);
        fetch(SLOW);
        assertThat(proposals).containsExactly(ALL);
    }

    @Test
    void outlastsNewEpochOfSameLeaderOnly() {
        hold();
        apply(BROKER, 1, FAST);
        fetch(2, 3, SLOW);
        assertThat(proposals).isEmpty();

        apply(2, 2, FAST);
        apply(BROKER, 3, FAST);
        fetch(2, 3, SLOW);
        assertThat(proposals).containsExactly(ALL);
    }

    @Test
    void forgetsFollowerThatIsOutOfSyncAnyway() {
        hold();
        append(2, 3);
        run(LAG_MS + 1_000);
        assertThat(delays.held()).isNull();
        assertThat(timers).isEmpty();
    }
}
