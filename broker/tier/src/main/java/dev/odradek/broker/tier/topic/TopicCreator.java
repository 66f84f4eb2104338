package dev.odradek.broker.tier.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Creates `__remote_log_metadata` whenever it is missing. It retries without limit, because the
/// brokers that its replicas need may start much later (KAFKA-19426).
@OwnedBy("the catalog's queue")
final class TopicCreator {
    private static final long RETRY_MS_MAX = 5_000;

    /// Brokers of a new cluster do not start at the same instant, so early failures are expected.
    private static final long QUIET_MS = 20_000;

    private final CatalogContext context;
    private final BooleanSupplier exists;
    private final ExponentialBackoff backoff;
    private boolean isCreating;
    private long sinceMs;
    private String problem = "its creation is in progress";

    TopicCreator(CatalogContext context, BooleanSupplier exists) {
        this.context = context;
        this.exists = exists;
        this.backoff = new ExponentialBackoff(context.settings().retryMs(), RETRY_MS_MAX);
    }

    /// Explains why the topic does not exist yet.
    String problem() {
        return problem;
    }

    void create() {
        if (!isCreating) {
            isCreating = true;
            sinceMs = context.clock().monotonicMs();
            backoff.onSuccess();
            attempt();
        }
    }

    private void attempt() {
        if (exists.getAsBoolean()) {
            isCreating = false;
            return;
        }
        var request = new CreateTopicsRequest().timeoutMs(context.settings().requestTimeoutMs());
        request.topics().add(context.settings().newTopic());
        context.brokers()
                .createTopics(
                        request,
                        response -> {
                            response.topics().forEach(this::onResult);
                            var _ = context.queue().schedule(backoff.onFailure(), this::attempt);
                        });
    }

    private void onResult(CreateTopicsResponse.CreatableTopicResult result) {
        ErrorCode error = ErrorCode.of(result.errorCode());
        if (error == ErrorCode.NONE || error == ErrorCode.TOPIC_ALREADY_EXISTS) {
            return;
        }
        problem = Objects.requireNonNullElse(result.errorMessage(), error.toString());
        if (error == ErrorCode.INVALID_REPLICATION_FACTOR) {
            problem +=
                    " Start more brokers, or lower rlmm.config.remote.log.metadata.topic.replication.factor";
        }
        if (context.clock().monotonicMs() - sinceMs >= QUIET_MS) {
            context.failures()
                    .warn(
                            error,
                            () ->
                                    "Failed to create %s: %s. Tiered storage waits, and retries"
                                            .formatted(
                                                    InternalTopics.REMOTE_LOG_METADATA, problem));
        }
    }
}
