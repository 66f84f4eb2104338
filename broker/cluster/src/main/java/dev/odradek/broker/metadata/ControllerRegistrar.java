package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.ControllerRegistrationResponse;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this node's controller with the cluster (KIP-919), including its endpoints and
/// supported features. Registers as soon as the finalized `metadata.version` supports it, and again
/// if the controller is unregistered while it is running (KIP-1312), because feature upgrades must
/// take every live controller into account. Source: Kafka ControllerRegistrationManager.
@OwnedBy("the lifecycle queue")
public final class ControllerRegistrar {
    private static final Logger log = LoggerFactory.getLogger(ControllerRegistrar.class);
    private static final long RETRY_MS = 500;
    private static final long RETRY_MS_MAX = 5_000;
    private static final long VERSION_CHECK_MS = 5_000;

    /// Sends the registration to the active controller. The response may arrive on any thread.
    public interface Channel {
        void register(
                ControllerRegistrationRequest request,
                Consumer<ControllerRegistrationResponse> response);
    }

    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MS_MAX);
    private final int nodeId;
    private final Uuid incarnation;
    private final TaskQueue queue;
    private final MetadataPublisher publisher;
    private final Supplier<ClusterImage> published;
    private final Supplier<ControllerRegistrationRequest> request;
    private final Channel channel;

    /// @param request builds the request for each attempt; this class sets the incarnation ID
    /// @param published the image that `publisher` last published
    public ControllerRegistrar(
            int nodeId,
            Uuid incarnation,
            TaskQueue queue,
            MetadataPublisher publisher,
            Supplier<ClusterImage> published,
            Supplier<ControllerRegistrationRequest> request,
            Channel channel) {
        this.nodeId = nodeId;
        this.incarnation = incarnation;
        this.queue = queue;
        this.publisher = publisher;
        this.published = published;
        this.request = request;
        this.channel = channel;
    }

    /// Starts the registration attempts as soon as the cluster metadata is available.
    public void begin() {
        var _ = publisher.first().thenRunAsync(this::attempt, queue::execute);
    }

    private boolean isRegistered(ClusterImage image) {
        ControllerRegistration known = image.controllers().get(nodeId);
        return known != null && known.incarnationId().equals(incarnation);
    }

    private void attempt() {
        var image = published.get();
        var version = image.features().metadataVersion();
        if (isRegistered(image)) {
            backoff.onSuccess();
            awaitUnregistration();
            return;
        }
        if (version.isEmpty()) {
            queue.schedule(RETRY_MS, this::attempt);
            return;
        }
        if (!version.get().isControllerRegistrationSupported()) {
            queue.schedule(VERSION_CHECK_MS, this::attempt);
            return;
        }
        channel.register(
                request.get().controllerId(nodeId).incarnationId(incarnation),
                response -> queue.execute(() -> onResponse(ErrorCode.of(response.errorCode()))));
    }

    /// Schedules another attempt even after a success, and that attempt looks at the image first.
    /// Waiting for an image with the registration could last forever: if one batch contains both
    /// the registration and its removal, there is no such image.
    private void onResponse(ErrorCode error) {
        if (error != ErrorCode.NONE) {
            log.debug("Registration of controller {} failed with {}, retrying", nodeId, error);
        }
        queue.schedule(backoff.onFailure(), this::attempt);
    }

    private void awaitUnregistration() {
        var _ =
                publisher
                        .whenImageMatches(image -> !image.controllers().containsKey(nodeId))
                        .thenRunAsync(this::onUnregistered, queue::execute);
    }

    private void onUnregistered() {
        log.info(
                "Controller {} was unregistered while it is running, and registers again. To remove"
                        + " it for good, stop it before unregistering it",
                nodeId);
        attempt();
    }
}
