package dev.odradek.broker.health;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends single requests to brokers. No method blocks.
record BrokerCalls(PeerChannels channels, int timeoutMs) {
    /// @param response null if the request has failed
    /// @param failure the reason in that case
    record Result<R>(@Nullable R response, String failure) {}

    <Q extends Message, R extends Message> CompletableFuture<Result<R>> send(
            PeerAddress broker, Api<Q, R> api, Q request) {
        var result = new CompletableFuture<Result<R>>();
        Consumer<PeerOutcome<R>> onDone =
                outcome ->
                        result.complete(
                                switch (outcome) {
                                    case PeerOutcome.Responded<R> responded ->
                                            new Result<>(responded.response(), "");
                                    case PeerOutcome.Unsupported<R> _ ->
                                            new Result<>(null, "it does not support " + api.key());
                                    case PeerOutcome.Failed<R> failed ->
                                            new Result<>(null, failed.reason());
                                });
        channels.channel("health", broker)
                .send(
                        api,
                        PeerChannel.RequestBuilder.of(request, true).failingFast(),
                        timeoutMs,
                        onDone);
        return result;
    }
}
