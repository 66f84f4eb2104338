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
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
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

/// This broker's standing with the controller: registered, then unfenced, kept alive by heartbeats,
/// and released in good order. Source: KIP-631.
///
/// ```
///   STARTING --registered--> RECOVERY --unfenced--> RUNNING --asked to stop--> CONTROLLED_SHUTDOWN --released--> DOWN
/// ```
@OwnedBy("the lifecycle queue")
public final class BrokerLifecycle implements MetadataPublisher.Subscriber {
    private static final Logger log = LoggerFactory.getLogger(BrokerLifecycle.class);

    // How long after a registration in vain the next one comes: soon at first, since at the start
    // of
    // a node it is only its own controller that is not elected yet.
    private static final long RETRY_FIRST_MS = 5;
    private static final long RETRY_LAST_MS = 100;

    /// How long a broker that waits for something asks again, so that a start does not wait for the
    /// next heartbeat.
    private static final long IMPATIENT_MS = 20;

    /// How long a refused broker waits for the metadata that says why.
    private static final long EXPLAIN_MS_MAX = 5_000;

    /// Where the broker stands.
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

    /// The controller, wherever it is. Answers may come on any thread.
    public interface Controller {
        void register(
                BrokerRegistrationRequest request, Consumer<BrokerRegistrationResponse> answer);

        void heartbeat(BrokerHeartbeatRequest request, Consumer<BrokerHeartbeatResponse> answer);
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
    private final ExponentialBackoff unregistered =
            new ExponentialBackoff(RETRY_FIRST_MS, RETRY_LAST_MS);
    private final ExponentialBackoff refused;
    private boolean ready;
    private boolean wantsFence;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private long heartbeats;
    private ErrorCode lastHeartbeatError = ErrorCode.NONE;
    private final Set<Uuid> offlineDirectories = new LinkedHashSet<>();
    private final Set<Uuid> toldOffline = new HashSet<>();
    private List<Uuid> cordonedDirectories = List.of();

    /// @param registration made for each try
    public BrokerLifecycle(
            int brokerId,
            long heartbeatMs,
            TaskQueue queue,
            Controller controller,
            Supplier<BrokerRegistrationRequest> registration,
            MetadataPublisher metadata) {
        this.brokerId = brokerId;
        this.heartbeatMs = heartbeatMs;
        this.refused = new ExponentialBackoff(IMPATIENT_MS, heartbeatMs);
        this.queue = queue;
        this.controller = controller;
        this.registration = registration;
        this.metadata = metadata;
    }

    /// Where the broker stands, by Kafka's number for it; any thread.
    public byte kafkaState() {
        return state.kafka;
    }

    /// The epoch of the last registration, -1 before the first; any thread.
    public long brokerEpoch() {
        return brokerEpoch;
    }

    /// Registers; completes with the broker epoch.
    public CompletableFuture<Long> register() {
        queue.execute(this::tryRegister);
        return registered;
    }

    /// The broker can serve: asks to be unfenced. Completes when it is.
    public CompletableFuture<Void> becomeReady() {
        queue.execute(() -> {
            ready = true;
            beat();
        });
        return running;
    }

    /// Asks the controller to lead its partitions elsewhere; completes when the broker may stop.
    public CompletableFuture<Void> shutDown() {
        queue.execute(() -> {
            if (state == State.RUNNING) {
                state = State.CONTROLLED_SHUTDOWN;
                beat();
            } else {
                state = State.DOWN;
                down.complete(null);
            }
        });
        return down;
    }

    /// Log directories are offline: tells the controller at once, and again with each heartbeat
    /// (KIP-858). Below `metadata.version` 3.7-IV2 this cannot be reported, so `onTimeout` runs.
    /// Any thread.
    ///
    /// @param patienceMs how long it may take until the controller knows
    /// @param onTimeout runs when it takes longer: who believes that this broker leads the
    ///   partitions there would wait for ever
    public void directoryOffline(Uuid directory, long patienceMs, Runnable onTimeout) {
        queue.execute(() -> {
            if (offlineDirectories.add(directory)) {
                queue.schedule(
                        patienceMs,
                        () -> {
                            if (state != State.DOWN && !toldOffline.contains(directory)) {
                                onTimeout.run();
                            }
                        });
                beat();
            }
        });
    }

