package dev.odradek.broker.metadata;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages this broker's lifecycle with the controller: registration, unfencing, heartbeats and
/// controlled shutdown. Source: KIP-631.
///
/// ```
///   STARTING --registered--> RECOVERY --unfenced--> RUNNING --shutDown()--> CONTROLLED_SHUTDOWN --approved--> DOWN
/// ```
@OwnedBy("the lifecycle queue")
public final class BrokerLifecycle implements MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(BrokerLifecycle.class);

    // Backoff after a failed registration. It starts short, because during startup the usual cause
    // is that the node's own controller has not been elected yet.
    private static final long REGISTRATION_BACKOFF_MS = 5;
    private static final long REGISTRATION_BACKOFF_MS_MAX = 100;

    /// The heartbeat interval while the broker waits to be unfenced or to shut down. It is short so
    /// that neither step has to wait for a regular heartbeat.
    private static final long FAST_HEARTBEAT_MS = 20;

    /// After its registration was rejected with UNSUPPORTED_VERSION, how long the broker waits for
    /// a metadata image from which it can name the unsupported features.
    private static final long FEATURES_WAIT_MS_MAX = 5_000;

    /// The lifecycle state, with the value of Kafka's BrokerState metric.
    private enum State {
        STARTING(1),
        RECOVERY(2),
        RUNNING(3),
        CONTROLLED_SHUTDOWN(6),
        DOWN(7);

        final byte kafka;

        State(int kafka) {
            this.kafka = (byte) kafka;
        }
    }

    /// Sends requests to the active controller. Responses may arrive on any thread.
    public interface Controller {
        void register(
                BrokerRegistrationRequest request, Consumer<BrokerRegistrationResponse> response);

        void heartbeat(BrokerHeartbeatRequest request, Consumer<BrokerHeartbeatResponse> response);
    }

    private final int brokerId;
    private final long heartbeatMs;
    private final TaskQueue queue;
    private final Controller controller;
    private final Supplier<BrokerRegistrationRequest> registration;
    private final MetadataPublisher metadata;

    private final CompletableFuture<Long> registered = new CompletableFuture<>();
    private final CompletableFuture<Void> running = new CompletableFuture<>();
    private final CompletableFuture<Void> down = new CompletableFuture<>();
    private volatile State state = State.STARTING;
    private volatile long brokerEpoch = -1;
    private volatile ClusterImage cluster = ClusterImage.EMPTY;
    private long amendedEpoch = -1;
    private boolean hasNewListeners;
    private boolean isAmending;
    private final ExponentialBackoff registrationBackoff =
            new ExponentialBackoff(REGISTRATION_BACKOFF_MS, REGISTRATION_BACKOFF_MS_MAX);
    private final ExponentialBackoff heartbeatBackoff;
    private boolean ready;
    private boolean wantsFence;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private long heartbeats;
    private final HeartbeatExtensions extensions = new HeartbeatExtensions();
    private ErrorCode lastHeartbeatError = ErrorCode.NONE;
    private List<Uuid> registeredDirectories = List.of();
    private final Set<Uuid> offlineDirectories = new LinkedHashSet<>();
    private final Set<Uuid> acknowledgedOffline = new HashSet<>();
    private List<Uuid> cordonedDirectories = List.of();

    /// @param registration builds the request for each registration attempt
    public BrokerLifecycle(
            int brokerId,
            long heartbeatMs,
            TaskQueue queue,
            Controller controller,
            Supplier<BrokerRegistrationRequest> registration,
            MetadataPublisher metadata) {
        this.brokerId = brokerId;
        this.heartbeatMs = heartbeatMs;
        this.heartbeatBackoff = new ExponentialBackoff(FAST_HEARTBEAT_MS, heartbeatMs);
        this.queue = queue;
        this.controller = controller;
        this.registration = registration;
        this.metadata = metadata;
    }

    /// The current state as a value of Kafka's BrokerState metric. May be called on any thread.
    public byte kafkaState() {
        return state.kafka;
    }

    /// Whether the broker has asked the controller to move its leaderships, which may have happened
    /// by now. May be called on any thread.
    public boolean hasRequestedShutdown() {
        return state == State.CONTROLLED_SHUTDOWN || state == State.DOWN;
    }

    /// The epoch of the latest registration, or -1 before the first. May be called on any thread.
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /// Registers the broker. The future completes with the broker epoch.
    public CompletableFuture<Long> register() {
        queue.execute(this::tryRegister);
        return registered;
    }

    /// Reports that the broker is ready to serve and requests unfencing. The future completes when
    /// the broker is unfenced.
    public CompletableFuture<Void> becomeReady() {
        queue.execute(() -> {
            ready = true;
            sendHeartbeat();
        });
        return running;
    }

    /// Starts a controlled shutdown, in which the controller moves this broker's leaderships
    /// elsewhere. The future completes when the broker may stop.
    public CompletableFuture<Void> shutDown() {
        queue.execute(() -> {
            if (state == State.RUNNING) {
                state = State.CONTROLLED_SHUTDOWN;
                sendHeartbeat();
            } else {
                state = State.DOWN;
                down.complete(null);
            }
        });
        return down;
    }

    /// Reports an offline log directory to the controller immediately, and again with each
    /// heartbeat (KIP-858). Below `metadata.version` 3.7-IV2 it cannot be reported, so the timeout
    /// expires. May be called on any thread.
    ///
    /// @param timeoutMs the time allowed for the controller to acknowledge the report
    /// @param onTimeout runs if that time is exceeded; the caller must then stop the broker,
    ///   because clients would otherwise wait indefinitely for it to lead the directory's
    ///   partitions
    public void directoryOffline(Uuid directory, long timeoutMs, Runnable onTimeout) {
        // A directory can fail while the node stops, and its cleanup must still run.
        queue.tryExecute(() -> {
            if (offlineDirectories.add(directory)) {
                queue.schedule(
                        timeoutMs,
                        () -> {
                            if (state != State.DOWN && !acknowledgedOffline.contains(directory)) {
                                onTimeout.run();
                            }
                        });
                sendHeartbeat();
            }
        });
    }

    /// Requests that the controller fence this broker, or unfence it again. May be called on any
    /// thread; does nothing once the node has stopped.
    public void wantFence(boolean wanted) {
        boolean isAccepted =
                queue.tryExecute(() -> {
                    wantsFence = wanted;
                    sendHeartbeat();
                });
        if (!isAccepted) {
            log.debug(
                    "Ignoring a fencing change because the broker has stopped sending"
                            + " heartbeats");
        }
    }

    /// Sets the cordoned log directories, which accept no new replicas (KIP-1066). May be called on
    /// any thread.
    public void directoriesCordoned(List<Uuid> directories) {
        queue.execute(() -> {
            if (!cordonedDirectories.equals(directories)) {
                cordonedDirectories = List.copyOf(directories);
                sendHeartbeat();
            }
        });
    }

    /// Adds a tagged field to later heartbeats. May be called on any thread, once for each tag.
    public void extendHeartbeats(PrivateTag tag, HeartbeatExtension extension) {
        queue.execute(() -> extensions.add(tag, extension));
    }

    /// Sends a heartbeat immediately if the broker is running, so that a [HeartbeatExtension] does
    /// not have to wait for the next regular one. May be called on any thread.
    public void heartbeatNow() {
        queue.tryExecute(this::sendHeartbeatIfRunning);
    }

    /// Updates the registration, because the advertised listeners have changed. May be called on
    /// any thread.
    public void listenersChanged() {
        queue.tryExecute(() -> {
            hasNewListeners = true;
            registerListenersIfChanged();
        });
    }

    /// Sends a heartbeat immediately when another broker enters controlled shutdown. That broker
    /// cannot stop until the heartbeats of all other brokers show that they have applied the
    /// change, which ensures that clients find the new leaders. Called on the metadata queue.
    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        cluster = image;
        boolean anotherIsShuttingDown =
                delta.brokers().values().stream()
                        .flatMap(Optional::stream)
                        .anyMatch(other -> other.inControlledShutdown() && other.id() != brokerId);
        if (anotherIsShuttingDown) {
            var _ =
                    metadata.whenApplied(image.provenance().offset())
                            .thenRun(() -> queue.execute(this::sendHeartbeatIfRunning));
        }
    }

    private void sendHeartbeatIfRunning() {
        if (state == State.RUNNING) {
            sendHeartbeat();
        }
    }

    private void tryRegister() {
        if (state != State.STARTING) {
            return;
        }
        BrokerRegistrationRequest request = registration.get();
        controller.register(
                request, response -> queue.execute(() -> onRegistration(request, response)));
    }

    private void onRegistration(
            BrokerRegistrationRequest request, BrokerRegistrationResponse response) {
        if (state != State.STARTING) {
            // Shutdown was requested in the meantime.
            return;
        }
        ErrorCode error = ErrorCode.of(response.errorCode());
        switch (error) {
            case NONE -> {
                brokerEpoch = response.brokerEpoch();
                registeredDirectories = List.copyOf(request.logDirs());
                registrationBackoff.onSuccess();
                state = State.RECOVERY;
                registered.complete(brokerEpoch);
                sendHeartbeat();
            }
            case INCONSISTENT_CLUSTER_ID, INVALID_REGISTRATION ->
                    registered.completeExceptionally(
                            RegistrationRejectedException.of(request, error));
            case UNSUPPORTED_VERSION -> failForUnsupportedFeatures(request);
            default -> {
                if (error == ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
                    warnOnce.warn(
                            "Failed to register broker "
                                    + brokerId
                                    + ": DUPLICATE_BROKER_REGISTRATION. Another process with"
                                    + " this broker ID is running or has just exited. Retrying"
                                    + " until its session expires");
                }
                queue.schedule(registrationBackoff.onFailure(), this::tryRegister);
            }
        }
    }

    /// Fails the registration with a message based on the cluster's finalized features, if the
    /// metadata can be read in time.
    private void failForUnsupportedFeatures(BrokerRegistrationRequest request) {
        var _ =
                metadata.first()
                        .thenAccept(image ->
                                registered.completeExceptionally(
                                        RegistrationRejectedException.ofFeatures(request, image)));
        queue.schedule(
                FEATURES_WAIT_MS_MAX,
                () ->
                        registered.completeExceptionally(
                                RegistrationRejectedException.ofFeatures(
                                        request, ClusterImage.EMPTY)));
    }

    private void sendHeartbeat() {
        if (state == State.STARTING || state == State.DOWN) {
            return;
        }
        long number = ++heartbeats;
        MetadataVersion level = cluster.features().metadataVersionOrMinimum();
        List<Uuid> offline =
                level.isDirectoryAssignmentSupported()
                        ? List.copyOf(offlineDirectories)
                        : List.of();
        // Unfencing a starting broker earlier could send clients to an address that it has left.
        boolean awaitsListeners = state == State.RECOVERY && (hasNewListeners || isAmending);
        var request =
                new BrokerHeartbeatRequest()
                        .brokerId(brokerId)
                        .brokerEpoch(brokerEpoch)
                        .currentMetadataOffset(metadata.appliedOffset())
                        .wantFence(!ready || wantsFence || awaitsListeners)
                        .wantShutDown(state == State.CONTROLLED_SHUTDOWN)
                        .offlineLogDirs(offline)
                        .unknownTaggedFields(extensions.requestFields());
        // The list of cordoned directories is complete only once the dynamic settings have been
        // applied.
        if (ready && level.isCordonedLogDirsSupported()) {
            request.cordonedLogDirs(cordonedDirectories);
        }
        controller.heartbeat(
                request, response -> queue.execute(() -> onHeartbeat(number, offline, response)));
    }

    private void onHeartbeat(long number, List<Uuid> offline, BrokerHeartbeatResponse response) {
        if (response.errorCode() == ErrorCode.NONE.code()) {
            acknowledgedOffline.addAll(offline);
            extensions.onResponse(number, response.unknownTaggedFields());
        }
        if (number != heartbeats) {
            // A later heartbeat is in flight, and its response schedules the next one.
            return;
        }
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error == ErrorCode.NONE) {
            switch (state) {
                case RECOVERY -> {
                    if (ready && !response.isFenced()) {
                        state = State.RUNNING;
                        log.info(
                                "The broker has been unfenced. Transitioning from RECOVERY to RUNNING.");
                        running.complete(null);
                    }
                }
                case CONTROLLED_SHUTDOWN -> {
                    if (response.shouldShutDown()) {
                        state = State.DOWN;
                        down.complete(null);
                        return;
                    }
                }
                case RUNNING -> registerDirectoriesIfMissing();
                case STARTING, DOWN -> {
                    // No transition is pending.
                }
            }
        } else if (error == ErrorCode.STALE_BROKER_EPOCH && state == State.CONTROLLED_SHUTDOWN) {
            // The registration no longer exists, so there are no leaderships to hand over.
            state = State.DOWN;
            down.complete(null);
            return;
        } else if (error == ErrorCode.REQUEST_TIMED_OUT && state == State.CONTROLLED_SHUTDOWN) {
            // This happens when all nodes of a cluster are stopped together.
            log.warn(
                    "Controlled shutdown timed out because no controller is available. Shutting"
                            + " down without handing over leaderships");
            state = State.DOWN;
            down.complete(null);
            return;
        } else if (error == ErrorCode.STALE_BROKER_EPOCH) {
            log.warn(
                    "Heartbeat failed with STALE_BROKER_EPOCH: the controller no longer has"
                            + " this broker's registration. Registering again");
            state = State.STARTING;
            tryRegister();
            return;
        }
        registerListenersIfChanged();
        logIfRejected(error);
        queue.schedule(nextHeartbeatDelayMs(error), () -> sendHeartbeatIfLatest(number));
    }

    /// Registers again after an upgrade to `metadata.version` 3.7-IV2 or later. An earlier
    /// registration lists no log directories, so the controller could not act on a directory
    /// failure. The broker uses the same incarnation ID, so the controller amends the existing
    /// registration.
    private void registerDirectoriesIfMissing() {
        ClusterImage image = cluster;
        BrokerRegistration own = image.broker(brokerId);
        if (own == null
                || own.epoch() != brokerEpoch
                || own.epoch() == amendedEpoch
                || !own.directories().isEmpty()
                || !image.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported()) {
            return;
        }
        amendedEpoch = own.epoch();
        amend(this::onAmended);
    }

    /// Registers again with the current listeners. Controllers before `metadata.version` 3.7-IV2
    /// fence a broker that does so, so in such a cluster only a broker that is still fenced
    /// registers again.
    private void registerListenersIfChanged() {
        boolean amends =
                cluster.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported();
        boolean mayRegister = state == State.RECOVERY || (state == State.RUNNING && amends);
        if (!hasNewListeners || isAmending || !mayRegister) {
            return;
        }
        hasNewListeners = false;
        isAmending = true;
        amend(response -> {
            isAmending = false;
            hasNewListeners |= response.errorCode() != ErrorCode.NONE.code();
            onAmended(response);
        });
    }

    /// Sends the registration again. A failed log directory stays in it until the controller has
    /// acknowledged the failure, because the controller moves leaderships only off directories that
    /// are registered.
    private void amend(Consumer<BrokerRegistrationResponse> onResponse) {
        var directories = new ArrayList<>(registeredDirectories);
        directories.removeAll(acknowledgedOffline);
        controller.register(
                registration.get().logDirs(directories),
                response -> queue.execute(() -> onResponse.accept(response)));
    }

    private void onAmended(BrokerRegistrationResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (error != ErrorCode.NONE) {
            warnOnce.warn(
                    "Failed to update the registration of broker "
                            + brokerId
                            + ": "
                            + error
                            + ". Retrying after each heartbeat");
            amendedEpoch = -1;
            return;
        }
        // Controllers up to Kafka 3.7.0 assign a new epoch instead of amending.
        brokerEpoch = Math.max(brokerEpoch, response.brokerEpoch());
        // The new registration lacks what only heartbeats report, such as cordoned directories.
        sendHeartbeat();
    }

    /// Logs an error unless it repeats the previous one. An unavailable controller is reported by
    /// the channel and the quorum instead.
    private void logIfRejected(ErrorCode error) {
        if (error != lastHeartbeatError
                && error != ErrorCode.NONE
                && error != ErrorCode.REQUEST_TIMED_OUT) {
            log.warn(
                    "Heartbeat of broker {} failed with {}, retrying. The broker is fenced while"
                            + " its heartbeats fail",
                    brokerId,
                    error);
        }
        lastHeartbeatError = error;
    }

    private long nextHeartbeatDelayMs(ErrorCode error) {
        if (error == ErrorCode.NONE) {
            heartbeatBackoff.onSuccess();
        }
        boolean waits = (state == State.RECOVERY && ready) || state == State.CONTROLLED_SHUTDOWN;
        if (!waits) {
            return heartbeatMs;
        }
        return error == ErrorCode.NONE ? FAST_HEARTBEAT_MS : heartbeatBackoff.onFailure();
    }

    private void sendHeartbeatIfLatest(long number) {
        if (number == heartbeats) {
            sendHeartbeat();
        }
    }
}
