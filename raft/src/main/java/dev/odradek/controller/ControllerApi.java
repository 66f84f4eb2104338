package dev.odradek.controller;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;

/// One thing that can be asked of the active controller: a row of [ControllerApis].
///
/// @param <Q> the request
/// @param <R> the response
public final class ControllerApi<Q extends Message, R extends Message> {
    /// Whose requests these are.
    public enum Callers {
        /// Those of clients, who may ask any node: a broker passes them on.
        CLIENTS,
        /// Those of brokers and controllers, who ask the active controller themselves.
        NODES
    }

    /// Decides on a request.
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
