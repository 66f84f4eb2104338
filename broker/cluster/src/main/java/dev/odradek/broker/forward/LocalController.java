package dev.odradek.broker.forward;

import dev.odradek.controller.Controller;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.raft.driver.QuorumRequests;
import dev.odradek.raft.driver.RequestOrigin;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/// A channel to the controller in this process. Quorum APIs, such as voter changes, go to the local
/// metadata quorum replica instead.
public final class LocalController implements ControllerChannel {
    private static final Map<ApiKey, QuorumApi<?, ?>> QUORUM_APIS = new EnumMap<>(ApiKey.class);

    static {
        QuorumApi.ALL.forEach(row -> QUORUM_APIS.put(row.api().key(), row));
    }

    private final Controller controller;
    private final QuorumRequests quorum;
    private final String listener;

    /// @param listener the name of the listener that controllers use to reach each other
    public LocalController(Controller controller, QuorumRequests quorum, String listener) {
        this.controller = controller;
        this.quorum = quorum;
        this.listener = listener;
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
        @SuppressWarnings(
                "unchecked") // The entry for an API key has that API's request and response types.
        var row = (QuorumApi<Q, R>) QUORUM_APIS.get(api.key());
        if (row == null) {
            controller.submit(api, context, request, onResponse);
        } else {
            row.call()
                    .invoke(
                            quorum,
                            request,
                            new RequestOrigin(context.apiVersion(), listener),
                            onResponse);
        }
    }
}
