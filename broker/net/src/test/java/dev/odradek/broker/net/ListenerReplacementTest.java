package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenerReplacementTest {
    private final TestNode node = new TestNode();

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void removalClosesOnlyThatListenersConnections() throws Exception {
        replace(Set.of(), listener("EXTRA", 0));
        RawClient extra = served(node.client("EXTRA"));
        RawClient other = served(node.client());
        assertThat(node.server.meters().listeners()).containsKey("EXTRA");

        replace(Set.of("EXTRA"));

        assertThat(extra.isClosedByNode()).isTrue();
        assertThat(node.server.meters().listeners()).doesNotContainKey("EXTRA");
        served(other);
    }

    @Test
    void newListenerTakesOverThePortOfARemovedOne() throws Exception {
        int port = node.server.port("CLIENTS");

        node.server.checkListeners(Set.of("CLIENTS"), List.of(listener("EXTRA", port)));
        replace(Set.of("CLIENTS"), listener("EXTRA", port));

        assertThat(node.server.port("EXTRA")).isEqualTo(port);
        served(node.client("EXTRA"));
    }

    @Test
    void failedReplacementKeepsListenersAndConnections() throws Exception {
        RawClient before = served(node.client());
        ListenerBinding takesOver = listener("EXTRA", node.server.port("CLIENTS"));
        ListenerBinding conflicts = listener("OTHER", node.server.port("PEERS"));

        assertThatThrownBy(() -> replace(Set.of("CLIENTS"), takesOver, conflicts))
                .isInstanceOf(BindFailedException.class)
                .hasMessageContaining("OTHER")
                .hasMessageContaining("already in use");

        served(before);
        served(node.client());
        assertThat(node.server.meters().listeners())
                .containsOnlyKeys("CLIENTS", "PEERS", "CONTROLLER");
    }

    @Test
    void listenerAddedToASuspendedBrokerWaitsUntilItServesAgain() throws Exception {
        node.server.suspend(ListenerRole.BROKER);
        replace(Set.of(), listener("EXTRA", 0));
        node.server.rejectConnections(ListenerRole.BROKER);
        assertThat(node.client("EXTRA").isClosedByNode()).isTrue();

        node.server.serve(ListenerRole.BROKER);

        served(node.client("EXTRA"));
    }

    private void replace(Set<String> removed, ListenerBinding... added) throws BindFailedException {
        node.server.replaceListeners(removed, List.of(added), () -> {});
    }

    private static ListenerBinding listener(String name, int port) {
        return new ListenerBinding(name, "127.0.0.1", port, ListenerRole.BROKER, false);
    }

    /// Asserts that the node responds to the client.
    private static RawClient served(RawClient client) throws IOException {
        client.send(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
        assertThat(client.receive(Apis.API_VERSIONS, 0, 1).errorCode()).isZero();
        return client;
    }
}
