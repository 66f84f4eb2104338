package dev.odradek.broker.request.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchHandlerTest {
    private static final int FOLLOWER = 2;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final PartnerDeadlines deadlines = new PartnerDeadlines(clock);
    private ErrorCode decision = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    private long permissionChanges;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsOnlyAuthorizedReplicaFetches(boolean authorizerBlocks) {
        FetchHandler handler = handler(authorizerBlocks);
        deadlines.watch(Set.of(FOLLOWER));
        assertThat(lateMsAfterFetch(handler)).isEqualTo(1_000);
        assertThat(lateMsAfterFetch(handler)).isEqualTo(2_000);

        decision = ErrorCode.NONE;
        permissionChanges++;
        assertThat(lateMsAfterFetch(handler)).isZero();
        assertThat(lateMsAfterFetch(handler)).isZero();

        decision = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        permissionChanges++;
        assertThat(lateMsAfterFetch(handler)).isEqualTo(1_000);
    }

    /// Waits a second, and sends an incremental fetch that reads no partition.
    private long lateMsAfterFetch(FetchHandler handler) {
        tasks.runForMs(1_000);
        connection.call(
                handler, 12, new FetchRequest().replicaId(FOLLOWER).sessionId(7).sessionEpoch(1));
        return deadlines.lateMs(FOLLOWER);
    }

    private FetchHandler handler(boolean authorizerBlocks) {
        var cluster = new TestCluster();
        var hosted = new HostedPartitions(1, cluster.view(), new Partitions());
        var fetches =
                new FetchService(
                        hosted,
                        ReplicaSelector.LEADER,
                        new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                        new FetchSessions(10, 100, new Random(1)),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        clock,
                        new FetchService.Limits(1_000, 1_000));
        return new FetchHandler(
                fetches,
                null,
                new CurrentLeaders(cluster.view(), hosted),
                deadlines,
                (_, _) -> new ScriptedAuthorization(authorizerBlocks));
    }

    private final class ScriptedAuthorization implements FetchAuthorization {
        private boolean isPending;

        ScriptedAuthorization(boolean isPending) {
            this.isPending = isPending;
        }

        @Override
        public ErrorCode authorizationError(FetchKey partition, boolean isFollower) {
            if (isPending) {
                throw AuthorizationPendingException.INSTANCE;
            }
            return isFollower ? decision : ErrorCode.NONE;
        }

        @Override
        public void authorizeAsync(
                List<FetchKey> partitions, boolean isFollower, Runnable onComplete) {
            isPending = false;
            onComplete.run();
        }

        @Override
        public long changeCount() {
            return permissionChanges;
        }
    }
}
