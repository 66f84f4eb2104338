package dev.odradek.broker.peer;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.function.Consumer;

/// The way to one other node: a connection that is opened when it is first needed, and anew after
/// it has ended. Requests leave in the order they were given, and so do the answers come; any
/// number may be under way.
public interface PeerChannel extends AutoCloseable {
    /// The owner: whoever sends from here is answered without a hop.
    TaskQueue loop();

    /// Sends a request; from any thread. `onDone` is called exactly once, on [#loop].
    ///
    /// @param request built for the highest version that both sides support, or for the latest
    ///   version, which [RequestDowngrade] converts
    /// @param timeoutMs how long to wait for the answer, from now; the connection ends with a
    ///   request that is not answered in time
    <Q extends Message, R extends Message> void send(
            Api<Q, R> api, RequestForm<Q> request, int timeoutMs, Consumer<PeerOutcome<R>> onDone);

    /// Ends the connection; what is under way fails. From any thread.
    @Override
    void close();

    /// Makes a request for a version.
    ///
    /// @param <Q> the request
    @FunctionalInterface
    interface RequestForm<Q extends Message> {
        Q at(short version);

        /// Overridden by a request that embeds another, whose version must suit the peer too.
        default Q at(short version, NodeApiVersions peer) {
            return at(version);
        }
    }
}
