package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.cluster;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.wire.message.Apis;

/// Rules for administering the cluster, and for the requests between its nodes.
final class ClusterRules {
    private ClusterRules() {}

    static void addTo(RuleTable table) {
        // Brokers and replicas.
        table.broker(
                Apis.DESCRIBE_CLUSTER,
                authorizedOperations(CLUSTER, AuthorizedOperationsFilter::filterCluster));
        table.controller(
                Apis.DESCRIBE_CLUSTER,
                cluster(ALTER),
                authorizedOperations(CLUSTER, AuthorizedOperationsFilter::filterCluster));
        table.broker(Apis.DESCRIBE_LOG_DIRS, cluster(DESCRIBE));
        table.broker(Apis.ALTER_REPLICA_LOG_DIRS, cluster(ALTER));
        table.controller(Apis.ELECT_LEADERS, cluster(ALTER));
        table.controller(Apis.ALTER_PARTITION_REASSIGNMENTS, cluster(ALTER));
        table.controller(Apis.LIST_PARTITION_REASSIGNMENTS, cluster(DESCRIBE));
        table.controller(Apis.UPDATE_FEATURES, cluster(ALTER));
        table.controller(Apis.UNREGISTER_BROKER, cluster(ALTER));
        table.controller(Apis.UNREGISTER_CONTROLLER, cluster(ALTER));

        // The metadata quorum.
        table.controller(Apis.DESCRIBE_QUORUM, cluster(DESCRIBE));
        table.controller(Apis.ADD_RAFT_VOTER, cluster(ALTER));
        table.controller(Apis.REMOVE_RAFT_VOTER, cluster(ALTER));

        // ACLs, quotas and credentials.
        table.both(Apis.DESCRIBE_ACLS, cluster(DESCRIBE));
        table.controller(Apis.CREATE_ACLS, cluster(ALTER));
        table.controller(Apis.DELETE_ACLS, cluster(ALTER));
        table.broker(Apis.DESCRIBE_CLIENT_QUOTAS, cluster(DESCRIBE_CONFIGS));
        table.controller(Apis.ALTER_CLIENT_QUOTAS, cluster(ALTER_CONFIGS));
        table.broker(Apis.DESCRIBE_USER_SCRAM_CREDENTIALS, cluster(DESCRIBE));
        table.controller(Apis.ALTER_USER_SCRAM_CREDENTIALS, cluster(ALTER));

        // Requests from other nodes.
        table.controller(Apis.ENVELOPE, cluster(CLUSTER_ACTION));
        table.controller(Apis.VOTE, cluster(CLUSTER_ACTION));
        table.controller(Apis.BEGIN_QUORUM_EPOCH, cluster(CLUSTER_ACTION));
        table.controller(Apis.END_QUORUM_EPOCH, cluster(CLUSTER_ACTION));
        table.controller(Apis.FETCH, cluster(CLUSTER_ACTION));
        table.controller(Apis.FETCH_SNAPSHOT, cluster(CLUSTER_ACTION));
        table.controller(Apis.UPDATE_RAFT_VOTER, cluster(CLUSTER_ACTION));
        table.controller(Apis.BROKER_REGISTRATION, cluster(CLUSTER_ACTION));
        table.controller(Apis.BROKER_HEARTBEAT, cluster(CLUSTER_ACTION));
        table.controller(Apis.CONTROLLER_REGISTRATION, cluster(CLUSTER_ACTION));
        table.controller(Apis.ALTER_PARTITION, cluster(CLUSTER_ACTION));
        table.controller(Apis.ASSIGN_REPLICAS_TO_DIRS, cluster(CLUSTER_ACTION));
        table.controller(Apis.ALLOCATE_PRODUCER_IDS, cluster(CLUSTER_ACTION));
    }
}
