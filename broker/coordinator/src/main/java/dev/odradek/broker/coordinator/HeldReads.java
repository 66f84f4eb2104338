package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.heap.ResponseParts;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Footprint;
import dev.odradek.wire.codec.Message;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Counts the heap of the responses that shards contribute to one request. They are kept until the
/// last shard has responded, so a burst of requests that describe a large group could fill the
/// heap. A part that does not fit gets an error that clients retry.
///
/// Thread-safe.
final class HeldReads {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(HeldReads.class));

    private final RequestContext context;
    private final ApiKey api;
    private final ResponseParts parts;

    HeldReads(RequestContext context, ApiKey api) {
        this.context = context;
        this.api = api;
        this.parts = new ResponseParts(context.connection().heap());
    }

    /// Returns an operation that also charges its response.
    <S> BiConsumer<S, CoordinatorResult> holding(BiConsumer<S, CoordinatorResult> operation) {
        return (shard, result) -> {
            operation.accept(shard, result);
            result.failReadsUnless(this::tryHold, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        };
    }

    private boolean tryHold(Object response) {
        return !(response instanceof Message message)
                || parts.tryHold(Footprint.of(message).objectBytes());
    }

    /// Returns a callback that first releases the parts.
    <T> Consumer<T> releasingBefore(Consumer<T> onComplete) {
        return responses -> {
            parts.release();
            if (parts.shortage() instanceof String shortage) {
                failures.warn(() ->
                        "Rejected a part of a %s request from %s with COORDINATOR_LOAD_IN_PROGRESS: %s"
                                .formatted(api, context.connection(), shortage));
            }
            onComplete.accept(responses);
        };
    }
}
