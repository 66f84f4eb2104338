package dev.odradek.broker.tier.topic;

import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Sends the catalog's requests to brokers. Must be called on the catalog's queue.
interface Brokers {
    /// A connection handles one request at a time, so each kind of wait has its own.
    enum Lane {
        /// Requests that wait for replication.
        WRITE,
        /// Requests that do not wait.
        READ,
        /// Fetches that wait for new records.
        POLL
    }

    /// Prepares connections, and runs `onReady` on the queue once requests may be sent.
    void open(Runnable onReady);

    /// Sends a request, and calls `onDone` once, later, on the queue. The records of a fetch
    /// response are [dev.odradek.wire.codec.BufferedRecords] on the heap.
    <Q extends Message, R extends Message> void send(
            Lane lane, int brokerId, Api<Q, R> api, Q request, Consumer<PeerOutcome<R>> onDone);

    /// Like [#send], but ignores the outcome once `isCurrent` is false.
    ///
    /// @param onFailure receives the reason why there is no response
    default <Q extends Message, R extends Message> void call(
            Lane lane,
            int brokerId,
            Api<Q, R> api,
            Q request,
            BooleanSupplier isCurrent,
            Consumer<R> onResponse,
            Consumer<String> onFailure) {
        send(
                lane,
                brokerId,
                api,
                request,
                outcome -> {
                    if (!isCurrent.getAsBoolean()) {
                        return;
                    }
                    if (outcome instanceof PeerOutcome.Responded<R>(R response, _)) {
                        onResponse.accept(response);
                    } else {
                        onFailure.accept(reason(outcome));
                    }
                });
    }

    /// Sends a request to the active controller, and calls `onResponse` on the queue.
    void createTopics(CreateTopicsRequest request, Consumer<CreateTopicsResponse> onResponse);

    /// Abandons the requests in flight. May be called on any thread.
    void close();

    /// Describes an outcome that has no response.
    static String reason(PeerOutcome<?> outcome) {
        return outcome instanceof PeerOutcome.Failed<?> failed
                ? failed.reason()
                : "the broker does not support the request";
    }
}
