package dev.odradek.groups.classic;

import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroup;
import dev.odradek.wire.message.DescribeGroupsResponse.DescribedGroupMember;

/// Handles DescribeGroups. Only the existence of a classic group is read from the committed state.
/// Its members and its state are the current ones, as in Kafka, because most of their changes have
/// no record. An assignment takes effect when it is committed.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.describeGroups; KIP-1043 (version 6 adds the error and
/// its message).
public final class DescribeGroups {
    private static final int ERROR_SINCE = 6;

    private final GroupDirectory directory;

    DescribeGroups(GroupDirectory directory) {
        this.directory = directory;
    }

    public DescribeGroupsResponse describe(DescribeGroupsRequest request, int apiVersion) {
        var response = new DescribeGroupsResponse();
        request.groups().forEach(id -> response.groups().add(describe(id, apiVersion)));
        return response;
    }

    private DescribedGroup describe(String groupId, int apiVersion) {
        var known = directory.get(groupId);
        var described = new DescribedGroup().groupId(groupId);
        if (!(known instanceof ClassicGroup group)) {
            described.groupState(GroupState.DEAD.wireName());
            if (apiVersion >= ERROR_SINCE) {
                described.errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code());
                described.errorMessage(
                        known == null
                                ? "Group " + groupId + " not found."
                                : "Group " + groupId + " is not a classic group.");
            }
            return described;
        }
        described.groupState(group.stateName()).protocolType(group.protocolType());
        String protocolName = group.isIn(GroupState.STABLE) ? group.protocolName() : null;
        if (protocolName != null) {
            described.protocolData(protocolName);
        }
        for (ClassicMember member : group.members()) {
            var identity = member.identity();
            described
                    .members()
                    .add(
                            new DescribedGroupMember()
                                    .memberId(identity.memberId())
                                    .groupInstanceId(identity.instanceId())
                                    .clientId(identity.clientId())
                                    .clientHost(identity.clientHost())
                                    .memberMetadata(
                                            protocolName == null
                                                    ? new byte[0]
                                                    : member.metadata(protocolName))
                                    .memberAssignment(member.assignment()));
        }
        return described;
    }
}
