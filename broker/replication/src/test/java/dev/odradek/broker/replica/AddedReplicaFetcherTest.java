package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.ScriptedFollower.REPLICAS;
import static dev.odradek.broker.replica.ScriptedFollower.record;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests how a fetcher treats a replica that a reassignment is adding.
class AddedReplicaFetcherTest {
    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final ScriptedLeader leader = follower.leader;
    private final Partition partition = follower.create(0, 0);
    private final List<FollowedPartition> handedOver = new ArrayList<>();

    @Test
    void pacedFetcherHandsOverAReplicaThatHasCaughtUpWithoutReportingIt() {
        follower.fetcher =
                follower.newFetcher(new FetchPacer(follower.throttle.pace(), 2, handedOver::add));
        FollowedPartition followed = follower.follow(partition);
        follower.respond(record(0).highWatermark(2));
        assertThat(handedOver).isEmpty();

        follower.respond(record(1).highWatermark(2));

        assertThat(handedOver).containsExactly(followed);
        assertThat(leader.waiting()).isZero();
    }

    @Test
    void regularFetcherReturnsAReplicaForWhichTheLeaderDoesNotWait() {
        var followed = new FollowedPartition(partition, 0);
        followed.resumePacingWith(handedOver::add);
        follower.fetcher.add(List.of(followed));
        follower.tasks.runDue();
        follower.respond(record(0).highWatermark(9));
        follower.respond(record(1).highWatermark(9));
        assertThat(handedOver).isEmpty();

        follower.respond(record(2).highWatermark(10));

        assertThat(handedOver).containsExactly(followed);
        assertThat(leader.waiting()).isZero();
    }

    @Test
    void flushesTheCopyOnlyWhenItFirstCatchesUp() {
        beginReassignment();
        follower.follow(partition);

        follower.respond(record(0).highWatermark(1));
        follower.respond(record(1).highWatermark(2));

        assertThat(leader.offsets()).isEqualTo(Map.of(0, 2L));
        assertThat(partition.log().recoveryPoint()).isOne();
    }

    @Test
    void repeatsAFailedFlushOfTheCopyBeforeReportingItsEnd() {
        beginReassignment();
        follower.follow(partition);
        follower.disk.fail(
                DiskCall.OPEN,
                path -> path.endsWith("partition.metadata"),
                1,
                DiskError.NO_DESCRIPTORS);

        follower.respond(record(0).highWatermark(1));

        assertThat(follower.awaitRequestMs()).isEqualTo(ScriptedFollower.BACKOFF_MS);
        assertThat(partition.log().recoveryPoint()).isOne();
    }

    private void beginReassignment() {
        partition.apply(
                new PartitionRegistration(
                        REPLICAS,
                        List.of(),
                        List.of(1),
                        List.of(1),
                        List.of(2),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        1,
                        List.of(),
                        List.of()));
    }
}
