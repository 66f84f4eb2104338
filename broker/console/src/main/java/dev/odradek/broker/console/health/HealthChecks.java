package dev.odradek.broker.console.health;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.net.http.HttpPages.Responder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Responds to health checks. They need neither credentials nor TLS, so a response never names a
/// topic. Its first line is the status, and each further line describes a problem.
///
/// | path | 200 while | otherwise |
/// | --- | --- | --- |
/// | `/health/live` | the process responds | |
/// | `/health/ready` | clients are served | 503 |
/// | `/health/synced` | clients are served, and the node has caught up: [CatchUp] | 503 |
/// | `/health/storage` | no directory is full, stalled, offline or damaged | 503 |
/// | `/health/certificates` | no certificate of the node has expired | 503 |
/// | `/health/quorum` | the node receives metadata: `ControllerContact` | 503 |
public final class HealthChecks {
    /// The maximum number of checks that wait for a worker. The connection limit does not bound
    /// them, because a check stays queued when its connection is closed.
    private static final int QUEUED_MAX = 256;

    private static final String NO_CONTROLLER =
            "no active controller is reachable, so the metadata may be out of date";

    private final Semaphore queued = new Semaphore(QUEUED_MAX);
    private final Supplier<@Nullable String> unreadiness;
    private final Supplier<StorageHealth> storage;
    private final Supplier<List<Path>> fullDirectories;
    private final Supplier<List<String>> expiredCertificates;
    private final BooleanSupplier hasLostController;
    private final CatchUp catchUp;
    private final WorkerPool workers;

    /// @param unreadiness supplies the reason why the node does not serve clients, or null if it
    ///   does
    /// @param fullDirectories may wait for the disks
    public HealthChecks(
            Supplier<@Nullable String> unreadiness,
            Supplier<StorageHealth> storage,
            Supplier<List<Path>> fullDirectories,
            Supplier<List<String>> expiredCertificates,
            BooleanSupplier hasLostController,
            CatchUp catchUp,
            WorkerPool workers) {
        this.unreadiness = unreadiness;
        this.storage = storage;
        this.fullDirectories = fullDirectories;
        this.expiredCertificates = expiredCertificates;
        this.hasLostController = hasLostController;
        this.catchUp = catchUp;
        this.workers = workers;
    }

    /// Responds if `path` is a health check. Does not block.
    ///
    /// @return false for any other path
    public boolean handle(String path, Responder reply) {
        switch (path) {
            case "/health/live" -> reply.text(200, "live");
            case "/health/ready" -> {
                // One stalled log directory does not fail this check, because that would take
                // clients away from the node's healthy disks.
                StorageHealth health = storage.get();
                boolean isReady = unreadiness.get() == null && health.isUsable();
                respond(reply, isReady, isReady ? "ready" : "not ready", problems(health));
            }
            case "/health/synced" -> synced(reply);
            case "/health/storage" -> storage(reply);
            case "/health/certificates" -> {
                // No probe includes this, because a restart or the removal of all nodes would also
                // end the connections that still work.
                List<String> expired = expiredCertificates.get();
                respond(reply, expired.isEmpty(), expired.isEmpty() ? "valid" : "expired", expired);
            }
            case "/health/quorum" -> {
                if (hasLostController.getAsBoolean()) {
                    respond(reply, false, "disconnected", List.of(NO_CONTROLLER));
                } else {
                    reply.text(200, "connected");
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void synced(Responder reply) {
        StorageHealth health = storage.get();
        String reason = unreadiness.get();
        if (reason != null) {
            respondSynced(reply, List.of(reason), health);
        } else if (catchUp.isComplete() || !health.isUsable()) {
            respondSynced(reply, List.of(), health);
        } else {
            onWorker(
                    () -> respondSynced(reply, catchUp.check(), health),
                    obstacle -> respondSynced(reply, List.of(obstacle), health));
        }
    }

    private void storage(Responder reply) {
        Consumer<StorageHealth> send =
                health -> {
                    boolean isHealthy = health.problems().isEmpty();
                    respond(
                            reply,
                            isHealthy,
                            isHealthy ? "healthy" : "degraded",
                            health.problems());
                };
        StorageHealth known = storage.get();
        if (known.isUsable()) {
            onWorker(
                    () -> send.accept(known.withFull(fullDirectories.get())),
                    obstacle -> send.accept(known.with("the free space is unknown: " + obstacle)));
        } else {
            send.accept(known);
        }
    }

    /// @param otherwise receives the reason if the check cannot run
    private void onWorker(Runnable check, Consumer<String> otherwise) {
        if (!queued.tryAcquire()) {
            otherwise.accept("too many checks are in progress");
        } else if (!workers.tryExecute(
                () -> {
                    queued.release();
                    check.run();
                })) {
            queued.release();
            otherwise.accept("the node is shutting down");
        }
    }

    private void respondSynced(Responder reply, List<String> reasons, StorageHealth health) {
        boolean isSynced = reasons.isEmpty() && health.isUsable();
        var problems = new ArrayList<>(reasons);
        problems.addAll(problems(health));
        respond(reply, isSynced, isSynced ? "synced" : "not synced", problems);
    }

    /// A lost controller is reported without failing a broker's readiness. That would take clients
    /// away from all brokers at once, although their leaders still work.
    private List<String> problems(StorageHealth health) {
        var problems = new ArrayList<>(health.problems());
        if (hasLostController.getAsBoolean()) {
            problems.add(NO_CONTROLLER);
        }
        return problems;
    }

    private static void respond(
            Responder reply, boolean passes, String status, List<String> problems) {
        reply.text(
                passes ? 200 : 503,
                problems.isEmpty() ? status : status + "\n" + String.join("\n", problems));
    }
}
