package dev.odradek.broker.simulation.client;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.FindCoordinatorResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Sends requests to coordinators as Kafka's clients do: it finds the coordinator, and retries
/// until it receives a success or a non-retriable error.
public final class CoordinatorClient {
    private final ClusterClient client;
    private final ClusterClient.Connections connections;
    private final Map<Key, PeerAddress> known = new HashMap<>();

    /// A group ID or a transactional ID.
    public record Key(CoordinatorType type, String id) {}

    /// A request to a coordinator.
    ///
    /// @param error extracts the error code from the response
    public record CoordinatorCall<Q extends Message, R extends Message>(
            Api<Q, R> api, Supplier<Q> request, Function<R, Short> error) {}

    /// Receives a final response, with the broker that sent it.
    public interface ResponseHandler<R> {
        void accept(PeerAddress coordinator, ErrorCode error, R response);
    }

    public CoordinatorClient(ClusterClient client) {
        this(client, client.connections());
    }

    /// @param connections carry the requests to the coordinators
    public CoordinatorClient(ClusterClient client, ClusterClient.Connections connections) {
        this.client = client;
        this.connections = connections;
    }

    /// @param awaited whether the caller still needs the response
    /// @param onResponse not called for retriable errors
    public <Q extends Message, R extends Message> void send(
            Key key,
            CoordinatorCall<Q, R> request,
            BooleanSupplier awaited,
            ResponseHandler<R> onResponse) {
        if (!awaited.getAsBoolean()) {
            return;
        }
        Runnable retry = () -> retry(key, () -> send(key, request, awaited, onResponse));
        PeerAddress coordinator = known.get(key);
        if (coordinator == null) {
            find(key, () -> send(key, request, awaited, onResponse), retry);
            return;
        }
        connections.send(
                coordinator,
                request.api(),
                _ -> request.request().get(),
                outcome -> {
                    if (!(outcome instanceof PeerOutcome.Responded<R> responded)) {
                        retry.run();
                        return;
                    }
                    ErrorCode error = ErrorCode.of(request.error().apply(responded.response()));
                    if (error.retriable()) {
                        retry.run();
                    } else if (awaited.getAsBoolean()) {
                        onResponse.accept(coordinator, error, responded.response());
                    }
                });
    }

    /// Forgets the coordinator, and runs the next attempt after a backoff.
    public void retry(Key key, Runnable attempt) {
        known.remove(key);
        client.refresh();
        client.loop().schedule(ClusterClient.BACKOFF_MS, attempt);
    }

    private void find(Key key, Runnable onFound, Runnable retry) {
        client.send(
                client.anyBroker(),
                Apis.FIND_COORDINATOR,
                _ ->
                        new FindCoordinatorRequest()
                                .keyType((byte) key.type().id())
                                .coordinatorKeys(List.of(key.id())),
                outcome -> {
                    if (outcome
                            instanceof PeerOutcome.Responded<FindCoordinatorResponse> responded) {
                        var found = responded.response().coordinators().getFirst();
                        if (found.errorCode() == ErrorCode.NONE.code()) {
                            known.put(key, new PeerAddress(found.host(), found.port()));
                            onFound.run();
                            return;
                        }
                    }
                    retry.run();
                });
    }
}
