package dev.odradek.broker.replica;

import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.MembershipPart;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.controller.partition.HandoverTag;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Prepares the partitions that this broker leads for planned leader changes: the elections that
/// the controller announces in heartbeat responses, and a controlled shutdown.
public final class HandoverPart implements NodePart, HeartbeatExtension {
    private static final Logger log = LoggerFactory.getLogger(HandoverPart.class);
    private static final long SHUTDOWN_WAIT_MS_MAX = 5_000;
    private static final long POLL_MS = 5;

    private final NodeContext node;
    private final BrokerLifecycle lifecycle;
    private final ReplicationPart replication;

    public HandoverPart(NodeContext node, MembershipPart membership, ReplicationPart replication) {
        this.node = node;
        this.lifecycle = membership.lifecycle();
        this.replication = replication;
        lifecycle.extendHeartbeats(PrivateTag.HANDOVER, this);
    }

    @Override
    public byte[] requestField() {
        return new byte[0];
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        List<HandoverTag.Request> requested = HandoverTag.read(field);
        if (!requested.isEmpty()) {
            replication.queue().tryExecute(() -> requested.forEach(this::prepare));
        }
    }

    private void prepare(HandoverTag.Request request) {
        PartitionId id = request.partition();
        if (replication.lookup().find(id.topicId(), "", id.partition(), true)
                instanceof PartitionLookup.Found(Partition partition)) {
            partition.requestHandover(request.isUrgent());
        }
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        return List.of((delta, _) -> heartbeatIfElectionIsLikely(delta));
    }

    /// The balancer follows a reassignment with an election, which need not wait for the next
    /// regular heartbeat.
    private void heartbeatIfElectionIsLikely(ImageDelta delta) {
        for (var topic : delta.topics().changed()) {
            for (var changed : topic.partitions().entrySet()) {
                PartitionRegistration now = changed.getValue();
                if (now.leader() == node.nodeId()
                        && now.preferredLeader() != now.leader()
                        && topic.partitionBefore(changed.getKey())
                                instanceof PartitionRegistration before
                        && !before.replicas().equals(now.replicas())) {
                    lifecycle.heartbeatNow();
                    return;
                }
            }
        }
    }

    /// Returns a future that completes when the in-sync followers have all records that this broker
    /// has acknowledged, or after a few seconds.
    public CompletableFuture<Void> prepareShutdown() {
        var prepared = new CompletableFuture<Void>();
        long deadlineMs = node.clock().monotonicMs() + SHUTDOWN_WAIT_MS_MAX;
        node.lifecycleQueue()
                .execute(() -> {
                    replication.partitions().prepareShutdown();
                    awaitReady(List.of(), deadlineMs, prepared);
                });
        return prepared;
    }

    private static List<Partition> unready(Collection<Partition> partitions) {
        return partitions.stream().filter(each -> !each.isReadyForHandover()).toList();
    }

    /// Polls the partitions that were not ready, and then checks all again. This broker may
    /// meanwhile have replaced a failed leader, whose last records the other followers lack.
    private void awaitReady(
            List<Partition> polled, long deadlineMs, CompletableFuture<Void> prepared) {
        List<Partition> remaining = unready(polled);
        List<Partition> waiting =
                remaining.isEmpty() ? unready(replication.partitions().all()) : remaining;
        if (waiting.isEmpty()) {
            prepared.complete(null);
        } else if (node.clock().monotonicMs() < deadlineMs) {
            node.lifecycleQueue()
                    .schedule(POLL_MS, () -> awaitReady(waiting, deadlineMs, prepared));
        } else {
            log.warn(
                    "The in-sync followers of {} partitions, such as {}, did not catch up within {} ms. Continuing the controlled shutdown; the latest records written with acks=1 may be lost",
                    waiting.size(),
                    waiting.getFirst().topicPartition(),
                    SHUTDOWN_WAIT_MS_MAX);
            prepared.complete(null);
        }
    }
}
