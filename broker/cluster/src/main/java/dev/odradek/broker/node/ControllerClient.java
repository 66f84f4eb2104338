package dev.odradek.broker.node;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.broker.audit.RequestAuditLog;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AllocateProducerIdsRequest;
import dev.odradek.wire.message.AllocateProducerIdsResponse;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.ControllerRegistrationResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this node's own requests to the active controller.
public final class ControllerClient implements BrokerLifecycle.Controller, TopicCreationChannel {
    private static final Logger log = LoggerFactory.getLogger(ControllerClient.class);

    private final ControllerChannel channel;
    private final @Nullable RequestAuditLog audit;

    /// Creates a client without an audit log.
    public ControllerClient(ControllerChannel channel) {
        this(channel, null);
    }

    public ControllerClient(ControllerChannel channel, @Nullable RequestAuditLog audit) {
        this.channel = channel;
        this.audit = audit;
    }

    @Override
    public void register(
            BrokerRegistrationRequest request, Consumer<BrokerRegistrationResponse> onResponse) {
        send(Apis.BROKER_REGISTRATION, request, onResponse);
    }

    @Override
    public void heartbeat(
            BrokerHeartbeatRequest request, Consumer<BrokerHeartbeatResponse> onResponse) {
        send(Apis.BROKER_HEARTBEAT, request, onResponse);
    }

    public void registerController(
            ControllerRegistrationRequest request,
            Consumer<ControllerRegistrationResponse> onResponse) {
        send(Apis.CONTROLLER_REGISTRATION, request, onResponse);
    }

    public void assignReplicas(
            AssignReplicasToDirsRequest request,
            Consumer<AssignReplicasToDirsResponse> onResponse) {
        send(Apis.ASSIGN_REPLICAS_TO_DIRS, request, onResponse);
    }

    public void alterPartitions(
            AlterPartitionRequest request, Consumer<AlterPartitionResponse> onResponse) {
        send(Apis.ALTER_PARTITION, request, onResponse);
    }

    public void createTopics(
            CreateTopicsRequest request, Consumer<CreateTopicsResponse> onResponse) {
        send(Apis.CREATE_TOPICS, request, onResponse);
    }

    @Override
    public void createTopics(
            @Nullable RequestContext cause,
            CreateTopicsRequest request,
            Consumer<CreateTopicsResponse> onResponse) {
        createTopics(
                request,
                cause == null || audit == null
                        ? onResponse
                        : audit.watchAutoCreation(cause, request, onResponse));
    }

    public void allocateProducerIds(
            int brokerId, long brokerEpoch, Consumer<AllocateProducerIdsResponse> onResponse) {
        var request = new AllocateProducerIdsRequest().brokerId(brokerId).brokerEpoch(brokerEpoch);
        send(Apis.ALLOCATE_PRODUCER_IDS, request, onResponse);
    }

    private <Q extends Message, R extends Message> void send(
            Api<Q, R> api, Q request, Consumer<R> onResponse) {
        channel.send(
                api,
                ControllerContext.local(api.highestVersion()),
                request,
                response -> {
                    try {
                        onResponse.accept(response);
                    } catch (QueueClosedException e) {
                        log.debug("Dropping {} response because the node is shutting down", api, e);
                    }
                });
    }
}
