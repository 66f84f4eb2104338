package dev.odradek.groups;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.offsets.GroupOffsets;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.share.ShareGroups;
import dev.odradek.groups.streams.DescriptionDeletions;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteGroupsResponse.DeletableGroupResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles DeleteGroups. Also deletes the groups' committed offsets, their topology descriptions
/// and their state in the share coordinators.
@OwnedBy("coordinator queue")
final class GroupDeletion {
    private static final int DELETION_FAILED_SINCE = 3;

    private final GroupDirectory directory;
    private final GroupOffsets offsets;
    private final ShareGroups share;
    private final DescriptionDeletions descriptions;

    GroupDeletion(
            GroupDirectory directory,
            GroupOffsets offsets,
            ShareGroups share,
            DescriptionDeletions descriptions) {
        this.directory = directory;
        this.offsets = offsets;
        this.share = share;
        this.descriptions = descriptions;
    }

    void delete(
            DeleteGroupsRequest request,
            int apiVersion,
            ResponseFuture<DeleteGroupsResponse> future,
            CoordinatorResult result) {
        result.allowSplit();
        descriptions.delete(
                request.groupsNames(),
                future,
                next -> deleteShareState(request.groupsNames(), apiVersion, future, next),
                result);
    }

    private void deleteShareState(
            List<String> groupIds,
            int apiVersion,
            ResponseFuture<DeleteGroupsResponse> future,
            CoordinatorResult result) {
        result.allowSplit();
        share.deleteShareState(
                groupIds,
                future,
                (errors, next) -> {
                    var response = new DeleteGroupsResponse();
                    for (String groupId : groupIds) {
                        response.results()
                                .add(deleteGroup(groupId, errors.get(groupId), apiVersion, next));
                    }
                    next.complete(future, response);
                },
                result);
    }

    /// @param shareError the reason that the group's share state remains, or null
    private DeletableGroupResult deleteGroup(
            String groupId,
            @Nullable ErrorCode shareError,
            int apiVersion,
            CoordinatorResult result) {
        var outcome = new DeletableGroupResult().groupId(groupId);
        Group group = directory.get(groupId);
        if (group == null) {
            return outcome.errorCode(ErrorCode.GROUP_ID_NOT_FOUND.code());
        } else if (descriptions.isRequired(groupId)) {
            ErrorCode error =
                    apiVersion >= DELETION_FAILED_SINCE
                            ? ErrorCode.GROUP_DELETION_FAILED
                            : ErrorCode.UNKNOWN_SERVER_ERROR;
            return outcome.errorCode(error.code())
                    .errorMessage("Topology description plugin failed to delete the topology.");
        }
        ErrorCode error = shareError != null ? shareError : group.checkDelete();
        if (error == ErrorCode.NONE) {
            offsets.deleteAll(groupId, result);
            result.appendTogether(group.tombstones());
            group.onDelete(result);
        }
        return outcome.errorCode(error.code());
    }
}