    /// Has the controller fence this broker, or unfence it again. Any thread; does nothing once the
    /// node has stopped.
    public void wantFence(boolean wanted) {
        boolean isAccepted =
                queue.tryExecute(() -> {
                    wantsFence = wanted;
                    beat();
                });
        if (!isAccepted) {
            log.debug("The broker sends no more heartbeats");
        }
    }

    /// These log directories take no new replicas (KIP-1066). Any thread.
    public void directoriesCordoned(List<Uuid> directories) {
        queue.execute(() -> {
            if (!cordonedDirectories.equals(directories)) {
                cordonedDirectories = List.copyOf(directories);
                beat();
            }
        });
    }

    /// A broker that leaves waits until all others have heard of it, so that clients find its
    /// successors: this one says so at once rather than with its next heartbeat. On the metadata
    /// queue.
    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        cluster = image;
        boolean anotherLeaves =
                delta.brokers().values().stream()
                        .flatMap(Optional::stream)
                        .anyMatch(other -> other.inControlledShutdown() && other.id() != brokerId);
        if (anotherLeaves) {
            var _ =
                    metadata.reached(image.provenance().offset())
                            .thenRun(() -> queue.execute(this::beatIfRunning));
        }
    }

    private void beatIfRunning() {
        if (state == State.RUNNING) {
            beat();
        }
    }

    private void tryRegister() {
        if (state != State.STARTING) {
            return;
        }
        BrokerRegistrationRequest request = registration.get();
        controller.register(
                request, answer -> queue.execute(() -> onRegistration(request, answer)));
    }

    private void onRegistration(
            BrokerRegistrationRequest request, BrokerRegistrationResponse answer) {
        if (state != State.STARTING) {
            // Asked to stop meanwhile.
            return;
        }
        ErrorCode error = ErrorCode.of(answer.errorCode());
        switch (error) {
            case NONE -> {
                brokerEpoch = answer.brokerEpoch();
                unregistered.onSuccess();
                state = State.RECOVERY;
                registered.complete(brokerEpoch);
                beat();
            }
            case INCONSISTENT_CLUSTER_ID, INVALID_REGISTRATION ->
                    registered.completeExceptionally(
                            RegistrationRefusedException.of(request, error));
            case UNSUPPORTED_VERSION -> explainFeatures(request);
            default -> {
                if (error == ErrorCode.DUPLICATE_BROKER_REGISTRATION) {
                    warnOnce.warn(
                            "Broker id "
                                    + brokerId
                                    + " is registered by another process that is, or was a moment ago,"
                                    + " alive; trying again until its session ends");
                }
                queue.schedule(unregistered.onFailure(), this::tryRegister);
            }
        }
    }

    /// The metadata says what the cluster has agreed on, if it can be read.
    private void explainFeatures(BrokerRegistrationRequest request) {
        var _ =
                metadata.first()
                        .thenAccept(image ->
                                registered.completeExceptionally(
                                        RegistrationRefusedException.ofFeatures(request, image)));
        queue.schedule(
                EXPLAIN_MS_MAX,
                () ->
                        registered.completeExceptionally(
                                RegistrationRefusedException.ofFeatures(
                                        request, ClusterImage.EMPTY)));
    }

