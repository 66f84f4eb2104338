package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.raft.driver.QuorumRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The requests that voters, observers and administrators send to the metadata quorum.
public final class QuorumHandlers {
    private QuorumHandlers() {}

    /// One handler per API and kind of listener. What administrators ask of a broker goes on to the
    /// quorum's leader.
    ///
    /// @param quorum what the quorum that this node is part of can be asked
    public static List<RequestHandler<?, ?>> of(
            QuorumRequests quorum, ControllerChannel controller) {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        for (QuorumApi<?, ?> row : QuorumApi.ALL) {
            handlers.add(new QuorumHandler<>(row, quorum));
            if (row.isForClients()) {
                handlers.add(
                        new ForwardedHandler<>(row.api(), Set.of(ListenerRole.BROKER), controller));
            }
        }
        return handlers;
    }
}
