package dev.odradek.controller.partition;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.AssignReplicasToDirsResponse;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.ElectLeadersResponse;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Manages the leaders, ISRs and directory assignments of partitions. Source: Kafka 4.3.1
/// ReplicationControlManager.
public final class PartitionControl {
    /// The maximum number of elections in one run of leader balancing or of the check for
    /// leaderless partitions.
    static final int ELECTIONS_MAX = 1_000;

    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    private final HandoverControl handovers;

    public PartitionControl(HandoverControl handovers) {
        this.handovers = handovers;
    }

    /// Handles AlterPartition, with which a leader proposes a new ISR.
    public Decision<AlterPartitionResponse> alter(
            ClusterView view, ControllerContext context, AlterPartitionRequest request) {
        var response = new AlterPartitionResponse();
        ApiError stale = view.checkBrokerEpoch(request.brokerId(), request.brokerEpoch());
        if (stale.isFailure()) {
            return Decision.responseOnly(response.errorCode(stale.code().code()));
        }
        var records = new ArrayList<VersionedRecord>();
        for (var requested : request.topics()) {
            var topicResult = new AlterPartitionResponse.TopicData().topicId(requested.topicId());
            response.topics().add(topicResult);
            TopicImage topic = view.image().topics().topic(requested.topicId());
            for (var partition : requested.partitions()) {
                topicResult
                        .partitions()
                        .add(alter(view, context, request.brokerId(), topic, partition, records));
            }
        }
        return Decision.of(records, response);
    }

