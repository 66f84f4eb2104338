package dev.odradek.broker.forward;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.controller.ControllerApi;
import dev.odradek.controller.ControllerApi.Callers;
import dev.odradek.controller.ControllerApis;
import dev.odradek.wire.ApiKey;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Creates the handlers for requests that the active controller processes.
public final class ControllerHandlers {
    private ControllerHandlers() {}

    /// Returns a forwarding handler for each entry of [ControllerApis]. Client APIs are served on
    /// all listeners, inter-node APIs only on controller listeners.
    ///
    /// @param others the node's other handlers; APIs that they already serve are skipped
    /// @param forClients the controller channel for client requests
    /// @param forNodes the controller channel for inter-node requests
    public static List<RequestHandler<?, ?>> of(
            List<RequestHandler<?, ?>> others,
            ControllerChannel forClients,
            ControllerChannel forNodes) {
        Set<ApiKey> served = EnumSet.noneOf(ApiKey.class);
        others.forEach(handler -> served.add(handler.api().key()));
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        for (ControllerApi<?, ?> row : ControllerApis.all()) {
            if (!served.contains(row.api().key())) {
                handlers.add(
                        row.callers() == Callers.CLIENTS
                                ? new ForwardedHandler<>(
                                        row.api(), EnumSet.allOf(ListenerRole.class), forClients)
                                : new ForwardedHandler<>(
                                        row.api(), Set.of(ListenerRole.CONTROLLER), forNodes));
            }
        }
        return handlers;
    }
}
