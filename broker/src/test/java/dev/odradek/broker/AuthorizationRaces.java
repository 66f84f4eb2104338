package dev.odradek.broker;

import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.CREATE_TOKENS;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.ResourceType.CLUSTER;
import static org.apache.kafka.common.resource.ResourceType.DELEGATION_TOKEN;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.apache.kafka.common.resource.ResourceType.TRANSACTIONAL_ID;
import static org.apache.kafka.common.resource.ResourceType.USER;

import dev.odradek.wire.Api;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// The rows of [AuthorizationRaceTest]: for each API, the permissions whose absence must stop it.
final class AuthorizationRaces {
    /// APIs that need no permission. A token is renewed or expired by presenting its HMAC.
    static final Set<Api<?, ?>> OPEN =
            Set.of(
                    Apis.API_VERSIONS,
                    Apis.SASL_HANDSHAKE,
                    Apis.SASL_AUTHENTICATE,
                    Apis.GET_TELEMETRY_SUBSCRIPTIONS,
                    Apis.PUSH_TELEMETRY,
                    Apis.RENEW_DELEGATION_TOKEN,
                    Apis.EXPIRE_DELEGATION_TOKEN);

    /// What the response must show. In every case the resource must stay as the admin left it.
    enum Outcome {
        /// An authorization error or an unknown-topic error.
        REJECTED,
        /// No mention of the resource.
        HIDDEN,
        /// Any response. Only the side effect needs the permission.
        NO_EFFECT
    }

    /// @param denied the only operation that the client lacks on resources of this type, or ALL
    /// @param fields adjusts the sample request
    record Row(
            Api<?, ?> api,
            short version,
            boolean atController,
            AclOperation denied,
            ResourceType type,
            Outcome outcome,
            Consumer<SampleRequest> fields) {
        Row withoutAnyPermission() {
            return new Row(api, version, atController, AclOperation.ALL, type, outcome, fields);
        }

        @Override
        public String toString() {
            return "%s v%d without %s on %s: %s"
                    .formatted(api.key(), version, denied, type, outcome);
        }
    }

    private static final Consumer<SampleRequest> AS_IS = _ -> {};

    private final List<Row> rows = new ArrayList<>();

    private AuthorizationRaces() {}

    static List<Row> all() {
        var table = new AuthorizationRaces();
        table.topics();
        table.groups();
        table.transactions();
        table.tokens();
        table.cluster();
        return table.rows;
    }

    private void topics() {
        rejected(WRITE, TOPIC, Apis.PRODUCE);
        rejected(
                READ,
                TOPIC,
                Apis.FETCH,
                Apis.SHARE_FETCH,
                Apis.SHARE_ACKNOWLEDGE,
                Apis.DESCRIBE_PRODUCERS,
                Apis.OFFSET_COMMIT,
                Apis.OFFSET_DELETE,
                Apis.TXN_OFFSET_COMMIT,
                Apis.ALTER_SHARE_GROUP_OFFSETS,
                Apis.DELETE_SHARE_GROUP_OFFSETS);
        rejected(
                DESCRIBE,
                TOPIC,
                Apis.METADATA,
                Apis.DESCRIBE_TOPIC_PARTITIONS,
                Apis.LIST_OFFSETS,
                Apis.OFFSET_FOR_LEADER_EPOCH,
                Apis.OFFSET_FETCH,
                Apis.DESCRIBE_SHARE_GROUP_OFFSETS,
                Apis.CONSUMER_GROUP_HEARTBEAT,
                Apis.SHARE_GROUP_HEARTBEAT,
                Apis.STREAMS_GROUP_HEARTBEAT);
        rejected(CREATE, TOPIC, Apis.CREATE_TOPICS);
        rejected(DELETE, TOPIC, Apis.DELETE_TOPICS, Apis.DELETE_RECORDS);
        rejected(ALTER, TOPIC, Apis.CREATE_PARTITIONS);
        rejected(DESCRIBE_CONFIGS, TOPIC, Apis.DESCRIBE_CONFIGS);
        rejected(ALTER_CONFIGS, TOPIC, Apis.ALTER_CONFIGS, Apis.INCREMENTAL_ALTER_CONFIGS);
        add(Apis.ADD_PARTITIONS_TO_TXN, 3, WRITE, TOPIC, Outcome.REJECTED, AS_IS);

        // The rows above use the ID in versions that take either. These use the name.
        Consumer<SampleRequest> byName =
                request -> request.with(Uuid.ZERO_UUID, "topic_id").copyField("topic", "name");
        add(Apis.DELETE_TOPICS, 6, DELETE, TOPIC, Outcome.REJECTED, byName);
        add(Apis.METADATA, 12, DESCRIBE, TOPIC, Outcome.REJECTED, byName);
        add(Apis.METADATA, 0, CREATE, TOPIC, Outcome.NO_EFFECT, byName);
        add(Apis.METADATA, 12, CREATE, TOPIC, Outcome.NO_EFFECT, byName);

        add(
                Apis.METADATA,
                12,
                DESCRIBE,
                TOPIC,
                Outcome.HIDDEN,
                request -> request.withNullWhereAllowed("topics"));
        add(
                Apis.DESCRIBE_TOPIC_PARTITIONS,
                0,
                DESCRIBE,
                TOPIC,
                Outcome.HIDDEN,
                request -> request.with(List.of(), "topics"));
    }

