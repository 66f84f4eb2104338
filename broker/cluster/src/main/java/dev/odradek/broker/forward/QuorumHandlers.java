package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.raft.driver.QuorumRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Creates the handlers for requests from voters, observers and administrators to the metadata
/// quorum.
public final class QuorumHandlers {
    private QuorumHandlers() {}

    /// Returns one handler per API and listener role. Admin requests received by a broker are
    /// forwarded to the quorum leader.
    ///
    /// @param quorum this node's replica of the metadata quorum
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
