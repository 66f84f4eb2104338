package dev.odradek.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ErrorResponseTest {

    private static final ErrorCode ERROR = ErrorCode.UNKNOWN_SERVER_ERROR;

    static List<Api<?, ?>> apis() {
        return Apis.all();
    }

    @ParameterizedTest
    @MethodSource("apis")
    <Q extends Message, R extends Message> void buildsErrorResponseForEveryApiVersion(
            Api<Q, R> api) {
        MessagePair pair = requestPair(api);
        for (short version = api.lowestVersion(); version <= api.highestVersion(); version++) {
            boolean reported = false;
            for (int round = 0; round < 20; round++) {
                Message filled = pair.newOurs();
                new TwinFiller(new Random(round), false)
                        .fill(filled, pair.newTheirs(), pair.schema(version));
                Q request =
                        api.readRequest(
                                new MessageReader(
                                        Unpooled.wrappedBuffer(MessagePair.write(filled, version))),
                                version);

                ByteBuf body = Unpooled.buffer();
                R errorResponse = api.errorReply(request, version, ERROR);
                errorResponse.write(new MessageWriter(body), version);

                if (api.key() == ApiKey.ALTER_CONFIGS) {
                    // Kafka's class cannot read two results for the same resource, which random
                    // requests can contain.
                    reported = true;
                    continue;
                }
                AbstractResponse response =
                        AbstractResponse.parseResponse(
                                ApiKeys.forId(api.key().id()),
                                new org.apache.kafka.common.protocol.ByteBufferAccessor(
                                        body.nioBuffer()),
                                version);
                boolean hasError = response.errorCounts().containsKey(Errors.UNKNOWN_SERVER_ERROR);
                if (hasError) {
                    assertThat(errorResponse.hasErrorCode(ERROR.code()))
                            .as("%s", errorResponse)
                            .isTrue();
                    assertThat(errorResponse.hasErrorCode(ErrorCode.NOT_CONTROLLER.code()))
                            .isFalse();
                }
                reported |= hasError;
            }
            if (api.key() == ApiKey.DESCRIBE_LOG_DIRS && version < 3) {
                // These versions report errors only per directory, and the response lists no
                // directory.
                continue;
            }
            if (api.key() == ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS) {
                // Kafka's class counts only per-user errors, not the top-level error.
                continue;
            }
            assertThat(reported).as("%s v%s reports the error", api, version).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("legacyApis")
    <Q extends Message, R extends Message> void errorResponseSurvivesEveryLegacyVersion(
            Api<Q, R> api) {
        MessagePair pair = requestPair(api);
        short current = api.lowestVersion();
        for (short version = api.lowestLegacyVersion(); version < current; version++) {
            for (int seed = 0; seed < 5; seed++) {
                Message filled = pair.newOurs();
                new TwinFiller(new Random(seed), false)
                        .fill(filled, pair.newTheirs(), pair.schema(current));
                Q request =
                        api.readRequest(
                                new MessageReader(
                                        Unpooled.wrappedBuffer(MessagePair.write(filled, current))),
                                current);

                assertThat(deliversError(api, request, version))
                        .as("%s v%s", api, version)
                        .isEqualTo(deliversError(api, request, current));
            }
        }
    }

    private static <Q extends Message, R extends Message> boolean deliversError(
            Api<Q, R> api, Q request, short version) {
        byte[] sent = MessagePair.write(api.errorReply(request, version, ERROR), version);
        return api.readResponse(new MessageReader(Unpooled.wrappedBuffer(sent)), version)
                .hasErrorCode(ERROR.code());
    }

    static List<Api<?, ?>> legacyApis() {
        return apis().stream()
                .filter(api -> api.lowestLegacyVersion() < api.lowestVersion())
                .toList();
    }

    private static MessagePair requestPair(Api<?, ?> api) {
        return MessagePair.all().stream()
                .filter(pair -> pair.toString().endsWith("Request"))
                .filter(pair -> pair.newOurs().apiKey() == api.key().id())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void produceErrorResponseListsEveryPartition() {
        ProduceRequest request = new ProduceRequest();
        request.topicData()
                .add(
                        new ProduceRequest.TopicProduceData()
                                .name("t")
                                .partitionData(
                                        List.of(
                                                new ProduceRequest.PartitionProduceData().index(3),
                                                new ProduceRequest.PartitionProduceData()
                                                        .index(7))));

        ProduceResponse errorResponse =
                Apis.PRODUCE.errorReply(request, (short) 12, ErrorCode.NOT_LEADER_OR_FOLLOWER);

        ProduceResponse.PartitionProduceResponse three =
                new ProduceResponse.PartitionProduceResponse()
                        .index(3)
                        .errorCode((short) 6)
                        .baseOffset(-1);
        ProduceResponse.PartitionProduceResponse seven =
                new ProduceResponse.PartitionProduceResponse()
                        .index(7)
                        .errorCode((short) 6)
                        .baseOffset(-1);
        assertThat(errorResponse.responses())
                .containsExactly(
                        new ProduceResponse.TopicProduceResponse()
                                .name("t")
                                .partitionResponses(List.of(three, seven)));
    }

    @Test
    void fetchErrorResponseHasTopLevelError() {
        assertThat(Apis.FETCH.errorReply(new FetchRequest(), (short) 18, ERROR).errorCode())
                .isEqualTo((short) -1);
    }
}
