package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import dev.odradek.wire.message.AddPartitionsToTxnResponse;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import dev.odradek.wire.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The test acts as the transaction coordinator on another broker.
class AddPartitionsToTxnSenderTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 3);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final TestCluster cluster = new TestCluster().broker(2, "PLAINTEXT");
    private final AddPartitionsToTxnSender sender =
            new AddPartitionsToTxnSender(
                    1,
                    "PLAINTEXT",
                    cluster.view()::image,
                    _ -> 0,
                    new PeerChannels(peers, clock, 1),
                    1_000,
                    (_, _) -> {
                        throw new AssertionError("the coordinator is not local");
                    });

    private void electCoordinator() {
        cluster.topic(InternalTopics.TRANSACTION_STATE, TOPIC_ID)
                .partition(TOPIC_ID, 0, 2, List.of(2));
    }

    /// Submits a request and returns the list that receives its result.
    private List<Map<TopicPartition, ErrorCode>> submit(String id, TransactionSupport support) {
        var results = new ArrayList<Map<TopicPartition, ErrorCode>>();
        sender.submit(
                new ClientTransaction(id, 7, (short) 0, support), List.of(ORDERS), results::add);
        return results;
    }

    private FakePeers.Received next() {
        tasks.runDue();
        return peers.last().next();
    }

    private static List<String> ids(AddPartitionsToTxnRequest request) {
        return request.transactions().stream()
                .map(AddPartitionsToTxnTransaction::transactionalId)
                .toList();
    }

    private static AddPartitionsToTxnResult result(String id, ErrorCode error) {
        var topic = new AddPartitionsToTxnTopicResult().name(ORDERS.topic());
        topic.resultsByPartition()
                .add(
                        new AddPartitionsToTxnPartitionResult()
                                .partitionIndex(ORDERS.partition())
                                .partitionErrorCode(error.code()));
        var result = new AddPartitionsToTxnResult().transactionalId(id);
        result.topicResults().add(topic);
        return result;
    }

    @Test
    void failsWithoutCoordinator() {
        assertThat(submit("a", TransactionSupport.SUPPORTS_ABORTABLE))
                .containsExactly(Map.of(ORDERS, ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }

    @Test
    void batchesConcurrentTransactionsIntoOneRequest() {
        electCoordinator();
        var a = submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        var b = submit("b", TransactionSupport.BROKER_ADDS_PARTITIONS);
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);

        FakePeers.Received received = next();
        AddPartitionsToTxnRequest request = received.read(Apis.ADD_PARTITIONS_TO_TXN);
        assertThat(ids(request)).containsExactly("a", "b");
        assertThat(request.transactions())
                .extracting(AddPartitionsToTxnTransaction::verifyOnly)
                .containsExactly(true, false);
        var response = new AddPartitionsToTxnResponse();
        response.resultsByTransaction().add(result("b", ErrorCode.PRODUCER_FENCED));
        response.resultsByTransaction().add(result("a", ErrorCode.NONE));
        peers.last().respond(received, response);
        tasks.runDue();

        assertThat(a).containsExactly(Map.of());
        assertThat(b).containsExactly(Map.of(ORDERS, ErrorCode.INVALID_PRODUCER_EPOCH));
    }

    @Test
    void addingPartitionsToStateTopicDoesNotMoveTransactionalIds() {
        electCoordinator();
        for (int added = 1; added < 10; added++) {
            cluster.partition(TOPIC_ID, added, -1, List.of(2));
        }
        assertThat(submit("a", TransactionSupport.SUPPORTS_ABORTABLE)).isEmpty();
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);

        assertThat(ids(next().read(Apis.ADD_PARTITIONS_TO_TXN))).containsExactly("a");
    }

    @Test
    void includesTransactionalIdOncePerRequest() {
        electCoordinator();
        submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);

        assertThat(ids(respond())).containsExactly("a");
        assertThat(ids(respond())).containsExactly("a");
    }

    @Test
    void batchesTransactionsWhileARequestIsInFlight() {
        electCoordinator();
        for (String id : List.of("a", "b", "c")) {
            submit(id, TransactionSupport.BROKER_ADDS_PARTITIONS);
            tasks.runDue();
        }
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);

        assertThat(ids(respond())).containsExactly("a");
        assertThat(ids(respond())).containsExactly("b", "c");
    }

    private AddPartitionsToTxnRequest respond() {
        FakePeers.Received received = next();
        AddPartitionsToTxnRequest request = received.read(Apis.ADD_PARTITIONS_TO_TXN);
        peers.last().respond(received, new AddPartitionsToTxnResponse());
        return request;
    }

    @Test
    void mapsClusterAuthorizationFailureToInvalidTxnState() {
        electCoordinator();
        var a = submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);
        short denied = ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code();
        peers.last().respond(next(), new AddPartitionsToTxnResponse().errorCode(denied));
        tasks.runDue();

        assertThat(a).containsExactly(Map.of(ORDERS, ErrorCode.INVALID_TXN_STATE));
    }

    @Test
    void failsIfCoordinatorLacksTheListener() {
        cluster.broker(2, "OTHER");
        electCoordinator();

        assertThat(submit("a", TransactionSupport.SUPPORTS_ABORTABLE))
                .containsExactly(Map.of(ORDERS, ErrorCode.COORDINATOR_NOT_AVAILABLE));
    }

    @Test
    void failsTransactionThatTheResponseOmits() {
        electCoordinator();
        var a = submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);
        peers.last().respond(next(), new AddPartitionsToTxnResponse());
        tasks.runDue();

        assertThat(a).containsExactly(Map.of(ORDERS, ErrorCode.NETWORK_EXCEPTION));
    }

    @Test
    void fullLoopRejectsNewRequestsButSendsThoseThatItHasAccepted() {
        electCoordinator();
        submit("accepted", TransactionSupport.SUPPORTS_ABORTABLE);
        for (int i = 0; i < 1000; i++) {
            loop.execute(() -> {});
        }

        assertThat(submit("rejected", TransactionSupport.SUPPORTS_ABORTABLE))
                .containsExactly(Map.of(ORDERS, ErrorCode.NETWORK_EXCEPTION));
        tasks.runDue();
        peers.last().negotiateVersions(5, Apis.ADD_PARTITIONS_TO_TXN);
        assertThat(ids(next().read(Apis.ADD_PARTITIONS_TO_TXN))).containsExactly("accepted");
    }

    @Test
    void skipsVerificationIfCoordinatorIsTooOld() {
        electCoordinator();
        var a = submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        peers.last().negotiateVersions(3, Apis.ADD_PARTITIONS_TO_TXN);
        tasks.runDue();

        assertThat(a).containsExactly(Map.of());
    }

    @Test
    void reportsUnreachableCoordinatorAsNetworkException() {
        electCoordinator();
        var a = submit("a", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        var queued = submit("b", TransactionSupport.SUPPORTS_ABORTABLE);
        var repeated = submit("b", TransactionSupport.SUPPORTS_ABORTABLE);
        tasks.runDue();
        peers.last().disconnect(PeerEvents.DisconnectCause.REFUSED);
        tasks.runDue();

        assertThat(a).containsExactly(Map.of(ORDERS, ErrorCode.NETWORK_EXCEPTION));
        assertThat(queued).isEqualTo(a);
        assertThat(repeated).isEqualTo(a);
    }
}