    private void beat() {
        if (state == State.STARTING || state == State.DOWN) {
            return;
        }
        long number = ++heartbeats;
        MetadataVersion level = cluster.features().metadataVersionOrMinimum();
        List<Uuid> offline =
                level.isDirectoryAssignmentSupported()
                        ? List.copyOf(offlineDirectories)
                        : List.of();
        var request =
                new BrokerHeartbeatRequest()
                        .brokerId(brokerId)
                        .brokerEpoch(brokerEpoch)
                        .currentMetadataOffset(metadata.appliedOffset())
                        .wantFence(!ready || wantsFence)
                        .wantShutDown(state == State.CONTROLLED_SHUTDOWN)
                        .offlineLogDirs(offline);
        // The list is complete only once the dynamic settings have been applied.
        if (ready && level.isCordonedLogDirsSupported()) {
            request.cordonedLogDirs(cordonedDirectories);
        }
        controller.heartbeat(
                request, answer -> queue.execute(() -> onHeartbeat(number, offline, answer)));
    }

    private void onHeartbeat(long number, List<Uuid> offline, BrokerHeartbeatResponse answer) {
        if (answer.errorCode() == ErrorCode.NONE.code()) {
            toldOffline.addAll(offline);
        }
        if (number != heartbeats) {
            // A later heartbeat is on its way and will go on from here.
            return;
        }
        ErrorCode error = ErrorCode.of(answer.errorCode());
        if (error == ErrorCode.NONE) {
            switch (state) {
                case RECOVERY -> {
                    if (ready && !answer.isFenced()) {
                        state = State.RUNNING;
                        log.info(
                                "The broker has been unfenced. Transitioning from RECOVERY to RUNNING.");
                        running.complete(null);
                    }
                }
                case CONTROLLED_SHUTDOWN -> {
                    if (answer.shouldShutDown()) {
                        state = State.DOWN;
                        down.complete(null);
                        return;
                    }
                }
                case RUNNING -> registerDirectoriesIfMissing();
                case STARTING, DOWN -> {
                    // Nothing is waited for.
                }
            }
        } else if (error == ErrorCode.STALE_BROKER_EPOCH && state == State.CONTROLLED_SHUTDOWN) {
            // Nobody holds anything for this broker any more, so there is nothing to hand over.
            state = State.DOWN;
            down.complete(null);
            return;
        } else if (error == ErrorCode.REQUEST_TIMED_OUT && state == State.CONTROLLED_SHUTDOWN) {
            // As when all nodes of a cluster are stopped together.
            log.warn("No controller is there to hand leaderships over; stopping all the same");
            state = State.DOWN;
            down.complete(null);
            return;
        } else if (error == ErrorCode.STALE_BROKER_EPOCH) {
            log.warn(
                    "The controller no longer knows this broker's registration; registering again");
            state = State.STARTING;
            tryRegister();
            return;
        }
        logIfRejected(error);
        queue.schedule(pauseMs(error), () -> beatIfLatest(number));
    }

    /// A registration from before `metadata.version` 3.7-IV2 lists no log directories, so the
    /// controller could not act on a failure of one. After the upgrade the broker registers again,
    /// as the same incarnation, which amends the registration.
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
        controller.register(
                registration.get(), response -> queue.execute(() -> onAmended(response)));
    }

    private void onAmended(BrokerRegistrationResponse response) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            // Retried after the next heartbeat.
            amendedEpoch = -1;
        } else if (response.brokerEpoch() > brokerEpoch) {
            // A controller of Kafka 3.7.0 assigns a new epoch instead of amending.
            brokerEpoch = response.brokerEpoch();
            beat();
        }
    }

    /// Logs each error once in a row. The channel and the quorum report a missing controller.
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

    private long pauseMs(ErrorCode error) {
        if (error == ErrorCode.NONE) {
            refused.onSuccess();
        }
        boolean waits = (state == State.RECOVERY && ready) || state == State.CONTROLLED_SHUTDOWN;
        if (!waits) {
            return heartbeatMs;
        }
        return error == ErrorCode.NONE ? IMPATIENT_MS : refused.onFailure();
    }

    private void beatIfLatest(long number) {
        if (number == heartbeats) {
            beat();
        }
    }
}
