package dev.odradek.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fetch.FetchContext.PartitionRead;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class FetchContextTest {
    private FetchSessions sessions = new FetchSessions(10, 100, new Random(5));
    private final long[] highWatermarks = new long[4];
    private final ErrorCode[] errors = {
        ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NONE, ErrorCode.NONE
    };
    private final boolean[] records = new boolean[4];

    private static FetchRequest request(int id, int epoch, int... partitions) {
        var request = new FetchRequest().sessionId(id).sessionEpoch(epoch);
        if (partitions.length > 0) {
            var topic = new FetchRequest.FetchTopic().topic("t");
            for (int partition : partitions) {
                topic.partitions()
                        .add(
                                new FetchRequest.FetchPartition()
                                        .partition(partition)
                                        .partitionMaxBytes(100));
            }
            request.topics().add(topic);
        }
        return request;
    }

    @Test
    void sessionsStayWithinTheirHeap() {
        // Room for four partitions.
        sessions = new FetchSessions(10, 100, 1_100, new Random(5));
        int large = respond(request(0, 0, 0, 1, 2)).sessionId();
        assertThat(respond(request(0, 0, 0, 1)).sessionId()).as("without a session").isZero();
        assertThat(respond(request(large, 1, 3)).sessionId()).isEqualTo(large);

        int small = respond(request(0, 0, 0)).sessionId();
        assertThat(error(respond(request(large, 2))))
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);

        int idle = respond(request(0, 0, 0, 1)).sessionId();
        assertThat(error(respond(request(small, 1, 1, 2))))
                .as("a session that outgrows the room")
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);

        var later = FetchContext.open(sessions, request(0, 0, 0, 1, 2), null, false, false, 0, 101);
        assertThat(respond(later).sessionId()).isPositive();
        assertThat(sessions.get(idle)).isNull();
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "TOPIC_AUTHORIZATION_FAILED",
                "UNKNOWN_TOPIC_OR_PARTITION",
                "UNKNOWN_TOPIC_ID"
            })
    void consumerThatCanReadNoPartitionGetsNoSession(ErrorCode error) {
        errors[0] = error;

        assertThat(respond(request(0, 0, 0)).sessionId()).isZero();
        assertThat(respond(request(0, 0)).sessionId()).isZero();
    }

    /// The cache has one slot, or heap for three partitions.
    @ParameterizedTest
    @CsvSource({"1, 10000", "10, 800"})
    void sessionWithAnUnknownPartitionYieldsToOthers(int slots, long heapBytes) {
        sessions = new FetchSessions(slots, 100, heapBytes, new Random(5));
        errors[1] = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        int padded = respond(request(0, 0, 0)).sessionId();
        assertThat(respond(request(padded, 1, 1)).sessionId()).isEqualTo(padded);

        assertThat(respond(request(0, 0, 2, 3)).sessionId()).isPositive();

        assertThat(sessions.get(padded)).isNull();
        assertThat(respond(request(0, 0, 0, 1, 2)).sessionId()).isZero();
    }

    @Test
    void sessionIsProtectedAgainOnceItsPartitionsAreKnownOrForgotten() {
        errors[1] = errors[2] = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        int id = respond(request(0, 0, 0, 1, 2)).sessionId();
        errors[1] = ErrorCode.NONE;
        FetchRequest forgetting = request(id, 1);
        forgetting
                .forgottenTopicsData()
                .add(new FetchRequest.ForgottenTopic().topic("t").partitions(List.of(2)));

        respond(forgetting);

        assertThat(sessions.get(id)).isNotNull().matches(session -> !session.isExpendable());
    }

    private FetchContext open(FetchRequest request) {
        return FetchContext.open(sessions, request, null, false, false, 0, 0);
    }

    private FetchResponse respond(FetchRequest request) {
        return respond(open(request));
    }

    private FetchResponse respond(FetchContext context) {
        List<PartitionRead> reads = new ArrayList<>();
        for (SessionPartition wanted : context.partitions(ReadBound.HIGH_WATERMARK)) {
            int index = wanted.key().partition();
            var data =
                    new PartitionData()
                            .partitionIndex(index)
                            .errorCode(errors[index].code())
                            .highWatermark(highWatermarks[index])
                            .records(
                                    records[index]
                                            ? new BufferedRecords(
                                                    Unpooled.wrappedBuffer(new byte[10]))
                                            : BufferedRecords.EMPTY);
            reads.add(new PartitionRead(wanted, data, null));
        }
        return context.buildResponse(reads, ReadBound.HIGH_WATERMARK);
    }

    private static List<Integer> partitionsIn(FetchResponse response) {
        List<Integer> partitions = new ArrayList<>();
        response.responses()
                .forEach(topic ->
                        topic.partitions().forEach(p -> partitions.add(p.partitionIndex())));
        return partitions;
    }

    private static ErrorCode error(FetchResponse response) {
        return ErrorCode.of(response.errorCode());
    }

    @Test
    void incrementalResponseContainsOnlyChangedPartitions() {
        var full = respond(request(0, 0, 0, 1));
        assertThat(partitionsIn(full)).containsExactly(0, 1);
        int id = full.sessionId();
        assertThat(id).isPositive();

        assertThat(partitionsIn(respond(request(id, 1)))).isEmpty();
        highWatermarks[1] = 7;
        assertThat(partitionsIn(respond(request(id, 2)))).containsExactly(1);
        assertThat(partitionsIn(respond(request(id, 3)))).isEmpty();
    }

    @Test
    void repeatsErrorAndReportsRecovery() {
        int id = respond(request(0, 0, 0, 1)).sessionId();
        errors[0] = ErrorCode.NOT_LEADER_OR_FOLLOWER;

        assertThat(partitionsIn(respond(request(id, 1)))).containsExactly(0);
        assertThat(partitionsIn(respond(request(id, 2)))).containsExactly(0);
        errors[0] = ErrorCode.NONE;
        assertThat(partitionsIn(respond(request(id, 3)))).containsExactly(0);
        assertThat(partitionsIn(respond(request(id, 4)))).isEmpty();
    }

    @Test
    void partitionsAreAddedAndForgotten() {
        int id = respond(request(0, 0, 0)).sessionId();

        assertThat(partitionsIn(respond(request(id, 1, 2)))).containsExactly(2);
        var forget = request(id, 2, 3);
        forget.forgottenTopicsData()
                .add(new FetchRequest.ForgottenTopic().topic("t").partitions(List.of(0)));
        assertThat(open(forget).partitions(ReadBound.HIGH_WATERMARK))
                .extracting(p -> p.key().partition())
                .containsExactly(2, 3);
    }

    @Test
    void closesSessionWithoutPartitions() {
        int id = respond(request(0, 0, 0)).sessionId();
        var forget = request(id, 1);
        forget.forgottenTopicsData()
                .add(new FetchRequest.ForgottenTopic().topic("t").partitions(List.of(0)));

        assertThat(respond(forget).sessionId()).isZero();
        assertThat(sessions.size()).isZero();
    }

    @Test
    void movesServedPartitionsToEnd() {
        int id = respond(request(0, 0, 0, 1, 2)).sessionId();
        records[0] = true;

        respond(request(id, 1));

        assertThat(open(request(id, 2)).partitions(ReadBound.HIGH_WATERMARK))
                .extracting(p -> p.key().partition())
                .containsExactly(1, 2, 0);
    }

    @Test
    void rejectsInvalidSessionIdEpochOrTopicIdMode() {
        assertThat(error(respond(request(0, 5, 0))))
                .isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(error(respond(request(99, 1)))).isEqualTo(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        int id = respond(request(0, 0, 0)).sessionId();
        assertThat(error(respond(request(id, 2)))).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        var byId = FetchContext.open(sessions, request(id, 1), null, true, false, 0, 0);
        assertThat(error(respond(byId))).isEqualTo(ErrorCode.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(error(respond(request(id, 1)))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void failsFetchSupersededByLaterRequest() {
        int id = respond(request(0, 0, 0)).sessionId();
        FetchContext parked = open(request(id, 1));

        assertThat(error(respond(request(id, 2)))).isEqualTo(ErrorCode.NONE);

        assertThat(error(respond(parked))).isEqualTo(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void fullRequestClosesExistingSession() {
        int id = respond(request(0, 0, 0)).sessionId();

        int next = respond(request(id, 0, 0)).sessionId();
        assertThat(next).isPositive().isNotEqualTo(id);
        assertThat(respond(request(next, -1, 0)).sessionId()).isZero();

        assertThat(sessions.size()).isZero();
    }
}
