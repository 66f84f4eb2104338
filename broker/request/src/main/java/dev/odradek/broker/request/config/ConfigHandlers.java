package dev.odradek.broker.request.config;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LoggerLevels;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.metadata.ConfigBarrier;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// The handlers that list, describe and alter configs, and the thread that validates changes to
/// broker settings.
public final class ConfigHandlers implements NodePart {
    private final NodeContext node;
    private final ControllerChannel controller;
    private final ConfigBarrier barrier;
    private final LoggerLevels loggers;
    private final String defaultTaskAssignor;
    private final WorkerPool validation;

    /// @param defaultTaskAssignor the name of the assignor of streams groups that select none
    public ConfigHandlers(
            NodeContext node,
            ControllerChannels controller,
            ConfigBarrier barrier,
            LoggerLevels loggers,
            String defaultTaskAssignor) {
        this.node = node;
        this.controller = controller.awaitingApplied();
        this.barrier = barrier;
        this.loggers = loggers;
        this.defaultTaskAssignor = defaultTaskAssignor;
        this.validation = node.tasks().pool("config-validation", 1);
    }

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        Supplier<BrokerConfig> config = node.live()::current;
        Supplier<ClusterImage> image = node::image;
        List<RequestHandler<?, ?>> handlers = new ArrayList<>();
        handlers.add(new DescribeConfigsHandler(config, image, loggers, defaultTaskAssignor));
        handlers.add(
                new BrokerConfigChangeHandler<>(
                        new AlterConfigsHandler(config, image, controller), validation));
        handlers.add(
                new BrokerConfigChangeHandler<>(
                        new IncrementalAlterConfigsHandler(config, image, loggers, controller),
                        validation));
        handlers.replaceAll(handler -> new ConfigBarrierHandler<>(handler, barrier::inEffect));
        if (node.config().isBroker()) {
            handlers.add(new ListConfigResourcesHandler(image));
        }
        return handlers;
    }

    @Override
    public void close(Shutdown shutdown) {
        validation.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
