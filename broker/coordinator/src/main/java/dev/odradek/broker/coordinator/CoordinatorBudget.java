package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.measure.TopClients;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.wire.ErrorCode;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap that the shards of all coordinators of a node take together.
///
/// Nothing can be dropped, because a group that lost its offsets would skip or repeat records. So
/// only requests that create a group or a transactional ID are rejected at the limit. Existing ones
/// may still grow, and a shard always loads. The default limit leaves room for that, and for the
/// shards of a failed node. From half of the limit on, a shard also rejects writes while many of
/// its records cannot be committed.
///
/// Thread-safe.
public final class CoordinatorBudget {
    /// Clients retry after this error, and keep their connection to the coordinator.
    static final ErrorCode REJECTION = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

    private static final Logger log = LoggerFactory.getLogger(CoordinatorBudget.class);
    private static final long WARNING_INTERVAL_MS = 10 * 60_000;
    private static final String METRIC = "odradek.server:type=CoordinatorState,name=";

    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong rejections = new AtomicLong();
    private final TopClients creators;
    private final RateLimitedLog warnings;
    private volatile long limitBytes = Long.MAX_VALUE;

    /// Creates a budget without a limit.
    public CoordinatorBudget(Clock clock) {
        creators = new TopClients(clock);
        warnings = RateLimitedLog.perInterval(log, clock, 1, WARNING_INTERVAL_MS);
    }

    public void configure(BrokerConfig config) {
        limitBytes = NodeHeap.stateLimitBytes(config.get(OwnSettings.COORDINATOR_STATE_MAX_BYTES));
    }

    /// @param bytes the change in the size of a shard
    void add(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    /// Whether requests need [#admits]. Below half of the limit, they pay for nothing else.
    boolean isHalfUsed() {
        return usedBytes.get() >= limitBytes / 2;
    }

    private boolean isAlmostUsed() {
        return usedBytes.get() > limitBytes / 4 * 3;
    }

    /// Decides on a request that creates a group or a transactional ID.
    boolean admits(RequestContext client, String key) {
        String principal = client.principal().toString();
        String address = client.clientAddress().getHostAddress();
        if (usedBytes.get() >= limitBytes) {
            rejections.incrementAndGet();
            warnings.warn(
                    "rejected",
                    () ->
                            "Rejected the new group or transactional ID %s of principal %s with client ID %s at %s, which will retry. %s"
                                    .formatted(
                                            LogText.quoted(key),
                                            LogText.quoted(principal),
                                            LogText.quoted(client.clientId()),
                                            address,
                                            explanation()));
            return false;
        }
        creators.add(principal, client.clientId(), address, 1);
        if (isAlmostUsed()) {
            warnings.warn(
                    "almost",
                    () ->
                            "New groups and transactional IDs will soon be rejected. "
                                    + explanation());
        }
        return true;
    }

    private String explanation() {
        return "The coordinators hold %s. The most new ones came from: %s. Fix those clients and delete their groups, or raise the limit"
                .formatted(usage(), creators.describe());
    }

    private String usage() {
        return "%d of %d bytes (%s)"
                .formatted(usedBytes.get(), limitBytes, OwnSettings.COORDINATOR_STATE_MAX_BYTES);
    }

    public void addTo(NodeReport.Builder report) {
        if (isAlmostUsed()) {
            boolean isFull = usedBytes.get() >= limitBytes;
            report.add(
                    NodeProblem.of(
                            isFull
                                    ? NodeProblem.Kind.COORDINATOR_STATE_FULL
                                    : NodeProblem.Kind.COORDINATOR_STATE_LARGE,
                            usage()));
        }
    }

    public void addMetrics(Metrics metrics) {
        metrics.gauge(METRIC + "UsedBytes", usedBytes::get);
        metrics.gauge(METRIC + "LimitBytes", () -> limitBytes);
        metrics.gauge(METRIC + "RejectedRequests", rejections::get);
    }
}
