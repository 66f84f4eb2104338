package dev.odradek.broker.console.cluster;

import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.CompletableFuture;

/// A request in flight, for callers that query several brokers in parallel. Every call must be
/// awaited, because a local response holds open files until it is read.
///
/// @param <R> the response type
public final class BrokerCall<R extends Message> {
    private final NodeRequests requests;
    private final int broker;
    private final CompletableFuture<Pending<R>> pending;

    /// Sends the request.
    public <Q extends Message> BrokerCall(
            NodeRequests requests, ConsoleUser user, int broker, Api<Q, R> api, Q request) {
        this.requests = requests;
        this.broker = broker;
        this.pending = requests.begin(user, broker, api, request);
    }

    /// @throws ConsoleException if there is no response
    public R await(long timeoutMs) {
        try {
            return requests.await(pending, timeoutMs);
        } catch (ConsoleException e) {
            throw e.is(ErrorCode.REQUEST_TIMED_OUT)
                    ? ConsoleException.of(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "Broker " + broker + " did not respond in time")
                    : e;
        }
    }
}
