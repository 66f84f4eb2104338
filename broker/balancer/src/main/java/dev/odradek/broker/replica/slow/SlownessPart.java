package dev.odradek.broker.replica.slow;

import dev.odradek.balance.report.SlownessReport;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.DiskProbe;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports latencies and stalled log directories in each heartbeat, while the active controller
/// requests that in its responses. It does so while the balancer is on.
///
/// The latencies come from probes: an empty fetch from other brokers, and a one-byte flush in each
/// log directory. Real fetches also wait for records and throttles, and real flushes vary with
/// their size. Above all, a demoted broker gets no real fetches by which it could prove its
/// recovery. However, probes miss slowness that affects only large transfers.
@OwnedBy("the lifecycle queue")
public final class SlownessPart implements NodePart, HeartbeatExtension {
    private static final Logger log = LoggerFactory.getLogger(SlownessPart.class);
    private static final BugLog bugs = new BugLog(log);
    private static final long PROBE_INTERVAL_MS = 2_000;
    private static final String PROBE_FILE = ".odradek-latency";

    private final NodeContext node;
    private final BrokerLifecycle lifecycle;
    private final LogDirectories logs;
    private final StallReports stalls;
    private final WorkerPool flushers;
    private final LatencyProbes<Integer> fetches;
    private final LatencyProbes<Path> flushes;
    // Owned by the disk-watchdog queue.
    private final Set<Path> stalled = new HashSet<>();
    private volatile boolean isServing;
    private volatile boolean isRequested;
    private boolean isProbing;

    public SlownessPart(NodeContext node, MembershipPart membership, ReplicationPart replication) {
        this.node = node;
        this.lifecycle = membership.lifecycle();
        this.logs = replication.logs();
        this.stalls = new StallReports(node, logs, replication.partitions());
        this.flushers = node.tasks().pool("latency-probe", logs.paths().size());
        this.fetches = new LatencyProbes<>(node.clock(), node.lifecycleQueue(), this::fetch);
        this.flushes = new LatencyProbes<>(node.clock(), node.lifecycleQueue(), this::flush);
        lifecycle.extendHeartbeats(PrivateTag.SLOWNESS, this);
    }

    @Override
    public void onStarted() {
        isServing = true;
        node.stalls().subscribe(this::onStallSample);
    }

    private boolean isOn() {
        return isServing && isRequested;
    }

    /// Sends a heartbeat when a stall begins or ends. Runs on the disk-watchdog queue.
    private void onStallSample(DiskActivity directory) {
        Path path = directory.directory();
        boolean hasChanged = directory.stall() == null ? stalled.remove(path) : stalled.add(path);
        if (hasChanged && isOn()) {
            lifecycle.heartbeatNow();
        }
    }

    @Override
    public byte @Nullable [] requestField() {
        if (!isOn()) {
            return null;
        }
        var directories = stalls.directories();
        return new SlownessReport(
                        fetches.latenciesMs(),
                        slowestFlush(),
                        node.stalls().metadata().stall() != null,
                        directories,
                        stalls.nextLeaders(directories))
                .toBytes();
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        isRequested = field != null;
        if (isOn() && !isProbing) {
            probe();
        }
    }

    private SlownessReport.@Nullable Flush slowestFlush() {
        return flushes.latenciesMs().entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(each -> new SlownessReport.Flush(each.getKey().toString(), each.getValue()))
                .orElse(null);
    }

    private void probe() {
        isProbing = isOn();
        if (!isProbing) {
            fetches.probe(List.of());
            flushes.probe(List.of());
            return;
        }
        node.lifecycleQueue().schedule(PROBE_INTERVAL_MS, this::probe);
        bugs.run(
                "probing latencies",
                () -> {
                    fetches.probe(partners());
                    flushes.probe(
                            logs.paths().stream().filter(path -> !logs.isOffline(path)).toList());
                });
    }

    /// Returns the active brokers that follow this one in a ring ordered by ID, so that in a large
    /// cluster each broker is probed by equally many.
    private List<Integer> partners() {
        int self = node.nodeId();
        return node.image().brokers().values().stream()
                .filter(broker -> broker.id() != self && broker.isActive())
                .map(BrokerRegistration::id)
                .sorted(
                        Comparator.<Integer, Boolean>comparing(id -> id < self)
                                .thenComparing(id -> id))
                .limit(SlownessReport.PARTNERS_MAX)
                .toList();
    }

    /// Fetches as a follower, so that no client quota applies.
    private void fetch(int brokerId, LatencyProbes.Completion completion) {
        var request = new FetchRequest().maxWaitMs(0);
        request.replicaState().replicaId(node.nodeId()).replicaEpoch(lifecycle.brokerEpoch());
        BrokerClient.of(node, ChannelNames.LATENCY_PROBE, SlownessReport.NO_RESPONSE_MS)
                .optional()
                .send(
                        brokerId,
                        Apis.FETCH,
                        request,
                        _ -> completion.onDone(true),
                        e -> completion.onDone(e.error() == ErrorCode.UNSUPPORTED_VERSION));
    }

    private void flush(Path directory, LatencyProbes.Completion completion) {
        flushers.tryExecute(() -> {
            DiskProbe.run(node.environment().disk(), directory, PROBE_FILE);
            completion.onDone(true);
        });
    }

    @Override
    public void stop() {
        isServing = false;
    }

    @Override
    public void close(Shutdown shutdown) {
        shutdown.step("the latency probe", flushers::close);
    }
}
