package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests transactions on a whole node, with the requests that clients before 4.0 send.
class ServerTransactionsTest {
    private static final String ID = "x";
    private static final String GROUP = "g";

    private interface Call<R> {
        R send() throws IOException;
    }

    /// Repeats a request until the response is as expected. The first request triggers the creation
    /// of the internal topic, and markers are written after the response, so both take a moment.
    private static <R> R until(Predicate<R> expected, Call<R> call) throws IOException {
        long deadlineNanos = System.nanoTime() + 20_000_000_000L;
        R response = call.send();
        while (!expected.test(response) && System.nanoTime() < deadlineNanos) {
            response = call.send();
        }
        assertThat(response).matches(expected);
        return response;
    }

    private static RunningNode node(Path root) throws Exception {
        return new RunningNode(root)
                .with("offsets.topic.num.partitions", "1")
                .with("offsets.topic.replication.factor", "1")
                .with("transaction.state.log.num.partitions", "2")
                .with("transaction.state.log.replication.factor", "1")
                .with("transaction.state.log.min.isr", "1")
                .format();
    }

    private static Uuid createTopic(RunningNode node) throws IOException {
        var create = new CreateTopicsRequest().timeoutMs(20_000);
        create.topics()
                .add(
                        new CreateTopicsRequest.CreatableTopic()
                                .name("t")
                                .numPartitions(1)
                                .replicationFactor((short) 1));
        return node.call(Apis.CREATE_TOPICS, 7, create).topics().getFirst().topicId();
    }

    private static void awaitCoordinator(RunningNode node, int keyType, String key)
            throws IOException {
        var find = new FindCoordinatorRequest().keyType((byte) keyType);
        find.coordinatorKeys().add(key);
        until(
                found -> found.coordinators().getFirst().errorCode() == 0,
                () -> node.call(Apis.FIND_COORDINATOR, 4, find));
    }

    private static InitProducerIdResponse init(RunningNode node, int timeoutMs) throws IOException {
        awaitCoordinator(node, 1, ID);
        var request =
                new InitProducerIdRequest().transactionalId(ID).transactionTimeoutMs(timeoutMs);
        return until(
                response -> response.errorCode() == 0,
                () -> node.call(Apis.INIT_PRODUCER_ID, 4, request));
    }

    private static void add(RunningNode node, InitProducerIdResponse producer) throws IOException {
        var topic =
                new AddPartitionsToTxnRequest.AddPartitionsToTxnTopic()
                        .name("t")
                        .partitions(List.of(0));
        var added =
                node.call(
                        Apis.ADD_PARTITIONS_TO_TXN,
                        3,
                        new AddPartitionsToTxnRequest()
                                .v3AndBelowTransactionalId(ID)
                                .v3AndBelowProducerId(producer.producerId())
                                .v3AndBelowProducerEpoch(producer.producerEpoch())
                                .v3AndBelowTopics(List.of(topic)));
        assertThat(
                        added.resultsByTopicV3AndBelow()
                                .getFirst()
                                .resultsByPartition()
                                .getFirst()
                                .partitionErrorCode())
                .isZero();
    }

    private static ErrorCode end(RunningNode node, InitProducerIdResponse producer)
            throws IOException {
        var request =
                new EndTxnRequest()
                        .transactionalId(ID)
                        .producerId(producer.producerId())
                        .producerEpoch(producer.producerEpoch())
                        .committed(true);
        return ErrorCode.of(node.call(Apis.END_TXN, 4, request).errorCode());
    }

    private static String state(RunningNode node) throws IOException {
        return node.call(
                        Apis.DESCRIBE_TRANSACTIONS,
                        0,
                        new DescribeTransactionsRequest().transactionalIds(List.of(ID)))
                .transactionStates()
                .getFirst()
                .transactionState();
    }

    private static long endOffset(RunningNode node) throws IOException {
        var topic = new ListOffsetsRequest.ListOffsetsTopic().name("t");
        topic.partitions().add(new ListOffsetsRequest.ListOffsetsPartition().timestamp(-1));
        var request = new ListOffsetsRequest().replicaId(-1);
        request.topics().add(topic);
        return node.call(Apis.LIST_OFFSETS, 7, request)
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .offset();
    }

    private static TxnOffsetCommitRequest offsetCommit(InitProducerIdResponse producer) {
        return new TxnOffsetCommitRequest()
                .transactionalId(ID)
                .groupId(GROUP)
                .producerId(producer.producerId())
                .producerEpoch(producer.producerEpoch());
    }

    private static ErrorCode commitOffset(
            RunningNode node, int version, InitProducerIdResponse producer) throws IOException {
        var partition = new TxnOffsetCommitRequestPartition().committedOffset(5);
        TxnOffsetCommitRequest request = offsetCommit(producer);
        request.topics()
                .add(new TxnOffsetCommitRequestTopic().name("t").partitions(List.of(partition)));
        var response = node.call(Apis.TXN_OFFSET_COMMIT, version, request);
        return ErrorCode.of(response.topics().getFirst().partitions().getFirst().errorCode());
    }

