package dev.odradek.broker.audit;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.ExpireDelegationTokenRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.RenewDelegationTokenRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterControllerRequest;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import java.util.function.Consumer;

/// Decides which requests are logged, and finds their readers. A reader adds the changes of a
/// request to a [ChangeSet], without any secret, and returns the action that adds the results of
/// the response.
final class AuditedApis {
    private AuditedApis() {}

    /// The switch has no default, so a new [ApiKey] does not compile until it is classified here.
    static boolean isAudited(ApiKey key) {
        return switch (key) {
            // Each of these has a reader below.
            case CREATE_TOPICS,
                    DELETE_TOPICS,
                    CREATE_PARTITIONS,
                    DELETE_RECORDS,
                    WRITE_TXN_MARKERS,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS,
                    ALTER_CLIENT_QUOTAS,
                    CREATE_ACLS,
                    DELETE_ACLS,
                    ALTER_USER_SCRAM_CREDENTIALS,
                    CREATE_DELEGATION_TOKEN,
                    RENEW_DELEGATION_TOKEN,
                    EXPIRE_DELEGATION_TOKEN,
                    OFFSET_COMMIT,
                    OFFSET_DELETE,
                    DELETE_GROUPS,
                    ALTER_SHARE_GROUP_OFFSETS,
                    DELETE_SHARE_GROUP_OFFSETS,
                    ALTER_PARTITION_REASSIGNMENTS,
                    ALTER_REPLICA_LOG_DIRS,
                    ELECT_LEADERS,
                    UPDATE_FEATURES,
                    ADD_RAFT_VOTER,
                    REMOVE_RAFT_VOTER,
                    UNREGISTER_BROKER,
                    UNREGISTER_CONTROLLER ->
                    true;

            // These change nothing. Automatic topic creation is logged where it happens.
            case API_VERSIONS,
                    METADATA,
                    FETCH,
                    LIST_OFFSETS,
                    OFFSET_FOR_LEADER_EPOCH,
                    OFFSET_FETCH,
                    FIND_COORDINATOR,
                    DESCRIBE_GROUPS,
                    LIST_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    SHARE_GROUP_DESCRIBE,
                    STREAMS_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS,
                    DESCRIBE_ACLS,
                    DESCRIBE_CONFIGS,
                    LIST_CONFIG_RESOURCES,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_DELEGATION_TOKEN,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_QUORUM,
                    DESCRIBE_CLUSTER,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_TRANSACTIONS,
                    LIST_TRANSACTIONS,
                    DESCRIBE_TOPIC_PARTITIONS ->
                    false;

            // Applications send these in their ordinary work.
            case SASL_HANDSHAKE,
                    SASL_AUTHENTICATE,
                    PRODUCE,
                    INIT_PRODUCER_ID,
                    ADD_PARTITIONS_TO_TXN,
                    ADD_OFFSETS_TO_TXN,
                    TXN_OFFSET_COMMIT,
                    END_TXN,
                    JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    SHARE_GROUP_HEARTBEAT,
                    SHARE_FETCH,
                    SHARE_ACKNOWLEDGE,
                    STREAMS_GROUP_HEARTBEAT,
                    STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                    GET_TELEMETRY_SUBSCRIPTIONS,
                    PUSH_TELEMETRY ->
                    false;

            // Only nodes send these. The request in an envelope is dispatched on its own.
            case ENVELOPE,
                    VOTE,
                    BEGIN_QUORUM_EPOCH,
                    END_QUORUM_EPOCH,
                    FETCH_SNAPSHOT,
                    UPDATE_RAFT_VOTER,
                    BROKER_REGISTRATION,
                    BROKER_HEARTBEAT,
                    CONTROLLER_REGISTRATION,
                    ALTER_PARTITION,
                    ASSIGN_REPLICAS_TO_DIRS,
                    ALLOCATE_PRODUCER_IDS,
                    INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY ->
                    false;
        };
    }

