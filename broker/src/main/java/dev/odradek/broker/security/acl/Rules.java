package dev.odradek.broker.security.acl;

import static dev.odradek.broker.dispatch.ListenerRole.BROKER;
import static dev.odradek.broker.dispatch.ListenerRole.CONTROLLER;
import static dev.odradek.broker.security.acl.Rule.before;
import static dev.odradek.broker.security.acl.Rule.cluster;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.elsewhere;
import static dev.odradek.broker.security.acl.Rule.leftOut;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.since;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.CREATE;
import static dev.odradek.metadata.AclOperation.CREATE_TOKENS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.IDEMPOTENT_WRITE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.TWO_PHASE_COMMIT;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.CLUSTER_NAME;
import static dev.odradek.metadata.ResourceType.DELEGATION_TOKEN;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;
import static dev.odradek.metadata.ResourceType.TRANSACTIONAL_ID;
import static dev.odradek.metadata.ResourceType.USER;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.security.acl.Rule.Effect;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.TopicNames;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AlterConfigsRequest;
import dev.odradek.wire.message.AlterConfigsResponse;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.CreatePartitionsRequest;
import dev.odradek.wire.message.CreatePartitionsResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteRecordsRequest;
import dev.odradek.wire.message.DeleteRecordsResponse;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeConfigsRequest;
import dev.odradek.wire.message.DescribeConfigsResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.DescribeProducersRequest;
import dev.odradek.wire.message.DescribeProducersResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.FindCoordinatorResponse;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsResponse;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListTransactionsResponse;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.SyncGroupRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The table of what a client must be allowed for each API, first at a broker, then at a
/// controller. What a broker passes on is checked by the controller that decides on it, with the
/// principal and address of the client.
///
/// Source: Kafka 4.3.1 KafkaApis, ControllerApis, AclApis, AuthHelper.
final class Rules {
    private static final int PRODUCE_IDS_SINCE = 13;
    private static final int OFFSET_COMMIT_IDS_SINCE = 10;
    private static final int FROM_BROKERS_SINCE = 4;
    private static final int COORDINATOR_KEYS_SINCE = 4;
    private static final int SHARE_COORDINATORS_SINCE = 6;
    private static final byte GROUP_COORDINATOR = 0;
    private static final byte TRANSACTION_COORDINATOR = 1;
    private static final byte SHARE_COORDINATOR = 2;

    private static final Map<ListenerRole, Map<ApiKey, List<? extends Rule<?, ?>>>> TABLE =
            new EnumMap<>(ListenerRole.class);

