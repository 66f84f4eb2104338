package dev.odradek.broker.request.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.AlterConfigsRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ConfigBarrierHandlerTest {
    @Test
    void respondsOnceChangeIsInEffect() {
        var config = BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
        var alter =
                new AlterConfigsHandler(
                        () -> config, () -> ClusterImage.EMPTY, ControllerChannel.NONE);
        var inEffect = new CompletableFuture<Void>();
        var handler = new ConfigBarrierHandler<>(alter, () -> inEffect);
        var tasks = new SimTasks(new SimClock(), new Random(1));

        var responder =
                new TestConnection(tasks, ListenerRole.BROKER)
                        .start(handler, 2, new AlterConfigsRequest());
        assertThat(responder.end()).isEqualTo("waits");

        inEffect.complete(null);
        assertThat(responder.get().responses()).isEmpty();
    }
}
