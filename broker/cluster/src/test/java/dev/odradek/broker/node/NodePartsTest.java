package dev.odradek.broker.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodePartsTest {
    private final List<String> calls = new ArrayList<>();

    /// Records each call under its name.
    private class Recorder implements NodePart {
        private final String name;
        private final List<RequestHandler<?, ?>> handlers;

        Recorder(String name, RequestHandler<?, ?>... handlers) {
            this.name = name;
            this.handlers = List.of(handlers);
        }

        @Override
        public List<MetadataPublisher.Subscriber> subscribers() {
            return List.of(
                    (_, _) -> calls.add(name + " applies first"),
                    (_, _) -> calls.add(name + " applies second"));
        }

        @Override
        public List<RequestHandler<?, ?>> handlers() {
            return handlers;
        }

        @Override
        public void addMetrics(Metrics metrics) {
            metrics.gauge("test:type=Part,name=" + name, () -> 1);
        }

        @Override
        public void onStarted() {
            calls.add(name + " started");
        }

        @Override
        public void stop() {
            calls.add(name + " stops");
        }

        @Override
        public void close(Shutdown shutdown) {
            shutdown.step(name, () -> calls.add(name + " closes"));
        }
    }

    private final class ConflictingPart extends Recorder {
        ConflictingPart(RequestHandler<?, ?> handler) {
            super("rival", handler);
        }
    }

    private record Handler<Q extends Message, R extends Message>(Api<Q, R> api, ListenerRole role)
            implements RequestHandler<Q, R> {
        @Override
        public Set<ListenerRole> listeners() {
            return Set.of(role);
        }

        @Override
        public void handle(RequestContext context, Q request, Responder<R> reply) {
            reply.send(api.errorReply(request, context.apiVersion(), ErrorCode.NONE));
        }
    }

    private NodeParts threeParts() {
        return NodeParts.of(new Recorder("b"), NodeParts.of(new Recorder("c"), new Recorder("a")));
    }

    @Test
    void subscribersApplyAnImageInListOrder() {
        ClusterImage image = ClusterImage.EMPTY;

        threeParts().subscribers().forEach(each -> each.onImage(new ImageDelta(image), image));

        assertThat(calls)
                .containsExactly(
                        "b applies first",
                        "b applies second",
                        "c applies first",
                        "c applies second",
                        "a applies first",
                        "a applies second");
    }

    @Test
    void partsStartStopAndCloseInListOrder() {
        NodeParts parts = threeParts();
        List<String> steps = new ArrayList<>();

        parts.onStarted();
        parts.stop();
        parts.close((what, step) -> {
            steps.add(what);
            step.run();
        });

        assertThat(calls)
                .containsExactly(
                        "b started",
                        "c started",
                        "a started",
                        "b stops",
                        "c stops",
                        "a stops",
                        "b closes",
                        "c closes",
                        "a closes");
        assertThat(steps).containsExactly("b", "c", "a");
    }

    @Test
    void registersTheMetricsOfAllParts() {
        List<String> names = new ArrayList<>();

        new Metrics(threeParts()::addMetrics).forEach((name, _) -> names.add(name.name()));

        assertThat(names).containsExactlyInAnyOrder("a", "b", "c");
    }

    @Test
    void collectsTheHandlersOfAllParts() {
        var produce = new Handler<>(Apis.PRODUCE, ListenerRole.BROKER);
        var metadata = new Handler<>(Apis.METADATA, ListenerRole.BROKER);
        var vote = new Handler<>(Apis.VOTE, ListenerRole.CONTROLLER);

        var parts = NodeParts.of(new Recorder("a", produce, metadata), new Recorder("b", vote));

        assertThat(parts.handlers()).containsExactly(produce, metadata, vote);
    }

    @Test
    void rejectsTwoPartsThatServeOneApi() {
        var parts =
                NodeParts.of(
                        new Recorder("a", new Handler<>(Apis.FETCH, ListenerRole.BROKER)),
                        NodeParts.of(
                                new ConflictingPart(
                                        new Handler<>(Apis.FETCH, ListenerRole.BROKER))));

        assertThatIllegalStateException()
                .isThrownBy(parts::handlers)
                .withMessage(
                        "Both Recorder and ConflictingPart serve "
                                + ApiKey.FETCH
                                + " on BROKER listeners");
    }

    @Test
    void twoPartsMayServeOneApiOnListenersOfDifferentRoles() {
        var brokerHandler = new Handler<>(Apis.FETCH, ListenerRole.BROKER);
        var quorumHandler = new Handler<>(Apis.FETCH, ListenerRole.CONTROLLER);

        var parts =
                NodeParts.of(new Recorder("a", brokerHandler), new ConflictingPart(quorumHandler));
        var dispatcher = new RequestDispatcher(parts.handlers());

        assertThat(dispatcher.handler(ListenerRole.BROKER, ApiKey.FETCH)).isSameAs(brokerHandler);
        assertThat(dispatcher.handler(ListenerRole.CONTROLLER, ApiKey.FETCH))
                .isSameAs(quorumHandler);
    }
}
