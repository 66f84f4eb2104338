package dev.odradek.broker.load;

import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.ReportSender;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.wire.PrivateTag;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Sends load figures in this broker's heartbeats for as long as the responses request them. The
/// broker's own settings play no part, so nothing is measured under a Kafka controller.
@OwnedBy("the lifecycle queue")
public final class LoadPart implements NodePart, HeartbeatExtension {
    private final NodeContext node;
    private final BrokerLifecycle lifecycle;
    private final ReplicationPart replication;
    private final LoadThread thread;
    private final AtomicLong reportNumbers = new AtomicLong();
    private @Nullable LoadReporter reporter;

    public LoadPart(NodeContext node, MembershipPart membership, ReplicationPart replication) {
        this.node = node;
        this.lifecycle = membership.lifecycle();
        this.replication = replication;
        this.thread = new LoadThread(node.tasks(), node.lifecycleQueue());
        lifecycle.extendHeartbeats(PrivateTag.LOAD, this);
        lifecycle.extendHeartbeats(PrivateTag.UNPACED, this::unpacedField);
    }

    /// A broker that reports figures is expected to pace, but its properties file may set another
    /// mode than that of the controller.
    private byte @Nullable [] unpacedField() {
        boolean paces = node.live().current().balancer().mode().acts();
        return reporter == null || paces ? null : new byte[0];
    }

    @Override
    public byte @Nullable [] requestField() {
        return reporter == null ? null : reporter.field();
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        if (field != null) {
            SortedMap<Integer, Long> applied = LoadField.readResponse(field);
            LoadReporter running = reporter == null ? newReporter() : reporter;
            reporter = running;
            thread.tryExecute(() -> running.onResponse(applied));
        } else if (reporter != null) {
            thread.tryExecute(reporter::close);
            reporter = null;
        }
    }

    private LoadReporter newReporter() {
        return new LoadReporter(
                node,
                thread,
                new LocalSampler(node.nodeId(), replication.partitions(), replication.logs()),
                new ReportSender(reportNumbers::incrementAndGet),
                lifecycle);
    }

    @Override
    public void close(Shutdown shutdown) {
        thread.close();
    }
}