    private void groups() {
        rejected(
                READ,
                GROUP,
                Apis.JOIN_GROUP,
                Apis.SYNC_GROUP,
                Apis.HEARTBEAT,
                Apis.LEAVE_GROUP,
                Apis.OFFSET_COMMIT,
                Apis.TXN_OFFSET_COMMIT,
                Apis.ADD_OFFSETS_TO_TXN,
                Apis.CONSUMER_GROUP_HEARTBEAT,
                Apis.SHARE_GROUP_HEARTBEAT,
                Apis.STREAMS_GROUP_HEARTBEAT,
                Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                Apis.SHARE_FETCH,
                Apis.SHARE_ACKNOWLEDGE,
                Apis.ALTER_SHARE_GROUP_OFFSETS);
        rejected(
                DESCRIBE,
                GROUP,
                Apis.FIND_COORDINATOR,
                Apis.OFFSET_FETCH,
                Apis.DESCRIBE_GROUPS,
                Apis.CONSUMER_GROUP_DESCRIBE,
                Apis.SHARE_GROUP_DESCRIBE,
                Apis.STREAMS_GROUP_DESCRIBE,
                Apis.DESCRIBE_SHARE_GROUP_OFFSETS);
        rejected(
                DELETE,
                GROUP,
                Apis.DELETE_GROUPS,
                Apis.OFFSET_DELETE,
                Apis.DELETE_SHARE_GROUP_OFFSETS);
        Consumer<SampleRequest> ofGroup =
                request ->
                        request.with((byte) 32, "resource_type")
                                .copyField("group_id", "resource_name");
        add(Apis.DESCRIBE_CONFIGS, 4, DESCRIBE_CONFIGS, GROUP, Outcome.REJECTED, ofGroup);
        add(Apis.INCREMENTAL_ALTER_CONFIGS, 1, ALTER_CONFIGS, GROUP, Outcome.REJECTED, ofGroup);
        add(Apis.LIST_GROUPS, 3, DESCRIBE, GROUP, Outcome.HIDDEN, AS_IS);
    }

    private void transactions() {
        rejected(
                WRITE,
                TRANSACTIONAL_ID,
                Apis.PRODUCE,
                Apis.INIT_PRODUCER_ID,
                Apis.ADD_OFFSETS_TO_TXN,
                Apis.TXN_OFFSET_COMMIT,
                Apis.END_TXN);
        rejected(DESCRIBE, TRANSACTIONAL_ID, Apis.DESCRIBE_TRANSACTIONS);
        add(Apis.ADD_PARTITIONS_TO_TXN, 3, WRITE, TRANSACTIONAL_ID, Outcome.REJECTED, AS_IS);
        add(
                Apis.FIND_COORDINATOR,
                6,
                DESCRIBE,
                TRANSACTIONAL_ID,
                Outcome.REJECTED,
                request ->
                        request.with((byte) 1, "key_type")
                                .copyField("transactional_id", "coordinator_keys"));
        add(
                Apis.LIST_TRANSACTIONS,
                0,
                DESCRIBE,
                TRANSACTIONAL_ID,
                Outcome.HIDDEN,
                request -> request.with(List.of(), "state_filters", "producer_id_filters"));
    }