    /// Whether a request of an audited API is logged. Every commit of a consumer and every
    /// transaction marker passes through here.
    static boolean isLogged(RequestContext context, Message request) {
        return switch (request) {
            case OffsetCommitRequest commit -> commit.generationIdOrMemberEpoch() < 0;
            case WriteTxnMarkersRequest _ -> !ChannelNames.isMarkerSender(context.clientId());
            case CreateTopicsRequest create -> !create.validateOnly();
            case CreatePartitionsRequest create -> !create.validateOnly();
            case AlterConfigsRequest alter -> !alter.validateOnly();
            case IncrementalAlterConfigsRequest alter -> !alter.validateOnly();
            case AlterClientQuotasRequest alter -> !alter.validateOnly();
            case UpdateFeaturesRequest update -> !update.validateOnly();
            default -> true;
        };
    }

    /// Calls the reader of an audited API. A table of method references would load a class for each
    /// at startup.
    @SuppressWarnings("unchecked") // Each reader takes the response to its request.
    static <R extends Message> Consumer<R> read(Message request, ChangeSet changes) {
        Consumer<?> results =
                switch (request) {
                    case CreateTopicsRequest q -> TopicAudit.createTopics(q, changes);
                    case DeleteTopicsRequest q -> TopicAudit.deleteTopics(q, changes);
                    case CreatePartitionsRequest q -> TopicAudit.createPartitions(q, changes);
                    case DeleteRecordsRequest q -> TopicAudit.deleteRecords(q, changes);
                    case WriteTxnMarkersRequest q -> TopicAudit.writeMarkers(q, changes);
                    case AlterConfigsRequest q -> ConfigAudit.replaceConfigs(q, changes);
                    case IncrementalAlterConfigsRequest q -> ConfigAudit.alterConfigs(q, changes);
                    case AlterClientQuotasRequest q -> ConfigAudit.alterQuotas(q, changes);
                    case CreateAclsRequest q -> SecurityAudit.createAcls(q, changes);
                    case DeleteAclsRequest q -> SecurityAudit.deleteAcls(q, changes);
                    case AlterUserScramCredentialsRequest q ->
                            SecurityAudit.alterCredentials(q, changes);
                    case CreateDelegationTokenRequest q -> SecurityAudit.createToken(q, changes);
                    case RenewDelegationTokenRequest q -> SecurityAudit.renewToken(q, changes);
                    case ExpireDelegationTokenRequest q -> SecurityAudit.expireToken(q, changes);
                    case OffsetCommitRequest q -> OffsetAudit.commitOffsets(q, changes);
                    case OffsetDeleteRequest q -> OffsetAudit.deleteOffsets(q, changes);
                    case DeleteGroupsRequest q -> OffsetAudit.deleteGroups(q, changes);
                    case AlterShareGroupOffsetsRequest q ->
                            OffsetAudit.alterShareOffsets(q, changes);
                    case DeleteShareGroupOffsetsRequest q ->
                            OffsetAudit.deleteShareOffsets(q, changes);
                    case AlterPartitionReassignmentsRequest q -> ClusterAudit.reassign(q, changes);
                    case AlterReplicaLogDirsRequest q -> ClusterAudit.moveReplicas(q, changes);
                    case ElectLeadersRequest q -> ClusterAudit.electLeaders(q, changes);
                    case UpdateFeaturesRequest q -> ClusterAudit.updateFeatures(q, changes);
                    case AddRaftVoterRequest q -> ClusterAudit.addVoter(q, changes);
                    case RemoveRaftVoterRequest q -> ClusterAudit.removeVoter(q, changes);
                    case UnregisterBrokerRequest q -> ClusterAudit.unregisterBroker(q, changes);
                    case UnregisterControllerRequest q ->
                            ClusterAudit.unregisterController(q, changes);
                    default ->
                            throw new IllegalArgumentException(
                                    "No reader for " + request.getClass().getSimpleName());
                };
        return (Consumer<R>) results;
    }
}
