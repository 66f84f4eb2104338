package dev.odradek.broker.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.balancer.BalancerReport;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.net.http.HttpPages.Responder;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Serves the [reports][BalancerReport] of the balancer. Each node requests them from the active
/// controller, so that the operator need not find it. Thread-safe.
final class BalancerRoutes {
    static final int TIMEOUT_MS = 10_000;

    /// The maximum number of requests that the controller has not responded to.
    static final int PENDING_MAX = 8;

    private static final Map<String, BalancerReport> REPORTS =
            Map.of("/balancer", BalancerReport.STATUS, "/balancer/plan", BalancerReport.PLAN);
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/json; charset=utf-8");
    private static final String NO_RESPONSE =
            "The active controller is not responding; check whether the metadata quorum has a"
                    + " leader";

    private final Semaphore pending = new Semaphore(PENDING_MAX);
    private final Supplier<ControllerChannel> controller;
    private final TaskQueue timer;

    /// @param controller supplies the channel to the active controller
    BalancerRoutes(Supplier<ControllerChannel> controller, TaskQueue timer) {
        this.controller = controller;
        this.timer = timer;
    }

    boolean serves(String path) {
        return REPORTS.containsKey(path);
    }

    /// Responds to an authorized request for a path that this class [serves][#serves].
    void handle(String path, Responder reply) {
        BalancerReport report = Objects.requireNonNull(REPORTS.get(path));
        if (!pending.tryAcquire()) {
            reply.text(503, "Too many requests are waiting for the active controller; try again");
            return;
        }
        var hasReplied = new AtomicBoolean();
        ScheduledTask timeout =
                timer.schedule(
                        TIMEOUT_MS,
                        () -> {
                            if (!hasReplied.getAndSet(true)) {
                                reply.text(503, NO_RESPONSE);
                            }
                        });
        var api = Apis.LIST_PARTITION_REASSIGNMENTS;
        controller
                .get()
                .send(
                        api,
                        ControllerContext.local(api.highestVersion()),
                        report.request(),
                        response -> {
                            pending.release();
                            timeout.cancel();
                            if (!hasReplied.getAndSet(true)) {
                                send(response, reply);
                            }
                        });
    }

    private static void send(ListPartitionReassignmentsResponse response, Responder reply) {
        try {
            reply.send(200, HEADERS, BalancerReport.read(response).getBytes(UTF_8));
        } catch (BalancerReport.UnavailableException e) {
            reply.text(503, String.valueOf(e.getMessage()));
        }
    }
}
