package dev.odradek.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.MessageWriter;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.RequestHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestDispatcherTest {
    private static final short VERSION = 0;

    /// A handler that throws the given error.
    private record ThrowingHandler(Error error)
            implements RequestHandler<ListGroupsRequest, ListGroupsResponse> {
        @Override
        public Api<ListGroupsRequest, ListGroupsResponse> api() {
            return Apis.LIST_GROUPS;
        }

        @Override
        public void handle(
                RequestContext context,
                ListGroupsRequest request,
                Responder<ListGroupsResponse> reply) {
            throw error;
        }
    }

    private final RecordingSlot slot = new RecordingSlot();

    private void dispatch(Error thrown) {
        var tasks = new SimTasks(new SimClock(), new Random(1));
        var dispatcher = new RequestDispatcher(List.of(new ThrowingHandler(thrown)));
        ByteBuf frame = Unpooled.buffer();
        var writer = new MessageWriter(frame);
        new RequestHeader()
                .requestApiKey(Apis.LIST_GROUPS.key().id())
                .requestApiVersion(VERSION)
                .clientId("client")
                .write(writer, Apis.LIST_GROUPS.requestHeaderVersion(VERSION));
        new ListGroupsRequest().write(writer, VERSION);
        dispatcher.dispatch(new TestConnection(tasks, ListenerRole.BROKER).state(), frame, 0, slot);
    }

    @ParameterizedTest
    @ValueSource(classes = {NoClassDefFoundError.class, StackOverflowError.class})
    void respondsWithErrorWhenHandlerThrowsError(Class<? extends Error> kind) throws Exception {
        dispatch(kind.getConstructor(String.class).newInstance("planted"));

        assertThat(slot.responses)
                .singleElement()
                .satisfies(response ->
                        assertThat(((ListGroupsResponse) response.body()).errorCode())
                                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code()));
        assertThat(slot.closed).isEmpty();
    }

    @Test
    void closesConnectionWhenHandlerRunsOutOfMemory() {
        dispatch(new OutOfMemoryError("planted"));

        assertThat(slot.closed).containsExactly(CloseReason.MEMORY);
    }
}