    private void tokens() {
        add(
                Apis.CREATE_DELEGATION_TOKEN,
                3,
                CREATE_TOKENS,
                USER,
                Outcome.REJECTED,
                request -> request.with("User", "owner_principal_type", "principal_type"));
        add(
                Apis.DESCRIBE_DELEGATION_TOKEN,
                3,
                DESCRIBE,
                DELEGATION_TOKEN,
                Outcome.HIDDEN,
                request -> request.withNullWhereAllowed("owners"));
    }

    /// The cluster always exists. These requests race with a topic, which many of them name.
    private void cluster() {
        onCluster(
                false,
                Apis.ADD_PARTITIONS_TO_TXN,
                Apis.WRITE_TXN_MARKERS,
                Apis.DESCRIBE_LOG_DIRS,
                Apis.ALTER_REPLICA_LOG_DIRS,
                Apis.DESCRIBE_CLIENT_QUOTAS,
                Apis.ALTER_CLIENT_QUOTAS,
                Apis.DESCRIBE_USER_SCRAM_CREDENTIALS,
                Apis.ALTER_USER_SCRAM_CREDENTIALS,
                Apis.LIST_CONFIG_RESOURCES,
                Apis.DESCRIBE_ACLS,
                Apis.CREATE_ACLS,
                Apis.DELETE_ACLS,
                Apis.ELECT_LEADERS,
                Apis.ALTER_PARTITION_REASSIGNMENTS,
                Apis.LIST_PARTITION_REASSIGNMENTS,
                Apis.UPDATE_FEATURES,
                Apis.UNREGISTER_BROKER,
                Apis.UNREGISTER_CONTROLLER,
                Apis.DESCRIBE_QUORUM,
                Apis.ADD_RAFT_VOTER,
                Apis.REMOVE_RAFT_VOTER,
                Apis.INITIALIZE_SHARE_GROUP_STATE,
                Apis.READ_SHARE_GROUP_STATE,
                Apis.WRITE_SHARE_GROUP_STATE,
                Apis.DELETE_SHARE_GROUP_STATE,
                Apis.READ_SHARE_GROUP_STATE_SUMMARY);
        onCluster(
                true,
                Apis.DESCRIBE_CLUSTER,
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
                Apis.ALLOCATE_PRODUCER_IDS);
        // The path of a request that another broker forwards.
        for (short version : new short[] {5, 6}) {
            rows.add(
                    new Row(
                            Apis.DELETE_TOPICS,
                            version,
                            true,
                            DELETE,
                            TOPIC,
                            Outcome.REJECTED,
                            AS_IS));
        }
    }

    /// Adds the oldest version, which identifies topics by name, and the newest, which uses IDs if
    /// the API has them.
    private void rejected(AclOperation denied, ResourceType type, Api<?, ?>... apis) {
        for (Api<?, ?> api : apis) {
            add(api, api.highestVersion(), denied, type, Outcome.REJECTED, AS_IS);
            if (api.lowestVersion() < api.highestVersion()) {
                add(api, api.lowestVersion(), denied, type, Outcome.REJECTED, AS_IS);
            }
        }
    }

    private void onCluster(boolean atController, Api<?, ?>... apis) {
        for (Api<?, ?> api : apis) {
            rows.add(
                    new Row(
                            api,
                            api.highestVersion(),
                            atController,
                            ALL,
                            CLUSTER,
                            Outcome.REJECTED,
                            AS_IS));
        }
    }

    private void add(
            Api<?, ?> api,
            int version,
            AclOperation denied,
            ResourceType type,
            Outcome outcome,
            Consumer<SampleRequest> fields) {
        rows.add(new Row(api, (short) version, false, denied, type, outcome, fields));
    }
}
