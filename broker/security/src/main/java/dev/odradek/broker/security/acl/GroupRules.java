package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.filterResponse;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.SyncGroupRequest;

/// Rules for the classic group protocol, and for listing and deleting groups of any type.
final class GroupRules {
    private GroupRules() {}

    /// Such a member blocks all changes in the brokers' registry. A real one writes to the topic.
    private static void checkRegistry(CheckedRequest<JoinGroupRequest, JoinGroupResponse> request) {
        ForeignRegistry registry = request.cluster().registry();
        JoinGroupRequest join = request.message();
        if (registry.isGroup(join.groupId(), join.protocolType())
                && !request.isAllowed(WRITE, TOPIC, registry.topic())) {
            request.reject(GROUP.authorizationError());
        }
    }

    static void addTo(RuleTable table) {
        table.broker(
                Apis.JOIN_GROUP,
                request(READ, GROUP, JoinGroupRequest::groupId),
                when(
                        "on `odradek.registry.topic`, to join `odradek.registry.foreign.group` as a schema registry",
                        Rule.of(WRITE, TOPIC, Rule.Effect.REQUEST, GroupRules::checkRegistry)));
        table.broker(Apis.SYNC_GROUP, request(READ, GROUP, SyncGroupRequest::groupId));
        table.broker(Apis.HEARTBEAT, request(READ, GROUP, HeartbeatRequest::groupId));
        table.broker(Apis.LEAVE_GROUP, request(READ, GROUP, LeaveGroupRequest::groupId));
        table.broker(
                Apis.DESCRIBE_GROUPS,
                each(
                        DESCRIBE,
                        GROUP,
                        DescribeGroupsRequest::groups,
                        id -> id,
                        DescribeGroupsResponse::groups),
                authorizedOperations(GROUP, AuthorizedOperationsFilter::filterGroups));
        table.broker(
                Apis.LIST_GROUPS,
                orOnCluster(
                        DESCRIBE,
                        filterResponse(
                                DESCRIBE,
                                GROUP,
                                ListGroupsResponse::groups,
                                group -> group.groupId())));
        table.broker(
                Apis.DELETE_GROUPS,
                each(
                        DELETE,
                        GROUP,
                        DeleteGroupsRequest::groupsNames,
                        id -> id,
                        DeleteGroupsResponse::results));
    }
}
