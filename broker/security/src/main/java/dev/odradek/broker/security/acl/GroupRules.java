package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.authorizedOperations;
import static dev.odradek.broker.security.acl.Rule.each;
import static dev.odradek.broker.security.acl.Rule.filterResponse;
import static dev.odradek.broker.security.acl.Rule.orOnCluster;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.LeaveGroupRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import dev.odradek.wire.message.SyncGroupRequest;

/// Rules for the classic group protocol, and for listing and deleting groups of any type.
final class GroupRules {
    private GroupRules() {}

    static void addTo(RuleTable table) {
        table.broker(Apis.JOIN_GROUP, request(READ, GROUP, JoinGroupRequest::groupId));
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
                authorizedOperations(GROUP, AuthorizedOperations::filterGroups));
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