    private static OffsetFetchResponseGroup stableOffsets(RunningNode node) throws IOException {
        var request = new OffsetFetchRequest().requireStable(true);
        request.groups().add(new OffsetFetchRequestGroup().groupId(GROUP).topics(null));
        return until(
                group -> group.errorCode() == 0,
                () -> node.call(Apis.OFFSET_FETCH, 8, request).groups().getFirst());
    }

    /// Version 5 would add the group to a transaction by itself; earlier versions only verify.
    @Test
    void rejectsOffsetCommitAfterTheTransactionTimedOut(@TempDir Path root) throws Exception {
        try (var node = node(root).start()) {
            createTopic(node);
            awaitCoordinator(node, 0, GROUP);
            assertThat(stableOffsets(node).topics()).isEmpty();
            InitProducerIdResponse producer = init(node, 1);
            var addOffsets =
                    new AddOffsetsToTxnRequest()
                            .transactionalId(ID)
                            .producerId(producer.producerId())
                            .producerEpoch(producer.producerEpoch())
                            .groupId(GROUP);
            assertThat(node.call(Apis.ADD_OFFSETS_TO_TXN, 3, addOffsets).errorCode()).isZero();
            until("CompleteAbort"::equals, () -> state(node));

            for (int version : List.of(0, 3, 4, 5)) {
                assertThat(commitOffset(node, version, producer))
                        .as("version %d", version)
                        .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
            }

            assertThat(state(node)).isEqualTo("CompleteAbort");
            assertThat(stableOffsets(node).topics()).isEmpty();
        }
    }

    @Test
    void commitsOffsetsByTopicId(@TempDir Path root) throws Exception {
        try (var node = node(root).start()) {
            Uuid known = createTopic(node);
            Uuid unknown = new Uuid(4, 2);
            awaitCoordinator(node, 0, GROUP);
            assertThat(stableOffsets(node).topics()).isEmpty();
            InitProducerIdResponse producer = init(node, 60_000);
            var partitions =
                    List.of(
                            new TxnOffsetCommitRequestPartition().committedOffset(5),
                            new TxnOffsetCommitRequestPartition().partitionIndex(1));
            TxnOffsetCommitRequest request = offsetCommit(producer);
            for (Uuid id : List.of(known, unknown)) {
                request.topics()
                        .add(new TxnOffsetCommitRequestTopic().topicId(id).partitions(partitions));
            }

            assertThat(errors(node.call(Apis.TXN_OFFSET_COMMIT, 6, request)))
                    .containsExactlyInAnyOrder(
                            tuple(known, 0, ErrorCode.NONE),
                                    tuple(known, 1, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION),
                            tuple(unknown, 0, ErrorCode.UNKNOWN_TOPIC_ID),
                                    tuple(unknown, 1, ErrorCode.UNKNOWN_TOPIC_ID));
            request.memberId("stranger").generationIdOrMemberEpoch(1);
            assertThat(errors(node.call(Apis.TXN_OFFSET_COMMIT, 6, request)))
                    .contains(tuple(known, 0, ErrorCode.UNKNOWN_MEMBER_ID));

            assertThat(end(node, producer)).isEqualTo(ErrorCode.NONE);
            until("CompleteCommit"::equals, () -> state(node));
            assertThat(
                            stableOffsets(node)
                                    .topics()
                                    .getFirst()
                                    .partitions()
                                    .getFirst()
                                    .committedOffset())
                    .isEqualTo(5);
        }
    }

    private static Stream<Tuple> errors(TxnOffsetCommitResponse response) {
        return response.topics().stream()
                .flatMap(topic ->
                        topic.partitions().stream()
                                .map(each ->
                                        tuple(
                                                topic.topicId(),
                                                each.partitionIndex(),
                                                ErrorCode.of(each.errorCode()))));
    }

    @Test
    void commitsTransactionAndRetainsTransactionalIdAcrossRestart(@TempDir Path root)
            throws Exception {
        try (var node = node(root).start()) {
            createTopic(node);
            InitProducerIdResponse first = init(node, 60_000);

            add(node, first);
            assertThat(state(node)).isEqualTo("Ongoing");
            assertThat(end(node, first)).isEqualTo(ErrorCode.NONE);
            until("CompleteCommit"::equals, () -> state(node));
            // The log contains only the commit marker.
            assertThat(endOffset(node)).isEqualTo(1);

            node.restart();
            InitProducerIdResponse second = init(node, 60_000);
            assertThat(second.producerId()).isEqualTo(first.producerId());
            assertThat(second.producerEpoch()).isEqualTo((short) (first.producerEpoch() + 1));
            assertThat(end(node, first)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        }
    }
}
