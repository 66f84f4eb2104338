package dev.odradek.broker.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.odradek.base.json.Json;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteGroupsResponse.DeletableGroupResult;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsPartition;
import dev.odradek.wire.message.DeleteRecordsRequest.DeleteRecordsTopic;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestAuditLogTest {
    private static final Principal ALICE = new Principal("User", "alice");

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final CapturedLog log = new CapturedLog(RequestAuditLog.class.getName(), Level.INFO);
    private final StallingPool thread = new StallingPool();
    private final RequestAuditLog audit =
            new RequestAuditLog(thread, clock, () -> ClusterImage.EMPTY);
    private int connections;
    private int completed;
    private ConnectionState connection = connect(ALICE);
    private String clientId = "app-1";

    private static final class StallingPool implements WorkerPool {
        private final List<Runnable> waiting = new ArrayList<>();
        private boolean isStalled;

        @Override
        public void executeLogging(Runnable task) {
            execute(task);
        }

        @Override
        public void execute(Runnable task) {
            waiting.add(task);
            if (!isStalled) {
                close();
            }
        }

        @Override
        public String name() {
            return "audit-log";
        }

        @Override
        public void close() {
            while (!waiting.isEmpty()) {
                waiting.removeFirst().run();
            }
        }
    }

    @AfterEach
    void close() {
        log.close();
    }

    private ConnectionState connect(Principal principal) {
        String id = "connection-" + ++connections;
        var state =
                new ConnectionState(
                        id,
                        "CLIENTS",
                        ListenerRole.BROKER,
                        InetAddress.ofLiteral("10.0.0.7"),
                        tasks.queue(id, 1));
        state.principal(principal);
        return state;
    }

    private <Q extends Message, R extends Message> void handle(
            Api<Q, R> api, Q request, Consumer<Responder<R>> action) {
        var handler =
                new RequestHandler<Q, R>() {
                    @Override
                    public Api<Q, R> api() {
                        return api;
                    }

                    @Override
                    public void handle(RequestContext context, Q ignored, Responder<R> responder) {
                        action.accept(responder);
                    }
                };
        var counter =
                new Responder<R>() {
                    @Override
                    public void send(R response) {
                        completed++;
                    }

                    @Override
                    public void sendNothing() {
                        completed++;
                    }

                    @Override
                    public void closeConnection(String reason) {
                        completed++;
                    }
                };
        audit.watch(handler)
                .handle(
                        new RequestContext(api.lowestVersion(), 0, clientId, 0, connection),
                        request,
                        counter);
    }

    private <Q extends Message, R extends Message> void call(
            Api<Q, R> api, Q request, ErrorCode outcome) {
        handle(
                api,
                request,
                responder -> responder.send(api.errorReply(request, api.lowestVersion(), outcome)));
    }

    private static DeleteGroupsRequest deletion(String... groups) {
        return new DeleteGroupsRequest().groupsNames(List.of(groups));
    }

    private static DeleteGroupsRequest deletion(int groups) {
        return deletion(IntStream.range(0, groups).mapToObj(i -> "g" + i).toArray(String[]::new));
    }

    private static OffsetCommitRequest commit(String group, int partition) {
        var topic = new OffsetCommitRequestTopic().name("t");
        topic.partitions()
                .add(
                        new OffsetCommitRequestPartition()
                                .partitionIndex(partition)
                                .committedOffset(5)
                                .committedMetadata("private"));
        return new OffsetCommitRequest()
                .groupId(group)
                .generationIdOrMemberEpoch(-1)
                .topics(List.of(topic));
    }

    private void commitTimes(int count, String group, int partition) {
        for (int i = 0; i < count; i++) {
            call(Apis.OFFSET_COMMIT, commit(group, partition), ErrorCode.NONE);
        }
    }

    private static DeleteRecordsRequest purge(String name) {
        var topic = new DeleteRecordsTopic().name(name);
        topic.partitions().add(new DeleteRecordsPartition().offset(7));
        return new DeleteRecordsRequest().topics(List.of(topic));
    }

    /// Returns the lines since the last call.
    private List<String> newLines() {
        List<String> lines = List.copyOf(log.lines());
        log.lines().clear();
        return lines;
    }

    private static List<?> changesIn(String line) {
        String array = line.substring(line.indexOf(": [") + 2, line.lastIndexOf(']') + 1);
        return (List<?>) Objects.requireNonNull(Json.object("{\"a\":" + array + "}").get("a"));
    }

    @Test
    void logsEachOutcomeOfPartlyFailedRequest() {
        var response = new DeleteGroupsResponse();
        response.results()
                .add(
                        new DeletableGroupResult()
                                .groupId("b")
                                .errorCode(ErrorCode.NON_EMPTY_GROUP.code()));
        response.results().add(new DeletableGroupResult().groupId("a"));

        handle(Apis.DELETE_GROUPS, deletion("a", "b"), responder -> responder.send(response));

        String start = "Request DELETE_GROUPS by User:alice from 10.0.0.7 (client ID \"app-1\") ";
        assertThat(log.lines())
                .containsExactly(
                        start + "succeeded: [{\"group\":\"a\"}]",
                        start + "failed with NON_EMPTY_GROUP: [{\"group\":\"b\"}]");
    }

    @Test
    void failureDoesNotHideSuccessOfSameName() {
        var response = new DeleteGroupsResponse();
        for (ErrorCode outcome :
                List.of(ErrorCode.NOT_COORDINATOR, ErrorCode.NONE, ErrorCode.GROUP_ID_NOT_FOUND)) {
            response.results()
                    .add(new DeletableGroupResult().groupId("a").errorCode(outcome.code()));
        }

        handle(Apis.DELETE_GROUPS, deletion("a", "a", "a"), responder -> responder.send(response));

        assertThat(log.lines()).singleElement().asString().contains("succeeded");
    }

    @Test
    void logsRequestThatEndsWithoutResponse() {
        handle(
                Apis.DELETE_GROUPS,
                deletion("a"),
                responder -> responder.closeConnection("shutdown"));
        assertThatIllegalStateException()
                .isThrownBy(() ->
                        handle(
                                Apis.DELETE_GROUPS,
                                deletion("b"),
                                _ -> {
                                    throw new IllegalStateException();
                                }));

        assertThat(log.lines())
                .hasSize(2)
                .allMatch(line -> line.contains("failed with UNKNOWN_SERVER_ERROR"));
        assertThat(completed).as("the dispatcher responds to the second").isOne();
    }

    @Test
    void escapesAndTruncatesTextOfClient() {
        String text = "a\"\n\u001b[2J\u202e" + "x".repeat(30_000);
        connection = connect(new Principal("User", text));
        clientId = text;

        call(Apis.OFFSET_COMMIT, commit(text, 3), ErrorCode.NONE);

        assertThat(log.lines())
                .singleElement()
                .asString()
                .matches("[ -~]*")
                .hasSizeLessThan(2_000)
                .doesNotContain("private")
                .endsWith("xx...\",\"topic\":\"t\",\"partition\":3,\"offset\":5}]");
    }

    @Test
    void logsEveryChangeOfLargeRequestOnItsOwnThread() {
        thread.isStalled = true;
        call(Apis.DELETE_GROUPS, deletion(100_000), ErrorCode.NONE);
        assertThat(log.lines()).isEmpty();
        assertThat(completed).isZero();

        thread.close();

        assertThat(completed).isOne();
        assertThat(log.lines()).allMatch(line -> line.length() < 4_200);
        assertThat(
                        log.lines().stream()
                                .flatMap(line -> changesIn(line).stream())
                                .distinct()
                                .count())
                .isEqualTo(100_000);
    }

    @Test
    void countsRejectedChangesBeyondOneLine() {
        call(Apis.DELETE_GROUPS, deletion(100_000), ErrorCode.GROUP_AUTHORIZATION_FAILED);

        assertThat(log.lines())
                .singleElement()
                .satisfies(line ->
                        assertThat(line)
                                .endsWith("] and " + (100_000 - changesIn(line).size()) + " more"));
    }

    @Test
    void stalledLogDelaysResponsesOnlyOnceBacklogIsFullAndLosesNothing() {
        int requests = 10_000;
        thread.isStalled = true;
        for (int i = 0; i < requests; i++) {
            call(Apis.DELETE_GROUPS, deletion("x".repeat(100)), ErrorCode.NONE);
        }
        int completedAtOnce = completed;

        thread.close();

        assertThat(completedAtOnce)
                .isEqualTo(AuditWriter.BACKLOG_CHARS_MAX / log.lines().getFirst().length());
        assertThat(completed).isEqualTo(requests);
        assertThat(log.lines()).hasSize(requests);
    }

    @Test
    void limitsRejectionsOfEachPrincipalButNotTimeouts() {
        for (int i = 0; i < 100; i++) {
            call(Apis.DELETE_GROUPS, deletion("g" + i), ErrorCode.GROUP_AUTHORIZATION_FAILED);
        }
        assertThat(newLines()).hasSize(AuditLines.REJECTIONS_MAX);

        for (int i = 0; i < 100; i++) {
            call(Apis.DELETE_GROUPS, deletion("g" + i), ErrorCode.REQUEST_TIMED_OUT);
        }
        assertThat(newLines()).hasSize(100);

        connection = connect(new Principal("User", "bob"));
        call(Apis.DELETE_GROUPS, deletion("g"), ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(newLines()).hasSize(1);

        tasks.runForMs(AuditLines.INTERVAL_MS);
        connection = connect(ALICE);
        call(Apis.DELETE_GROUPS, deletion("g"), ErrorCode.GROUP_AUTHORIZATION_FAILED);
        assertThat(newLines()).singleElement().asString().endsWith("suppressed: 80)");
    }

    @Test
    void omitsCommitsOfMembersValidationsAndMarkersOfCoordinators() {
        call(Apis.OFFSET_COMMIT, commit("g", 0).generationIdOrMemberEpoch(1), ErrorCode.NONE);
        var creation = new CreateTopicsRequest().validateOnly(true);
        creation.topics().add(new CreateTopicsRequest.CreatableTopic().name("t"));
        call(Apis.CREATE_TOPICS, creation, ErrorCode.NONE);
        var topic = new WritableTxnMarkerTopic().name("t").partitionIndexes(List.of(0));
        var abort =
                new WriteTxnMarkersRequest()
                        .markers(List.of(new WritableTxnMarker().topics(List.of(topic))));
        for (String sender :
                List.of("transaction-markers-2", "broker-2-txn-marker-sender", "adminclient-1")) {
            clientId = sender;
            call(Apis.WRITE_TXN_MARKERS, abort, ErrorCode.NONE);
        }

        assertThat(log.lines()).singleElement().asString().contains("adminclient-1", "ABORT");
        assertThat(completed).isEqualTo(5);
    }

    @Test
    void logsContinuousCommitsOnceAnHour() {
        for (int second = 0; second < 150 * 60; second += 5) {
            commitTimes(1, "g", 0);
            tasks.runForMs(5_000);
        }

        assertThat(log.lines()).hasSize(RequestSeries.LOGGED_FIRST + 2);
        assertThat(log.lines().getLast())
                .endsWith("(request 1450 of a series that is now logged once an hour)");
    }

    @Test
    void seriesHidesNoOtherGroupPartitionOrConnectionAndEndsWithPause() {
        commitTimes(50, "g", 0);
        assertThat(newLines()).hasSize(RequestSeries.LOGGED_FIRST);

        commitTimes(1, "other", 0);
        assertThat(newLines()).hasSize(1);
        commitTimes(2, "g", 1);
        assertThat(newLines()).hasSize(1);

        ConnectionState application = connection;
        connection = connect(ALICE);
        commitTimes(1, "g", 0);
        assertThat(newLines()).hasSize(1);

        connection = application;
        tasks.runForMs(RequestSeries.PAUSE_MS);
        commitTimes(1, "g", 0);
        assertThat(newLines()).hasSize(1);
    }

    @Test
    void rejectedRequestsStartNoSeries() {
        for (int i = 0; i < 50; i++) {
            call(Apis.DELETE_RECORDS, purge("t"), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
        }
        call(Apis.DELETE_RECORDS, purge("t"), ErrorCode.NONE);

        assertThat(log.lines().getLast()).contains("succeeded");
    }

    @Test
    void continuousPurgesHideNoDeletionInOtherTopic() {
        for (int i = 0; i < 50; i++) {
            call(Apis.DELETE_RECORDS, purge("app-repartition"), ErrorCode.NONE);
        }
        assertThat(newLines()).hasSize(RequestSeries.LOGGED_FIRST);

        call(Apis.DELETE_RECORDS, purge("orders"), ErrorCode.NONE);
        assertThat(newLines())
                .singleElement()
                .asString()
                .endsWith("[{\"topic\":\"orders\",\"partition\":0,\"offset\":7}]");
    }

    @Test
    void groupForEachTaskNeitherFloodsNorHidesTool() {
        for (int i = 0; i < 3 * AuditLines.COMMITS_MAX; i++) {
            clientId = "consumer-task" + i;
            commitTimes(1, "task" + i, 0);
        }
        assertThat(newLines()).hasSize(AuditLines.COMMITS_MAX);

        clientId = "adminclient-1";
        commitTimes(1, "g", 0);
        assertThat(newLines()).hasSize(1);
    }

    @Test
    void debugLiftsLimits() {
        log.close();
        try (var debug = new CapturedLog(RequestAuditLog.class.getName(), Level.FINE)) {
            for (int i = 0; i < 50; i++) {
                commitTimes(1, "g", 0);
                call(Apis.DELETE_GROUPS, deletion("g"), ErrorCode.GROUP_AUTHORIZATION_FAILED);
            }

            assertThat(debug.lines()).hasSize(100);
        }
    }
}
