package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;

/// Sends requests to brokers on behalf of one user; see [NodeRequests#as].
public interface UserRequests {
    /// Sends a request without blocking. The caller must await the result.
    <Q extends Message, R extends Message> Call<R> send(int broker, Api<Q, R> api, Q request);

    /// A request in flight.
    interface Call<R> {
        /// @throws ConsoleException if there is no response
        R await(long timeoutMs);
    }
}
