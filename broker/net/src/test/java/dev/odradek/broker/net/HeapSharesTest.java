package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse;
import dev.odradek.wire.message.MetadataResponse.MetadataResponseTopic;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Checks that a user's requests and responses take only its share of a 96 MiB heap. The first
/// topic of a request is a command for the handler.
class HeapSharesTest {
    private static final int VERSION = 12;
    private static final int MIB = 1 << 20;
    private static final String LONG_NAME = "x".repeat(MIB / 32);

    /// The topics of a request that takes a little over half of a user's share.
    private static final int HALF_SHARE_TOPICS = 14_000;

    private final List<String> started = new CopyOnWriteArrayList<>();
    private final Queue<Responder<MetadataResponse>> waiting = new ConcurrentLinkedQueue<>();
    private final TestNode node =
            new TestNode(NodeHeap.of(96 * MIB), new StubHandler<>(Apis.METADATA, this::handle));

    @AfterEach
    void close() throws IOException {
        completeWaiting();
        node.close();
    }

    @Test
    void unreadResponseDelaysOnlyTheCollectionsOfItsUser() throws IOException {
        RawClient slow = user("alice");
        send(slow, "collect 7");
        TestNode.await("the response is parked", () -> node.server.parkedResponseBytes() > 0);
        RawClient next = user("alice");
        send(next, "collect 1");
        TestNode.await("the next one waits", () -> node.heap.responses().waitingCount() == 1);

        RawClient other = user("bob");
        send(other, "collect 2");
        assertThat(receive(other).topics()).hasSize(2 * 32);

        closeAfter(Duration.ofSeconds(11));
        assertThat(receive(next).topics()).hasSize(32);
    }

    @Test
    void requestsBehindALongPollTakeNoHeapForResponses() throws IOException {
        RawClient client = user("alice");
        send(client, "wait");
        for (int i = 0; i < 6; i++) {
            send(client, "send 5");
        }
        TestNode.await("the poll has started", () -> !waiting.isEmpty());
        node.server.sweep();
        assertThat(node.heap.responses().usedBytes()).isZero();

        completeWaiting();
        receive(client);
        // Together, these responses exceed the user's share.
        for (int i = 0; i < 6; i++) {
            assertThat(receive(client).topics()).hasSize(5 * 32);
        }
    }

    @Test
    void responseOverASixthOfTheHeapClosesItsConnection() throws IOException {
        for (String command : List.of("send 17", "collect 17")) {
            RawClient client = user("alice");
            send(client, command);
            assertThat(client.isClosedByNode()).isTrue();
        }
        assertThat(node.closed(CloseReason.MEMORY)).isEqualTo(2);
    }

    @Test
    void requestOverAnEighthOfTheHeapIsNotParsed() throws IOException {
        RawClient client = user("alice");
        send(client, "wait", 3 * HALF_SHARE_TOPICS);

        assertThat(client.isClosedByNode()).isTrue();
        assertThat(started).isEmpty();
        assertThat(node.closed(CloseReason.MEMORY)).isOne();
    }

    @Test
    void requestWaitsForTheShareOfItsUserAndKeepsItsOrder() throws IOException {
        RawClient second = waitBehindALongPoll();
        send(second, "send 1");

        RawClient other = user("bob");
        send(other, "send 2", HALF_SHARE_TOPICS / 4);
        receive(other);
        assertThat(started).containsExactly("wait", "send 2");

        completeWaiting();
        assertThat(receive(second).topics()).isEmpty();
        assertThat(receive(second).topics()).hasSize(32);
        assertThat(started).containsExactly("wait", "send 2", "send 0", "send 1");
    }

    @Test
    void longPollThatHoldsScarceHeapIsClosed() throws IOException {
        RawClient idle = user("bob");
        send(idle, "wait", 100);
        TestNode.await("the poll has started", () -> waiting.size() == 1);
        waitBehindALongPoll();

        closeAfter(Duration.ofSeconds(31));
        completeWaiting();

        assertThat(receive(idle).topics()).isEmpty();
    }

    @Test
    void waitingRequestOfAClosedConnectionStartsIfItFits() throws IOException {
        send(user("alice"), "wait", HALF_SHARE_TOPICS * 8 / 5);
        TestNode.await("the poll has started", () -> waiting.size() == 1);
        RawClient producer = user("alice");
        send(producer, "send 0", HALF_SHARE_TOPICS / 10);
        TestNode.await("the request waits", () -> node.heap.requests().waitingCount() == 1);

        closeAfter(Duration.ofSeconds(31));

        TestNode.await("the request has started", () -> started.contains("send 0"));
    }

    /// Returns a connection whose request waits for heap.
    private RawClient waitBehindALongPoll() throws IOException {
        int before = waiting.size();
        send(user("alice"), "wait", HALF_SHARE_TOPICS);
        TestNode.await("the poll has started", () -> waiting.size() > before);
        RawClient second = user("alice");
        send(second, "send 0", HALF_SHARE_TOPICS);
        TestNode.await("the request waits", () -> node.heap.requests().waitingCount() == 1);
        return second;
    }

    private void closeAfter(Duration time) {
        node.server.sweep();
        assertThat(node.closed(CloseReason.MEMORY)).isZero();
        TestNode.await(
                "a connection is closed",
                () -> {
                    node.clock.advance(time);
                    node.server.sweep();
                    return node.closed(CloseReason.MEMORY) > 0;
                });
    }

    private void completeWaiting() {
        while (waiting.poll() instanceof Responder<MetadataResponse> reply) {
            reply.send(new MetadataResponse());
        }
    }

    private void handle(
            RequestContext context, MetadataRequest request, Responder<MetadataResponse> reply) {
        String command = String.valueOf(requireNonNull(request.topics()).getFirst().name());
        String argument = command.substring(command.indexOf(' ') + 1);
        if (command.startsWith("user")) {
            context.connection().principal(new Principal("User", argument));
            reply.send(new MetadataResponse());
            return;
        }
        started.add(command);
        if (command.equals("wait")) {
            waiting.add(reply);
        } else if (command.startsWith("collect")) {
            reply.collect(
                    IntStream.range(0, 9).boxed().toList(),
                    _ -> reply.send(response(Integer.parseInt(argument))));
        } else {
            reply.send(response(Integer.parseInt(argument)));
        }
    }

    private static MetadataResponse response(int mebibytes) {
        var topic = new MetadataResponseTopic().name(LONG_NAME.substring(1));
        return new MetadataResponse().topics(Collections.nCopies(32 * mebibytes, topic));
    }

    private RawClient user(String name) throws IOException {
        RawClient client = node.slowClient();
        send(client, "user " + name);
        receive(client);
        return client;
    }

    private static void send(RawClient client, String command) throws IOException {
        send(client, command, 0);
    }

    private static void send(RawClient client, String command, int moreTopics) throws IOException {
        var topics = new ArrayList<>(List.of(new MetadataRequestTopic().name(command)));
        topics.addAll(Collections.nCopies(moreTopics, new MetadataRequestTopic().name("topic")));
        client.send(Apis.METADATA, VERSION, 1, new MetadataRequest().topics(topics));
    }

    private static MetadataResponse receive(RawClient client) throws IOException {
        return client.receive(Apis.METADATA, VERSION, 1);
    }
}
