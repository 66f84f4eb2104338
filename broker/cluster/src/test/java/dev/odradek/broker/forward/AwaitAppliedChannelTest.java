package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Tests that a response is delayed until this broker has applied the metadata change that it
/// reports.
class AwaitAppliedChannelTest {
    private static final long TIMEOUT_MS = 1_000;

    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));
    private final ControllerChannel immediateChannel =
            new ControllerChannel() {
                @Override
                @SuppressWarnings("unchecked") // only topics are created here
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    reply.accept((R) new CreateTopicsResponse());
                }
            };
    private CompletableFuture<Void> applied = new CompletableFuture<>();
    private final List<Message> responses = new ArrayList<>();
    private final ControllerChannel channel =
            ControllerChannel.awaitingApplied(
                    immediateChannel, () -> applied, tasks.queue("timers", 10), TIMEOUT_MS);

    private void send() {
        channel.send(
                Apis.CREATE_TOPICS,
                ControllerContext.local((short) 7),
                new CreateTopicsRequest(),
                responses::add);
        tasks.runDue();
    }

    @Test
    void respondsOnceChangeIsApplied() {
        send();
        assertThat(responses).isEmpty();

        applied.complete(null);
        assertThat(responses).hasSize(1);
        tasks.runForMs(2 * TIMEOUT_MS);
        assertThat(responses).hasSize(1);
    }

    @Test
    void respondsImmediatelyIfAlreadyApplied() {
        applied = CompletableFuture.completedFuture(null);
        send();
        assertThat(responses).hasSize(1);
    }

    @Test
    void respondsExactlyOnceAfterTimeout() {
        send();
        tasks.runForMs(TIMEOUT_MS - 1);
        assertThat(responses).isEmpty();
        tasks.runForMs(1);
        assertThat(responses).hasSize(1);

        applied.complete(null);
        assertThat(responses).hasSize(1);
    }

    @Test
    void respondsWhenNodeShutsDown() {
        send();
        applied.completeExceptionally(new IllegalStateException("stops"));
        assertThat(responses).hasSize(1);
    }
}
