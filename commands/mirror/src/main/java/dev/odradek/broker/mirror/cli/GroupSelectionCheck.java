package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Checks that the selected groups can be copied, and names the groups that are left behind. A
/// group that `--exclude-groups` matches is never reported.
record GroupSelectionCheck(
        BlockingCluster source,
        BlockingCluster target,
        Selection selection,
        CheckFindings findings) {
    private static final int HEARTBEATS_IN_FLIGHT = 200;

    /// Returns the number of groups that will be copied.
    int run(Set<String> topics) {
        var candidates = new Selection(Selection.ALL.included(), selection.excluded());
        var reader = new RemoteGroups(source.remote());
        var groups = source.call(_ -> reader.read(candidates));
        groups.errors()
                .forEach((group, error) ->
                        findings.warnings()
                                .add("Cannot read group ", group, " of the source: " + error));
        var copied = new ArrayList<String>();
        groups.values()
                .forEach((group, offsets) -> {
                    if (offsets.keySet().stream()
                            .noneMatch(each -> topics.contains(each.topic()))) {
                        return;
                    }
                    if (selection.test(group)) {
                        copied.add(group);
                    } else {
                        findings.warnings()
                                .add(
                                        "Group ",
                                        group,
                                        " has offsets in the selected topics, but is not copied. Add it to --groups, or to --exclude-groups if it is not needed");
                    }
                });
        checkListing(reader);
        target.callForEach(copied, HEARTBEATS_IN_FLIGHT, this::checkPermission);
        return copied.size();
    }

    /// Reports the share groups, and the items of `--groups` that match no group of any type.
    private void checkListing(RemoteGroups reader) {
        for (String group : reader.shareGroups()) {
            findings.warnings().add("Share group ", group, OffsetsReport.SHARE_GROUP_NOT_COPIED);
        }
        for (String item : RemoteGroups.unmatched(selection, reader.listed())) {
            findings.warnings()
                    .add(
                            "No group of the source matches ",
                            item,
                            " in --groups, or the user may not describe it");
        }
    }

    /// Checks that the target's user has the Read permission on a group. It sends a heartbeat
    /// without a member ID, which changes nothing. Any broker will do, because it checks the
    /// permission first.
    private CompletableFuture<?> checkPermission(String group) {
        return target.remote()
                .sendToAny(Apis.HEARTBEAT, _ -> new HeartbeatRequest().groupId(group))
                .thenAccept(response -> {
                    if (response.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
                        findings.errors()
                                .add(
                                        "The user of the target needs the permission READ on group ",
                                        group,
                                        "");
                    }
                });
    }
}