    private AlterPartitionResponse.PartitionData alter(
            ClusterView view,
            ControllerContext context,
            int brokerId,
            @Nullable TopicImage topic,
            AlterPartitionRequest.PartitionData requested,
            List<VersionedRecord> records) {
        int id = requested.partitionIndex();
        var result = new AlterPartitionResponse.PartitionData().partitionIndex(id);
        if (topic == null) {
            return result.errorCode(ErrorCode.UNKNOWN_TOPIC_ID.code());
        }
        PartitionRegistration partition = topic.partition(id);
        if (partition == null) {
            return result.errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        var isr = new TreeMap<Integer, Long>();
        var wanted = new ArrayList<Integer>();
        if (context.apiVersion() < 3) {
            requested.newIsr().forEach(broker -> isr.put(broker, -1L));
            wanted.addAll(requested.newIsr());
        } else {
            for (var state : requested.newIsrWithEpochs()) {
                isr.put(state.brokerId(), state.brokerEpoch());
                wanted.add(state.brokerId());
            }
        }
        ErrorCode error = check(view, brokerId, partition, requested, isr, wanted);
        if (error != ErrorCode.NONE) {
            return result.errorCode(error.code());
        }
        var key = new PartitionId(topic.id(), id);
        boolean isReady = PrivateTag.HANDOVER.find(requested.unknownTaggedFields()) != null;
        if (isReady && handovers.needsNewProposal(key, partition)) {
            // An empty change bumps the partition epoch, in which a ready leader proposes again.
            var bump = new PartitionChangeRecord().topicId(topic.id()).partitionId(id);
            records.add(new VersionedRecord(bump, view.version().partitionRecordVersion()));
            return result.errorCode(ErrorCode.INVALID_UPDATE_VERSION.code());
        }
        var change =
                view.change(topic, id, partition)
                        .isr(wanted)
                        .recoveryState(LeaderRecoveryState.of(requested.leaderRecoveryState()));
        if (view.isUncleanElectionEnabled(topic)) {
            change.election(PartitionChange.Election.UNCLEAN);
        }
        if (isReady) {
            handovers.onReady(view, key, partition, change);
        } else if (!partition.isr().containsAll(wanted)) {
            ControllerMoment.ISR_EXPANSION_ACCEPTED.reach();
            handovers.onIsrExpansion(view, topic, id, partition);
        }
        Optional<VersionedRecord> record = change.record();
        if (record.isPresent()) {
            records.add(record.get());
            var changed = (PartitionChangeRecord) record.get().message();
            partition = ImageDelta.changed(partition, changed);
            int leader = changed.leader();
            if (leader != brokerId && leader != PartitionRegistration.NO_LEADER_CHANGE) {
                ControllerMoment.LEADER_REPLACED_ON_PROPOSAL.reach();
                // The change completed a reassignment or a handover that moved the leadership.
                return result.errorCode(ErrorCode.NEW_LEADER_ELECTED.code());
            }
        } else if (isReady) {
            handovers.onDeclined(key, partition);
        }
        return result.leaderId(partition.leader())
                .isr(new ArrayList<>(partition.isr()))
                .leaderRecoveryState(partition.leaderRecoveryState().code())
                .leaderEpoch(partition.leaderEpoch())
                .partitionEpoch(partition.partitionEpoch());
    }

    private static ErrorCode check(
            ClusterView view,
            int brokerId,
            PartitionRegistration partition,
            AlterPartitionRequest.PartitionData requested,
            TreeMap<Integer, Long> isr,
            List<Integer> wanted) {
        // If the leader's epochs are newer than those in this image, the leader has seen records
        // from a newer controller, so this controller is no longer active.
        if (requested.leaderEpoch() > partition.leaderEpoch()
                || requested.partitionEpoch() > partition.partitionEpoch()) {
            return ErrorCode.NOT_CONTROLLER;
        }
        if (requested.leaderEpoch() < partition.leaderEpoch()) {
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        if (brokerId != partition.leader()) {
            return ErrorCode.INVALID_REQUEST;
        }
        if (requested.partitionEpoch() < partition.partitionEpoch()) {
            return ErrorCode.INVALID_UPDATE_VERSION;
        }
        byte recovery = requested.leaderRecoveryState();
        boolean recovering = recovery == LeaderRecoveryState.RECOVERING.code();
        if (isr.size() != wanted.size()
                || !partition.replicas().containsAll(isr.keySet())
                || !isr.containsKey(partition.leader())
                || recovery < 0
                || recovery > 1
                || (recovering
                        && (isr.size() > 1
                                || partition.leaderRecoveryState()
                                        == LeaderRecoveryState.RECOVERED))) {
            return ErrorCode.INVALID_REQUEST;
        }
        for (var member : isr.entrySet()) {
            BrokerRegistration broker = view.image().broker(member.getKey());
            long epoch = member.getValue();
            if (broker == null || !broker.isActive() || (epoch != -1 && epoch != broker.epoch())) {
                ControllerMoment.INELIGIBLE_REPLICA_REJECTED.reach();
                return ErrorCode.INELIGIBLE_REPLICA;
            }
        }
        return ErrorCode.NONE;
    }

    /// Runs the preferred or unclean elections of an ElectLeaders request at once.
    ///
    /// @param handedOver the partitions whose leader may already have changed for this request
    Decision<ElectLeadersResponse> elect(
            ClusterView view, ElectLeadersRequest request, Set<PartitionId> handedOver) {
        var response = new ElectLeadersResponse();
        byte type = request.electionType();
        if (type != PREFERRED && type != UNCLEAN) {
            return Decision.responseOnly(response.errorCode(ErrorCode.INVALID_REQUEST.code()));
        }
        var records = new ArrayList<VersionedRecord>();
        var wanted = request.topicPartitions();
        if (wanted == null) {
            for (var topic : view.image().topics().byName().values()) {
                var result = new ElectLeadersResponse.ReplicaElectionResult().topic(topic.name());
                response.replicaElectionResults().add(result);
                for (int id : topic.partitions().keySet()) {
                    ApiError error = elect(view, topic.name(), id, type, handedOver, records);
                    if (error.code() != ErrorCode.ELECTION_NOT_NEEDED) {
                        result.partitionResult().add(result(id, error));
                    }
                }
            }
        } else {
            for (var topic : wanted) {
                var result = new ElectLeadersResponse.ReplicaElectionResult().topic(topic.topic());
                response.replicaElectionResults().add(result);
                for (int id : topic.partitions()) {
                    result.partitionResult()
                            .add(
                                    result(
                                            id,
                                            elect(
                                                    view,
                                                    topic.topic(),
                                                    id,
                                                    type,
                                                    handedOver,
                                                    records)));
                }
            }
        }
        return Decision.of(records, response);
    }

    private static ElectLeadersResponse.PartitionResult result(int partitionId, ApiError error) {
        return new ElectLeadersResponse.PartitionResult()
                .partitionId(partitionId)
                .errorCode(error.code().code())
                .errorMessage(error.message());
    }

    private static ApiError elect(
            ClusterView view,
            String topicName,
            int partitionId,
            byte type,
            Set<PartitionId> handedOver,
            List<VersionedRecord> records) {
        TopicImage topic = view.image().topics().topic(topicName);
        if (topic == null) {
            return new ApiError(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as " + topicName);
        }
        PartitionRegistration partition = topic.partition(partitionId);
        if (partition == null) {
            return new ApiError(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                    "No such partition as " + topicName + "-" + partitionId);
        }
        if (type == PREFERRED
                ? partition.leader() == partition.preferredLeader()
                : partition.hasLeader()) {
            return handedOver.contains(new PartitionId(topic.id(), partitionId))
                    ? ApiError.NONE
                    : ApiError.of(ErrorCode.ELECTION_NOT_NEEDED);
        }
        var record =
                view.change(topic, partitionId, partition)
                        .election(
                                type == PREFERRED
                                        ? PartitionChange.Election.PREFERRED
                                        : PartitionChange.Election.FORCED)
                        .record();
        if (record.isEmpty()) {
            return ApiError.of(
                    type == PREFERRED
                            ? ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE
                            : ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        }
        records.add(record.get());
        return ApiError.NONE;
    }

    /// Moves leadership back to preferred replicas that are healthy and not being drained. The
    /// response indicates whether more work remains.
    public Decision<Boolean> balance(ClusterView view) {
        return visit(
                view,
                view.index().notPreferred(),
                (topic, id, partition) ->
                        view.electPreferred(
                                topic,
                                id,
                                partition,
                                (now, state) -> {
                                    int preferred = state.preferredLeader();
                                    return state.leader() != preferred
                                            && !now.isDraining(preferred)
                                            && now.ratings().of(preferred, topic.id(), id, state)
                                                    == LeaderFitness.HEALTHY;
                                }));
    }

    /// Elects leaders for leaderless partitions, from outside the ISR if the topic allows unclean
    /// elections. The response indicates whether more work remains.
    public Decision<Boolean> electForLeaderless(ClusterView view) {
        return visit(view, view.index().leaderless(), view::electIfLeaderless);
    }

    private interface PartitionVisitor {
        Optional<VersionedRecord> record(
                TopicImage topic, int partitionId, PartitionRegistration partition);
    }

    private static Decision<Boolean> visit(
            ClusterView view, Set<Uuid> topics, PartitionVisitor visit) {
        var records = new ArrayList<VersionedRecord>();
        for (var topicId : topics) {
            TopicImage topic = view.image().topics().topic(topicId);
            if (topic == null) {
                continue;
            }
            for (var partition : topic.partitions().entrySet()) {
                if (records.size() >= ELECTIONS_MAX) {
                    return Decision.of(records, true);
                }
                visit.record(topic, partition.getKey(), partition.getValue())
                        .ifPresent(records::add);
            }
        }
        return Decision.of(records, false);
    }

    /// Handles AssignReplicasToDirs, with which a broker reports the log directories of its
    /// replicas.
    public Decision<AssignReplicasToDirsResponse> assign(
            ClusterView view, AssignReplicasToDirsRequest request) {
        var response = new AssignReplicasToDirsResponse();
        if (!view.version().isDirectoryAssignmentSupported()) {
            return Decision.responseOnly(response.errorCode(ErrorCode.UNSUPPORTED_VERSION.code()));
        }
        int brokerId = request.brokerId();
        ApiError stale = view.checkBrokerEpoch(brokerId, request.brokerEpoch());
        BrokerRegistration broker = view.image().broker(brokerId);
        if (stale.isFailure() || broker == null) {
            return Decision.responseOnly(response.errorCode(stale.code().code()));
        }
        var records = new ArrayList<VersionedRecord>();
        for (var directory : request.directories()) {
            boolean isOffline = !broker.hasOnlineDirectory(directory.id());
            var directoryResult =
                    new AssignReplicasToDirsResponse.DirectoryData().id(directory.id());
            for (var topicData : directory.topics()) {
                TopicImage topic = view.image().topics().topic(topicData.topicId());
                var topicResult =
                        new AssignReplicasToDirsResponse.TopicData().topicId(topicData.topicId());
                for (var partitionData : topicData.partitions()) {
                    int id = partitionData.partitionIndex();
                    ErrorCode error =
                            topic == null
                                    ? ErrorCode.UNKNOWN_TOPIC_ID
                                    : assign(
                                            view,
                                            brokerId,
                                            topic,
                                            id,
                                            directory.id(),
                                            isOffline,
                                            records);
                    topicResult
                            .partitions()
                            .add(
                                    new AssignReplicasToDirsResponse.PartitionData()
                                            .partitionIndex(id)
                                            .errorCode(error.code()));
                }
                directoryResult.topics().add(topicResult);
            }
            response.directories().add(directoryResult);
        }
        return Decision.of(records, response);
    }

    private static ErrorCode assign(
            ClusterView view,
            int brokerId,
            TopicImage topic,
            int partitionId,
            Uuid directory,
            boolean isOffline,
            List<VersionedRecord> records) {
        PartitionRegistration partition = topic.partition(partitionId);
        if (partition == null) {
            return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (!partition.replicas().contains(brokerId)) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        // A replica in an offline directory leaves the ISR and loses its leadership in the same
        // change.
        var change =
                isOffline
                        ? view.applyTransition(
                                ClusterView.BrokerTransition.removal(brokerId),
                                topic,
                                partitionId,
                                partition)
                        : view.change(topic, partitionId, partition);
        Optional<VersionedRecord> record = change.directory(brokerId, directory).record();
        record.ifPresent(records::add);
        if (record.isPresent() && !isOffline) {
            // A replica that was assigned to an offline directory may be able to lead now.
            var changed = (PartitionChangeRecord) record.get().message();
            view.electIfLeaderless(topic, partitionId, ImageDelta.changed(partition, changed))
                    .ifPresent(records::add);
        }
        return ErrorCode.NONE;
    }
}
