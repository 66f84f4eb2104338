package dev.odradek.broker.simulation.sequence;

import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ProduceRequest;
import java.util.function.Consumer;

/// One request of a sequence.
///
/// @param meanwhile the action of another client or of the operator, if this request waits
record Step<Q extends Message, R extends Message>(
        Api<Q, R> api, short version, Q request, Runnable meanwhile) {

    /// Returns a request in its newest version.
    static <Q extends Message, R extends Message> Step<Q, R> of(Api<Q, R> api, Q request) {
        return of(api, api.highestVersion(), request);
    }

    static <Q extends Message, R extends Message> Step<Q, R> of(
            Api<Q, R> api, int version, Q request) {
        return new Step<>(api, (short) version, request, () -> {});
    }

    Step<Q, R> whileWaiting(Runnable action) {
        return new Step<>(api, version, request, action);
    }

    boolean hasResponse() {
        return !(request instanceof ProduceRequest produce && produce.acks() == 0);
    }

    void send(RawConnection connection, Consumer<? super R> onResponse) {
        connection.send(api, version, request, onResponse);
    }

    @Override
    public String toString() {
        return "v" + version + " " + request;
    }
}
