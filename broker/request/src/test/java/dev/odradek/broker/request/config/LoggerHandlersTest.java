package dev.odradek.broker.request.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.config.ConfigChange.Operation;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsRequest.DescribeConfigsResource;
import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResult;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse.AlterConfigsResourceResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests describing and altering logger levels. The error codes match Apache Kafka 4.3.1.
class LoggerHandlersTest {
    private static final byte LOGGER = ConfigResource.Type.BROKER_LOGGER.code();
    private static final byte TOPIC = ConfigResource.Type.TOPIC.code();

    private final BrokerConfig config =
            BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
    private final FakeLoggers loggers = new FakeLoggers();
    private final ControllerChannel controller =
            new ControllerChannel() {
                @Override
                @SuppressWarnings("unchecked") // only IncrementalAlterConfigs is sent
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    var response = new IncrementalAlterConfigsResponse();
                    for (var each : ((IncrementalAlterConfigsRequest) request).resources()) {
                        response.responses()
                                .add(
                                        new AlterConfigsResourceResponse()
                                                .resourceType(each.resourceType())
                                                .resourceName(each.resourceName())
                                                .errorMessage("by the controller"));
                    }
                    reply.accept((R) response);
                }
            };

    private <Q extends Message, R extends Message> R call(
            RequestHandler<Q, R> handler, Q request, ListenerRole role) {
        var tasks = new SimTasks(new SimClock(), new Random(1));
        return new TestConnection(tasks, role)
                .call(handler, handler.api().highestVersion(), request);
    }

    private static AlterConfigsResource change(
            byte type, String resource, String name, Operation operation, @Nullable String value) {
        var changed = new AlterConfigsResource().resourceType(type).resourceName(resource);
        changed.configs()
                .add(
                        new AlterableConfig()
                                .name(name)
                                .configOperation((byte) operation.ordinal())
                                .value(value));
        return changed;
    }

    private List<AlterConfigsResourceResponse> alter(
            ListenerRole role, boolean validateOnly, AlterConfigsResource... resources) {
        var request = new IncrementalAlterConfigsRequest().validateOnly(validateOnly);
        request.resources().addAll(List.of(resources));
        var handler =
                new IncrementalAlterConfigsHandler(
                        () -> config, () -> ClusterImage.EMPTY, loggers, controller);
        return call(handler, request, role).responses();
    }

    private DescribeConfigsResult describe(ListenerRole role, String node) {
        var request = new DescribeConfigsRequest();
        request.resources()
                .add(
                        new DescribeConfigsResource()
                                .resourceType(LOGGER)
                                .resourceName(node)
                                .configurationKeys(null));
        var handler =
                new DescribeConfigsHandler(
                        () -> config, () -> ClusterImage.EMPTY, loggers, "sticky");
        return call(handler, request, role).results().getFirst();
    }

    @ParameterizedTest
    @EnumSource
    void describesAndAltersLoggersLocally(ListenerRole role) {
        var responses =
                alter(
                        role,
                        false,
                        change(TOPIC, "t", "retention.ms", Operation.SET, "1"),
                        change(LOGGER, "1", "a", Operation.SET, "DEBUG"));

        assertThat(responses)
                .extracting(each -> each.errorCode())
                .containsExactly((short) 0, (short) 0);
        assertThat(responses)
                .extracting(each -> each.errorMessage())
                .containsExactly("by the controller", null);
        var described = describe(role, "1").configs();
        assertThat(described)
                .extracting(each -> each.name() + "=" + each.value())
                .containsExactly("a=DEBUG", "b=WARN", "root=INFO");
        assertThat(described).allMatch(each -> each.configSource() == 6 && !each.readOnly());
    }

    @Test
    void deletedLevelIsInheritedFromParent() {
        var responses =
                alter(ListenerRole.BROKER, false, change(LOGGER, "1", "b", Operation.DELETE, null));

        assertThat(responses.getFirst().errorCode()).isZero();
        assertThat(loggers.all()).containsEntry("b", "INFO");
    }

    @ParameterizedTest
    @CsvSource({
        "1, no.such, SET,      INFO, 40, Logger no.such does not exist!",
        "1, no.such, DELETE,   ,     40, Logger no.such does not exist!",
        "1, a,       SET,      warn, 40, 'must be one of FATAL, ERROR, WARN, INFO, DEBUG, TRACE'",
        "1, a,       SET,      OFF,  40, must be one of",
        "1, root,    DELETE,   ,     42, Removing the log level of the root logger",
        "1, a,       APPEND,   INFO, 42, APPEND is not allowed",
        "1, a,       SUBTRACT, INFO, 42, SUBTRACT is not allowed",
        "2, a,       SET,      WARN, 42, 'Expected 1, but received 2'",
        "x, a,       SET,      WARN, 42, must be an integer"
    })
    void rejectsInvalidChangeAtomically(
            String node,
            String logger,
            Operation operation,
            String level,
            short code,
            String line) {
        var before = Map.copyOf(loggers.all());
        var wanted = change(LOGGER, node, "b", Operation.SET, "TRACE");
        wanted.configs().addAll(change(LOGGER, node, logger, operation, level).configs());

        var rejected = alter(ListenerRole.BROKER, false, wanted).getFirst();

        assertThat(rejected.errorCode()).isEqualTo(code);
        assertThat(rejected.errorMessage()).contains(line);
        assertThat(loggers.all()).isEqualTo(before);
    }

    @Test
    void validateOnlyChangesNothing() {
        var responses =
                alter(ListenerRole.BROKER, true, change(LOGGER, "1", "a", Operation.SET, "DEBUG"));

        assertThat(responses.getFirst().errorCode()).isZero();
        assertThat(loggers.all()).containsEntry("a", "INFO");
    }

    @Test
    void rejectsDescribeOfAnotherNodesLoggers() {
        var rejected = describe(ListenerRole.BROKER, "2");

        assertThat(rejected.errorCode()).isEqualTo((short) 42);
        assertThat(rejected.errorMessage()).contains("expected 1 but received 2");
    }
}
