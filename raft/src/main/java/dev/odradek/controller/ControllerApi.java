package dev.odradek.controller;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;

/// An API of the active controller: one entry of [ControllerApis].
///
/// @param <Q> the request
/// @param <R> the response
public final class ControllerApi<Q extends Message, R extends Message> {
    /// The senders of an API's requests.
    public enum Callers {
        /// Clients, which may send the request to any node; a broker forwards it.
        CLIENTS,
        /// Brokers and controllers, which send the request directly to the active controller.
        NODES
    }

    /// Computes the decision for a request.
    interface Operation<Q, R> {
        Decision<R> decide(
                Controls controls, ClusterView view, ControllerContext context, Q request);
    }

    private final Api<Q, R> api;
    private final Callers callers;
    private final Operation<Q, R> operation;

    ControllerApi(Api<Q, R> api, Callers callers, Operation<Q, R> operation) {
        this.api = api;
        this.callers = callers;
        this.operation = operation;
    }

    public Api<Q, R> api() {
        return api;
    }

    public Callers callers() {
        return callers;
    }

    Operation<Q, R> operation() {
        return operation;
    }
}
