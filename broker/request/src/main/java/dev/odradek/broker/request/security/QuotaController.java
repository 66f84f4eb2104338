package dev.odradek.broker.request.security;

import dev.odradek.base.logging.BugLog;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.security.quota.ClientQuotas;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Delays a client's topic mutations until the custom quota callback has returned the client's
/// quota, and then forwards them to the controller in this process. The quota is looked up in
/// advance because the controller's own thread must not block on the callback.
public record QuotaController(ControllerChannel controller, ClientQuotas quotas)
        implements ControllerChannel {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(QuotaController.class));
    private static final Set<ApiKey> LIMITED =
            Set.of(ApiKey.CREATE_TOPICS, ApiKey.CREATE_PARTITIONS, ApiKey.DELETE_TOPICS);

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
        controller.send(api, context, request, reply);
    }

    @Override
    public <Q extends Message, R extends Message> void forward(
            Api<Q, R> api, RequestContext origin, Q request, Consumer<R> reply) {
        if (!LIMITED.contains(api.key())) {
            controller.forward(api, origin, request, reply);
            return;
        }
        quotas.whenKnown(
                origin,
                () -> {
                    boolean isForwarded =
                            bugs.run(
                                    () -> "forwarding " + api.key() + " to the controller",
                                    () -> controller.forward(api, origin, request, reply));
                    if (!isForwarded) {
                        reply.accept(
                                api.errorReply(
                                        request,
                                        origin.apiVersion(),
                                        ErrorCode.UNKNOWN_SERVER_ERROR));
                    }
                });
    }
}
