package dev.odradek.broker.balancer;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A channel to the controller in this process that adds a [BalancerReport] to each response whose
/// request names one. Reports are written on a worker, because a plan can be large.
public final class BalancerReporter implements ControllerChannel {
    /// The maximum number of reports that wait for the worker.
    static final int PENDING_MAX = 32;

    private final Semaphore pending = new Semaphore(PENDING_MAX);
    private final ControllerChannel controller;
    private final int nodeId;
    private final Supplier<BalancerStatus> status;
    private final Supplier<ClusterImage> image;
    private final WorkerPool worker;
    private final Clock clock;

    public BalancerReporter(
            ControllerChannel controller,
            int nodeId,
            Supplier<BalancerStatus> status,
            Supplier<ClusterImage> image,
            WorkerPool worker,
            Clock clock) {
        this.controller = controller;
        this.nodeId = nodeId;
        this.status = status;
        this.image = image;
        this.worker = worker;
        this.clock = clock;
    }

    @Override
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api, ControllerContext context, Q request, Consumer<R> onResponse) {
        BalancerReport report =
                request instanceof ListPartitionReassignmentsRequest list
                        ? BalancerReport.requestedBy(list)
                        : null;
        if (report == null) {
            controller.send(api, context, request, onResponse);
            return;
        }
        controller.send(
                api,
                context,
                request,
                response ->
                        complete(
                                report,
                                (ListPartitionReassignmentsResponse) response,
                                () -> onResponse.accept(response)));
    }

    private void complete(
            BalancerReport report, ListPartitionReassignmentsResponse response, Runnable respond) {
        if (response.errorCode() != ErrorCode.NONE.code()) {
            respond.run();
        } else if (!pending.tryAcquire()) {
            fail(response, ErrorCode.REQUEST_TIMED_OUT, "Too many reports are in progress");
            respond.run();
        } else if (!worker.tryExecute(() -> write(report, response, respond))) {
            pending.release();
            fail(response, ErrorCode.NOT_CONTROLLER, "The controller is shutting down");
            respond.run();
        }
    }

    private void write(
            BalancerReport report, ListPartitionReassignmentsResponse response, Runnable respond) {
        try {
            BalancerStatus current = status.get();
            if (current.isActive()) {
                BalancerReport.attach(json(report, current), response);
            } else {
                // A standby's status is empty. The caller retries with the next controller.
                fail(response, ErrorCode.NOT_CONTROLLER, "The active controller has changed");
            }
        } catch (BalancerReport.UnavailableException e) {
            fail(response, ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        } catch (RuntimeException | VirtualMachineError e) {
            bugs.report("writing a report of the balancer", e);
            fail(response, ErrorCode.UNKNOWN_SERVER_ERROR, "See the log of node " + nodeId);
        } finally {
            pending.release();
        }
        respond.run();
    }

    private String json(BalancerReport report, BalancerStatus current)
            throws BalancerReport.UnavailableException {
        return switch (report) {
            case STATUS -> new StatusJson(current, nodeId, clock.monotonicMs()).text();
            case PLAN -> new PlanJson(current, image.get()).text();
        };
    }

    private static void fail(
            ListPartitionReassignmentsResponse response, ErrorCode error, String message) {
        response.errorCode(error.code()).errorMessage(message);
    }
}
