package dev.odradek.broker.request.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.FetchSessions;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.fetch.PipelineTags.Receipt;
import dev.odradek.broker.fetch.ReplicaSelector;
import dev.odradek.broker.liveness.FollowerFetches;
import dev.odradek.broker.liveness.LeaderDoubt;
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
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FetchHandlerTest {
    private static final int FOLLOWER = 2;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final PartnerDeadlines deadlines = new PartnerDeadlines(clock);
    private final FollowerFetches followers = new FollowerFetches(clock, id -> id == FOLLOWER);
    private ErrorCode decision = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
    private long permissionChanges;
    private boolean isStalled;
    private int authorizerCalls;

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
        if (authorizerBlocks) {
            // The fetch that starts the check still counts.
            assertThat(lateMsAfterFetch(handler)).isZero();
        }
        assertThat(lateMsAfterFetch(handler)).isEqualTo(1_000);
    }

    @Test
    void onlyAuthorizedReplicaFetchEndsDoubt() {
        FetchHandler handler = handler(false);
        var doubt = new LeaderDoubt(1, followers, () -> true);
        for (int i = 0; i < 20; i++) {
            tasks.runForMs(250);
            doubt.onCheck(clock.monotonicMs(), true);
        }

        fetch(handler);
        assertThat(doubt.appliesTo(List.of(1, FOLLOWER))).isTrue();

        decision = ErrorCode.NONE;
        permissionChanges++;
        fetch(handler);
        assertThat(doubt.appliesTo(List.of(1, FOLLOWER))).isFalse();
    }

    @Test
    void countsFetchesOfAuthorizedFollowerWhileAuthorizerStalls() {
        FetchHandler handler = handlerWithAuthorizedFollower();
        isStalled = true;

        for (int i = 0; i < 3; i++) {
            permissionChanges++;
            assertThat(lateMsAfterFetch(handler)).isZero();
        }
        assertThat(authorizerCalls).isOne();
    }

    @Test
    void countsFetchesOfAuthorizedFollowerWhileAuthorizerFails() {
        FetchHandler handler = handlerWithAuthorizedFollower();
        decision = ErrorCode.UNKNOWN_SERVER_ERROR;
        permissionChanges++;

        for (int i = 0; i < 3; i++) {
            assertThat(lateMsAfterFetch(handler)).isZero();
        }
        assertThat(authorizerCalls).isEqualTo(3);
    }

    /// A custom authorizer reports a change of permissions for every fetch.
    @Test
    void authorizesFollowerAtMostOncePerSecond() {
        FetchHandler handler = handlerWithAuthorizedFollower();

        for (int i = 0; i < 200; i++) {
            tasks.runForMs(10);
            permissionChanges++;
            fetch(handler);
        }
        assertThat(authorizerCalls).isEqualTo(2);
    }

    /// A pipelining follower does not replace a fetch that expires while it has others.
    @Test
    void expectsTheNextFetchOnlyAfterTheLastEmptyResponse() {
        deadlines.watch(Set.of(FOLLOWER));
        var follower = FollowerConnection.of(connection.state(), deadlines);
        follower.onFetch(FOLLOWER, 0, FetchAuthorization.ALLOW_ALL);
        follower.onFetch(FOLLOWER, 0, FetchAuthorization.ALLOW_ALL);

        follower.onResponse(FOLLOWER, new FetchResponse());
        tasks.runForMs(1_000);
        assertThat(deadlines.lateMs(FOLLOWER)).isZero();

        follower.onResponse(FOLLOWER, new FetchResponse());
        tasks.runForMs(1_000);
        assertThat(deadlines.lateMs(FOLLOWER)).isEqualTo(1_000);
    }

    @Test
    void doesNotAuthorizeFollowerThatIsNotRegistered() {
        var _ = send(handler(true), new FetchRequest().replicaId(9).sessionId(7).sessionEpoch(1));

        assertThat(authorizerCalls).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicaIdAloneGrantsNoSessionPipelineOrReadAhead(boolean authorizerBlocks) {
        FetchHandler handler = handler(authorizerBlocks);

        for (List<FetchTopic> topics : List.of(List.<FetchTopic>of(), onePartition())) {
            FetchResponse denied = openPipeline(handler, topics);
            assertThat(denied.sessionId()).isZero();
            assertThat(Receipt.find(denied)).isNull();
        }
        assertThat(connection.state().readAheadRequests()).isZero();
        assertThat(connection.state().isFollower()).isFalse();

        decision = ErrorCode.NONE;
        FetchResponse allowed = openPipeline(handler, onePartition());
        assertThat(allowed.sessionId()).isPositive();
        assertThat(Receipt.find(allowed)).isNotNull();
        assertThat(connection.state().readAheadRequests()).isPositive();
        assertThat(connection.state().isFollower()).isTrue();
    }

    private static List<FetchTopic> onePartition() {
        return List.of(new FetchTopic().topic("t").partitions(List.of(new FetchPartition())));
    }

    private FetchResponse openPipeline(FetchHandler handler, List<FetchTopic> topics) {
        var request = new FetchRequest().replicaId(FOLLOWER).sessionEpoch(0).topics(topics);
        new Grant(2, 0, Long.MAX_VALUE).addTo(request);
        return send(handler, request).get();
    }

    private FetchHandler handlerWithAuthorizedFollower() {
        FetchHandler handler = handler(true);
        deadlines.watch(Set.of(FOLLOWER));
        decision = ErrorCode.NONE;
        fetch(handler);
        authorizerCalls = 0;
        return handler;
    }

    private long lateMsAfterFetch(FetchHandler handler) {
        tasks.runForMs(1_000);
        fetch(handler);
        return deadlines.lateMs(FOLLOWER);
    }

    /// Sends an incremental fetch that reads no partition.
    private void fetch(FetchHandler handler) {
        var _ = send(handler, new FetchRequest().replicaId(FOLLOWER).sessionId(7).sessionEpoch(1));
    }

    private CapturingResponder<FetchResponse> send(FetchHandler handler, FetchRequest request) {
        var reply = new CapturingResponder<FetchResponse>();
        var context =
                new RequestContext((short) 12, 1, "follower", clock.nanoTime(), connection.state());
        context.loop().execute(() -> handler.handle(context, request, reply));
        tasks.runDue();
        return reply;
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
                        new FetchService.Limits(1_000, 1_000, true));
        return new FetchHandler(
                fetches,
                null,
                new CurrentLeaders(cluster.view(), hosted),
                deadlines,
                followers,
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
            authorizerCalls++;
            if (!isStalled) {
                isPending = false;
                onComplete.run();
            }
        }

        @Override
        public long changeCount() {
            return permissionChanges;
        }
    }
}
