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

/// The handlers of what the active controller decides.
public final class ControllerHandlers {
    private ControllerHandlers() {}

    /// One handler for each row of [ControllerApis] that passes the request on as it is: those of
    /// clients on all listeners, those of nodes on the controllers' alone.
    ///
    /// @param others handlers of the node; an API with one of its own there is left out
    /// @param forClients the way to the controller for what clients ask
    /// @param forNodes the same for what nodes ask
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