    static {
        TABLE.put(BROKER, new EnumMap<>(ApiKey.class));
        TABLE.put(CONTROLLER, new EnumMap<>(ApiKey.class));

        // Whoever comes in.
        at(BROKER, Apis.API_VERSIONS);
        at(BROKER, Apis.SASL_HANDSHAKE);
        at(BROKER, Apis.SASL_AUTHENTICATE);
        at(CONTROLLER, Apis.API_VERSIONS);
        at(CONTROLLER, Apis.SASL_HANDSHAKE);
        at(CONTROLLER, Apis.SASL_AUTHENTICATE);

        // Records.
        at(
                BROKER,
                Apis.PRODUCE,
                request(WRITE, TRANSACTIONAL_ID, ProduceRequest::transactionalId),
                eachWithin(
                        WRITE,
                        TOPIC,
                        ProduceRequest::topicData,
                        (asked, topic) ->
                                asked.topicName(PRODUCE_IDS_SINCE, topic.topicId(), topic.name()),
                        ProduceResponse::responses));
        // A session reads partitions that its request does not name: FetchAccess is asked of each.
        at(
                BROKER,
                Apis.FETCH,
                elsewhere(READ, TOPIC, Effect.EACH),
                elsewhere(CLUSTER_ACTION, CLUSTER, Effect.EACH));
        at(
                BROKER,
                Apis.SHARE_FETCH,
                request(READ, GROUP, ShareFetchRequest::groupId),
                elsewhere(READ, TOPIC, Effect.EACH));
        at(
                BROKER,
                Apis.SHARE_ACKNOWLEDGE,
                request(READ, GROUP, ShareAcknowledgeRequest::groupId),
                elsewhere(READ, TOPIC, Effect.EACH));
        at(
                BROKER,
                Apis.LIST_OFFSETS,
                each(
                        DESCRIBE,
                        TOPIC,
                        ListOffsetsRequest::topics,
                        topic -> topic.name(),
                        ListOffsetsResponse::topics));
        at(
                BROKER,
                Apis.OFFSET_FOR_LEADER_EPOCH,
                orOnCluster(
                        CLUSTER_ACTION,
                        each(
                                DESCRIBE,
                                TOPIC,
                                OffsetForLeaderEpochRequest::topics,
                                topic -> topic.topic(),
                                OffsetForLeaderEpochResponse::topics)));
        at(
                BROKER,
                Apis.DELETE_RECORDS,
                each(
                        DELETE,
                        TOPIC,
                        DeleteRecordsRequest::topics,
                        topic -> topic.name(),
                        DeleteRecordsResponse::topics));
        at(
                BROKER,
                Apis.DESCRIBE_PRODUCERS,
                each(
                        READ,
                        TOPIC,
                        DescribeProducersRequest::topics,
                        topic -> TopicNames.fault(topic.name()).isPresent() ? null : topic.name(),
                        DescribeProducersResponse::topics));

        // Topics and the cluster, as clients see them.
        at(
                BROKER,
                Apis.METADATA,
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, TopicRules::describe),
                orOnCluster(
                        CREATE, Rule.of(CREATE, TOPIC, Effect.EACH, TopicRules::createOnFirstUse)),
                Rule.of(DESCRIBE, CLUSTER, Effect.LEFT_OUT, OperationRules::ofMetadata));
        at(
                BROKER,
                Apis.DESCRIBE_TOPIC_PARTITIONS,
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, TopicRules::describePartitions));
        at(
                BROKER,
                Apis.DESCRIBE_CLUSTER,
                Rule.of(DESCRIBE, CLUSTER, Effect.LEFT_OUT, OperationRules::ofCluster));
        at(BROKER, Apis.DESCRIBE_LOG_DIRS, cluster(DESCRIBE));
        at(BROKER, Apis.ALTER_REPLICA_LOG_DIRS, cluster(ALTER));
        at(BROKER, Apis.DESCRIBE_CLIENT_QUOTAS, cluster(DESCRIBE_CONFIGS));
        at(BROKER, Apis.DESCRIBE_USER_SCRAM_CREDENTIALS, cluster(DESCRIBE));
        at(BROKER, Apis.LIST_CONFIG_RESOURCES, cluster(DESCRIBE_CONFIGS));
        // A broker tries changes of its own settings before it passes them on, which may read
        // files.
        at(BROKER, Apis.ALTER_CONFIGS, alterConfigs(CLUSTER));
        at(
                BROKER,
                Apis.INCREMENTAL_ALTER_CONFIGS,
                each(
                        ALTER_CONFIGS,
                        CLUSTER,
                        IncrementalAlterConfigsRequest::resources,
                        resource ->
                                ownerOrLoggers(
                                        CLUSTER, resource.resourceType(), resource.resourceName()),
                        IncrementalAlterConfigsResponse::responses));

        // Groups.
        at(
                BROKER,
                Apis.FIND_COORDINATOR,
                before(
                        COORDINATOR_KEYS_SINCE,
                        request(DESCRIBE, GROUP, q -> key(q, GROUP_COORDINATOR))),
                before(
                        COORDINATOR_KEYS_SINCE,
                        request(DESCRIBE, TRANSACTIONAL_ID, q -> key(q, TRANSACTION_COORDINATOR))),
                eachWithin(
                        DESCRIBE,
                        GROUP,
                        FindCoordinatorRequest::coordinatorKeys,
                        (asked, key) -> asked.message().keyType() == GROUP_COORDINATOR ? key : null,
                        FindCoordinatorResponse::coordinators),
                eachWithin(
                        DESCRIBE,
                        TRANSACTIONAL_ID,
                        FindCoordinatorRequest::coordinatorKeys,
                        (asked, key) ->
                                asked.message().keyType() == TRANSACTION_COORDINATOR ? key : null,
                        FindCoordinatorResponse::coordinators),
                since(
                        SHARE_COORDINATORS_SINCE,
                        request(
                                CLUSTER_ACTION,
                                CLUSTER,
                                q -> q.keyType() == SHARE_COORDINATOR ? CLUSTER_NAME : null)));
        at(BROKER, Apis.JOIN_GROUP, request(READ, GROUP, JoinGroupRequest::groupId));
        at(BROKER, Apis.SYNC_GROUP, request(READ, GROUP, SyncGroupRequest::groupId));
        at(BROKER, Apis.HEARTBEAT, request(READ, GROUP, HeartbeatRequest::groupId));
        at(BROKER, Apis.LEAVE_GROUP, request(READ, GROUP, LeaveGroupRequest::groupId));
        at(
                BROKER,
                Apis.OFFSET_COMMIT,
                request(READ, GROUP, OffsetCommitRequest::groupId),
                eachWithin(
                        READ,
                        TOPIC,
                        OffsetCommitRequest::topics,
                        (asked, topic) ->
                                asked.topicName(
                                        OFFSET_COMMIT_IDS_SINCE, topic.topicId(), topic.name()),
                        OffsetCommitResponse::topics));
        at(
                BROKER,
                Apis.OFFSET_FETCH,
                before(
                        OffsetFetchRules.MANY_GROUPS_SINCE,
                        request(DESCRIBE, GROUP, OffsetFetchRequest::groupId)),
                each(
                        DESCRIBE,
                        GROUP,
                        OffsetFetchRequest::groups,
                        group -> group.groupId(),
                        OffsetFetchResponse::groups),
                before(
                        OffsetFetchRules.MANY_GROUPS_SINCE,
                        each(
                                DESCRIBE,
                                TOPIC,
                                OffsetFetchRequest::topics,
                                topic -> topic.name(),
                                OffsetFetchResponse::topics)),
                before(
                        OffsetFetchRules.MANY_GROUPS_SINCE,
                        Rule.of(DESCRIBE, TOPIC, Effect.LEFT_OUT, OffsetFetchRules::allTopics)),
                since(
                        OffsetFetchRules.MANY_GROUPS_SINCE,
                        Rule.of(DESCRIBE, TOPIC, Effect.EACH, OffsetFetchRules::topicsOfGroups)));
        at(
                BROKER,
                Apis.OFFSET_DELETE,
                request(DELETE, GROUP, OffsetDeleteRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        OffsetDeleteRequest::topics,
                        topic -> topic.name(),
                        OffsetDeleteResponse::topics));
        at(
                BROKER,
                Apis.DESCRIBE_GROUPS,
                each(
                        DESCRIBE,
                        GROUP,
                        DescribeGroupsRequest::groups,
                        id -> id,
                        DescribeGroupsResponse::groups),
                Rule.of(DESCRIBE, GROUP, Effect.LEFT_OUT, OperationRules::ofGroups));
        at(
                BROKER,
                Apis.CONSUMER_GROUP_HEARTBEAT,
                request(READ, GROUP, ConsumerGroupHeartbeatRequest::groupId),
                Rule.of(
                        DESCRIBE,
                        TOPIC,
                        Effect.REQUEST,
                        q -> ConsumerGroupRules.subscribed(q, q.message().subscribedTopicNames())));
        at(
                BROKER,
                Apis.CONSUMER_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        ConsumerGroupDescribeRequest::groupIds,
                        id -> id,
                        ConsumerGroupDescribeResponse::groups),
                Rule.of(DESCRIBE, GROUP, Effect.LEFT_OUT, OperationRules::ofConsumerGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ConsumerGroupRules::assigned));
        at(
                BROKER,
                Apis.SHARE_GROUP_HEARTBEAT,
                request(READ, GROUP, ShareGroupHeartbeatRequest::groupId),
                Rule.of(
                        DESCRIBE,
                        TOPIC,
                        Effect.REQUEST,
                        q -> ConsumerGroupRules.subscribed(q, q.message().subscribedTopicNames())));
        at(
                BROKER,
                Apis.SHARE_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        ShareGroupDescribeRequest::groupIds,
                        id -> id,
                        ShareGroupDescribeResponse::groups),
                Rule.of(DESCRIBE, GROUP, Effect.LEFT_OUT, OperationRules::ofShareGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ShareGroupRules::assigned));
        at(
                BROKER,
                Apis.DESCRIBE_SHARE_GROUP_OFFSETS,
                each(
                        DESCRIBE,
                        GROUP,
                        DescribeShareGroupOffsetsRequest::groups,
                        group -> group.groupId(),
                        DescribeShareGroupOffsetsResponse::groups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, ShareGroupRules::topicsOfGroups));
        at(
                BROKER,
                Apis.ALTER_SHARE_GROUP_OFFSETS,
                request(READ, GROUP, AlterShareGroupOffsetsRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        AlterShareGroupOffsetsRequest::topics,
                        topic -> topic.topicName(),
                        AlterShareGroupOffsetsResponse::responses));
        at(
                BROKER,
                Apis.DELETE_SHARE_GROUP_OFFSETS,
                request(DELETE, GROUP, DeleteShareGroupOffsetsRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        DeleteShareGroupOffsetsRequest::topics,
                        topic -> topic.topicName(),
                        DeleteShareGroupOffsetsResponse::responses));
        at(
                BROKER,
                Apis.STREAMS_GROUP_HEARTBEAT,
                request(READ, GROUP, StreamsGroupHeartbeatRequest::groupId),
                Rule.of(DESCRIBE, TOPIC, Effect.REQUEST, StreamsGroupRules::ofTopology),
                // Of missing internal topics, which the coordinator knows.
                orOnCluster(CREATE, elsewhere(CREATE, TOPIC, Effect.EACH)));
        at(
                BROKER,
                Apis.STREAMS_GROUP_DESCRIBE,
                each(
                        DESCRIBE,
                        GROUP,
                        StreamsGroupDescribeRequest::groupIds,
                        id -> id,
                        StreamsGroupDescribeResponse::groups),
                Rule.of(DESCRIBE, GROUP, Effect.LEFT_OUT, OperationRules::ofStreamsGroups),
                Rule.of(DESCRIBE, TOPIC, Effect.EACH, StreamsGroupRules::described));
        at(
                BROKER,
                Apis.LIST_GROUPS,
                orOnCluster(
                        DESCRIBE,
                        leftOut(
                                DESCRIBE,
                                GROUP,
                                ListGroupsResponse::groups,
                                group -> group.groupId())));
        at(
                BROKER,
                Apis.DELETE_GROUPS,
                each(
                        DELETE,
                        GROUP,
                        DeleteGroupsRequest::groupsNames,
                        id -> id,
                        DeleteGroupsResponse::results));

        // Transactions.
        at(
                BROKER,
                Apis.INIT_PRODUCER_ID,
                request(WRITE, TRANSACTIONAL_ID, InitProducerIdRequest::transactionalId),
                request(
                        TWO_PHASE_COMMIT,
                        TRANSACTIONAL_ID,
                        q -> q.enable2Pc() ? q.transactionalId() : null),
                orOnCluster(
                        IDEMPOTENT_WRITE,
                        Rule.of(
                                WRITE,
                                TOPIC,
                                Effect.REQUEST,
                                TransactionRules::idempotentProducer)));
        at(
                BROKER,
                Apis.ADD_PARTITIONS_TO_TXN,
                before(
                        FROM_BROKERS_SINCE,
                        request(
                                WRITE,
                                TRANSACTIONAL_ID,
                                AddPartitionsToTxnRequest::v3AndBelowTransactionalId)),
                before(
                        FROM_BROKERS_SINCE,
                        Rule.of(WRITE, TOPIC, Effect.EACH, TransactionRules::addPartitions)),
                since(FROM_BROKERS_SINCE, cluster(CLUSTER_ACTION)));
        at(
                BROKER,
                Apis.ADD_OFFSETS_TO_TXN,
                request(WRITE, TRANSACTIONAL_ID, AddOffsetsToTxnRequest::transactionalId),
                request(READ, GROUP, AddOffsetsToTxnRequest::groupId));
        at(
                BROKER,
                Apis.TXN_OFFSET_COMMIT,
                request(WRITE, TRANSACTIONAL_ID, TxnOffsetCommitRequest::transactionalId),
                request(READ, GROUP, TxnOffsetCommitRequest::groupId),
                each(
                        READ,
                        TOPIC,
                        TxnOffsetCommitRequest::topics,
                        topic -> topic.name(),
                        TxnOffsetCommitResponse::topics));
        at(BROKER, Apis.END_TXN, request(WRITE, TRANSACTIONAL_ID, EndTxnRequest::transactionalId));
        at(BROKER, Apis.WRITE_TXN_MARKERS, orOnCluster(ALTER, cluster(CLUSTER_ACTION)));
        at(
                BROKER,
                Apis.DESCRIBE_TRANSACTIONS,
                each(
                        DESCRIBE,
                        TRANSACTIONAL_ID,
                        DescribeTransactionsRequest::transactionalIds,
                        id -> id,
                        DescribeTransactionsResponse::transactionStates),
                Rule.of(DESCRIBE, TOPIC, Effect.LEFT_OUT, TransactionRules::describedTopics));
        at(
                BROKER,
                Apis.LIST_TRANSACTIONS,
                leftOut(
                        DESCRIBE,
                        TRANSACTIONAL_ID,
                        ListTransactionsResponse::transactionStates,
                        state -> state.transactionalId()));

        // The state of share groups, which only brokers ask for.
        at(BROKER, Apis.INITIALIZE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        at(BROKER, Apis.READ_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        at(BROKER, Apis.WRITE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        at(BROKER, Apis.DELETE_SHARE_GROUP_STATE, cluster(CLUSTER_ACTION));
        at(BROKER, Apis.READ_SHARE_GROUP_STATE_SUMMARY, cluster(CLUSTER_ACTION));

        // Metrics of clients: whoever comes in.
        at(BROKER, Apis.GET_TELEMETRY_SUBSCRIPTIONS);
        at(BROKER, Apis.PUSH_TELEMETRY);

        // What either kind of node answers.
        for (ListenerRole role : ListenerRole.values()) {
            at(role, Apis.DESCRIBE_ACLS, cluster(DESCRIBE));
            at(
                    role,
                    Apis.DESCRIBE_CONFIGS,
                    describeConfigs(TOPIC),
                    describeConfigs(GROUP),
                    describeConfigs(CLUSTER));
        }

        // What the controller decides, for clients.
        at(
                CONTROLLER,
                Apis.CREATE_TOPICS,
                orOnCluster(
                        CREATE,
                        eachWithin(
                                CREATE,
                                TOPIC,
                                CreateTopicsRequest::topics,
                                (_, topic) ->
                                        topic.name().equals("__cluster_metadata")
                                                ? null
                                                : topic.name(),
                                CreateTopicsResponse::topics)),
                Rule.of(DESCRIBE_CONFIGS, TOPIC, Effect.LEFT_OUT, TopicRules::describeCreated));
        at(
                CONTROLLER,
                Apis.DELETE_TOPICS,
                orOnCluster(DELETE, elsewhere(DESCRIBE, TOPIC, Effect.EACH)),
                orOnCluster(
                        DELETE, Rule.of(DELETE, TOPIC, Effect.EACH, TopicDeletionRules::check)));
        at(
                CONTROLLER,
                Apis.CREATE_PARTITIONS,
                each(
                        ALTER,
                        TOPIC,
                        CreatePartitionsRequest::topics,
                        topic -> topic.name(),
                        CreatePartitionsResponse::results));
        at(
                CONTROLLER,
                Apis.ALTER_CONFIGS,
                alterConfigs(TOPIC),
                alterConfigs(GROUP),
                alterConfigs(CLUSTER));
        at(
                CONTROLLER,
                Apis.INCREMENTAL_ALTER_CONFIGS,
                incrementalAlterConfigs(TOPIC),
                incrementalAlterConfigs(GROUP),
                incrementalAlterConfigs(CLUSTER),
                each(
                        CLUSTER_ACTION,
                        CLUSTER,
                        IncrementalAlterConfigsRequest::resources,
                        resource -> isLogger(resource.resourceType()) ? CLUSTER_NAME : null,
                        IncrementalAlterConfigsResponse::responses));
        at(CONTROLLER, Apis.CREATE_ACLS, cluster(ALTER));
        at(CONTROLLER, Apis.DELETE_ACLS, cluster(ALTER));
        at(CONTROLLER, Apis.ELECT_LEADERS, cluster(ALTER));
        at(CONTROLLER, Apis.ALTER_PARTITION_REASSIGNMENTS, cluster(ALTER));
        at(CONTROLLER, Apis.LIST_PARTITION_REASSIGNMENTS, cluster(DESCRIBE));
        at(CONTROLLER, Apis.UPDATE_FEATURES, cluster(ALTER));
        at(CONTROLLER, Apis.ALTER_CLIENT_QUOTAS, cluster(ALTER_CONFIGS));
        at(CONTROLLER, Apis.ALTER_USER_SCRAM_CREDENTIALS, cluster(ALTER));
        at(CONTROLLER, Apis.UNREGISTER_BROKER, cluster(ALTER));
        at(CONTROLLER, Apis.DESCRIBE_QUORUM, cluster(DESCRIBE));
        at(CONTROLLER, Apis.ADD_RAFT_VOTER, cluster(ALTER));
        at(CONTROLLER, Apis.REMOVE_RAFT_VOTER, cluster(ALTER));
        at(
                CONTROLLER,
                Apis.DESCRIBE_CLUSTER,
                cluster(ALTER),
                Rule.of(DESCRIBE, CLUSTER, Effect.LEFT_OUT, OperationRules::ofCluster));

        // Delegation tokens: everybody may have and use his own.
        at(
                CONTROLLER,
                Apis.CREATE_DELEGATION_TOKEN,
                Rule.of(CREATE_TOKENS, USER, Effect.REQUEST, TokenRules::create));
        at(CONTROLLER, Apis.RENEW_DELEGATION_TOKEN);
        at(CONTROLLER, Apis.EXPIRE_DELEGATION_TOKEN);
        at(
                BROKER,
                Apis.DESCRIBE_DELEGATION_TOKEN,
                Rule.of(DESCRIBE, DELEGATION_TOKEN, Effect.LEFT_OUT, TokenRules::describe));

        // What nodes ask of each other.
        for (Api<?, ?> api :
                List.of(
                        Apis.ENVELOPE,
                        Apis.VOTE,
                        Apis.BEGIN_QUORUM_EPOCH,
                        Apis.END_QUORUM_EPOCH,
                        Apis.FETCH,
                        Apis.FETCH_SNAPSHOT,
                        Apis.UPDATE_RAFT_VOTER,
                        Apis.BROKER_REGISTRATION,
                        Apis.BROKER_HEARTBEAT,
                        Apis.CONTROLLER_REGISTRATION,
                        Apis.ALTER_PARTITION,
                        Apis.ASSIGN_REPLICAS_TO_DIRS,
                        Apis.ALLOCATE_PRODUCER_IDS)) {
            at(CONTROLLER, api, cluster(CLUSTER_ACTION));
        }
    }

    private Rules() {}

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static <Q extends Message, R extends Message> void at(
            ListenerRole role, Api<Q, R> api, Rule<Q, R>... rules) {
        rulesAt(role).put(api.key(), List.of(rules));
    }

    @SuppressWarnings("NullAway") // the table has a part for each role
    private static Map<ApiKey, List<? extends Rule<?, ?>>> rulesAt(ListenerRole role) {
        return TABLE.get(role);
    }

    /// All rules of the nodes with a role, by API.
    static Map<ApiKey, List<? extends Rule<?, ?>>> all(ListenerRole role) {
        return Collections.unmodifiableMap(rulesAt(role));
    }

    /// The rules of an API on listeners of a role. There are none on those of a broker that only
    /// passes the request on.
    ///
    /// @throws IllegalStateException when the table does not know the API: nobody is let in
    @SuppressWarnings("unchecked") // at() keeps both types together
    static <Q extends Message, R extends Message> List<Rule<Q, R>> of(
            ListenerRole role, Api<Q, R> api) {
        List<? extends Rule<?, ?>> rules = rulesAt(role).get(api.key());
        if (rules == null && (role == CONTROLLER || !rulesAt(CONTROLLER).containsKey(api.key()))) {
            throw new IllegalStateException("Rules has no row for " + api + " on " + role);
        }
        return rules == null ? List.of() : (List<Rule<Q, R>>) rules;
    }

    private static @Nullable String key(FindCoordinatorRequest request, byte type) {
        return request.keyType() == type ? request.key() : null;
    }

    private static boolean isLogger(byte configType) {
        return ConfigResource.Type.of(configType) == ConfigResource.Type.BROKER_LOGGER;
    }

    private static Rule<DescribeConfigsRequest, DescribeConfigsResponse> describeConfigs(
            ResourceType type) {
        return each(
                DESCRIBE_CONFIGS,
                type,
                DescribeConfigsRequest::resources,
                resource -> ownerOrLoggers(type, resource.resourceType(), resource.resourceName()),
                DescribeConfigsResponse::results);
    }

    private static Rule<AlterConfigsRequest, AlterConfigsResponse> alterConfigs(ResourceType type) {
        return each(
                ALTER_CONFIGS,
                type,
                AlterConfigsRequest::resources,
                resource -> owner(type, resource.resourceType(), resource.resourceName()),
                AlterConfigsResponse::responses);
    }

    private static Rule<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>
            incrementalAlterConfigs(ResourceType type) {
        return each(
                ALTER_CONFIGS,
                type,
                IncrementalAlterConfigsRequest::resources,
                resource -> owner(type, resource.resourceType(), resource.resourceName()),
                IncrementalAlterConfigsResponse::responses);
    }

    /// As [#owner], with the levels of loggers among what the cluster has.
    private static @Nullable String ownerOrLoggers(
            ResourceType type, byte configType, String name) {
        return isLogger(configType) && type == CLUSTER
                ? CLUSTER_NAME
                : owner(type, configType, name);
    }

    /// The name of the resource that has these configs, if it is of that type.
    private static @Nullable String owner(ResourceType type, byte configType, String name) {
        return switch (ConfigResource.Type.of(configType)) {
            case TOPIC -> type == TOPIC ? name : null;
            case GROUP -> type == GROUP ? name : null;
            case BROKER, CLIENT_METRICS -> type == CLUSTER ? CLUSTER_NAME : null;
            case BROKER_LOGGER, UNKNOWN -> null;
        };
    }
}
