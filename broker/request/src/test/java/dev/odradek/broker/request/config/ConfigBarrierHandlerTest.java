package dev.odradek.broker.request.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConfigBarrierHandlerTest {
    private final CompletableFuture<Void> inEffect = new CompletableFuture<>();
    private final SimTasks tasks = new SimTasks(new SimClock(), new Random(1));

    /// Records when its response is built.
    private record Describe(long entries, List<Long> built)
            implements RequestHandler<DescribeConfigsRequest, DescribeConfigsResponse> {
        @Override
        public Api<DescribeConfigsRequest, DescribeConfigsResponse> api() {
            return Apis.DESCRIBE_CONFIGS;
        }

        @Override
        public void handle(
                RequestContext context,
                DescribeConfigsRequest request,
                Responder<DescribeConfigsResponse> responder) {
            responder.build(
                    entries,
                    () -> {
                        built.add(entries);
                        responder.send(new DescribeConfigsResponse());
                    });
        }
    }

    @Test
    void largeResponseTakesNoTurnWhileItWaits() {
        var describe = new Describe(LargeResponses.ENTRIES_ON_LOOP_MAX + 1, new ArrayList<>());
        var handler = new ConfigBarrierHandler<>(describe, () -> inEffect);

        var responder =
                new TestConnection(tasks, ListenerRole.BROKER)
                        .start(handler, 4, new DescribeConfigsRequest());

        assertThat(describe.built()).isEmpty();
        inEffect.complete(null);
        tasks.runDue();
        assertThat(responder.get().results()).isEmpty();
    }

    @Test
    void respondsOnceChangeIsInEffect() {
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
        var alter =
                new AlterConfigsHandler(
                        () -> config, () -> ClusterImage.EMPTY, ControllerChannel.NONE);
        var handler = new ConfigBarrierHandler<>(alter, () -> inEffect);

        var responder =
                new TestConnection(tasks, ListenerRole.BROKER)
                        .start(handler, 2, new AlterConfigsRequest());
        assertThat(responder.end()).isEqualTo("waits");

        inEffect.complete(null);
        assertThat(responder.get().responses()).isEmpty();
    }
}
