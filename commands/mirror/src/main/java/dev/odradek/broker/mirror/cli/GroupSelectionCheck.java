package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.ListGroupsRequest;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeMap;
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
        var groups = source.call(remote -> new RemoteGroups(remote).read(candidates));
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
        checkListing();
        target.callForEach(copied, HEARTBEATS_IN_FLIGHT, this::checkPermission);
        return copied.size();
    }

    /// Reports the share groups, and the items of `--groups` that match no group of any type.
    private void checkListing() {
        var types = new TreeMap<String, String>();
        for (var broker :
                source.sendToAll(Apis.LIST_GROUPS, new ListGroupsRequest()).values().values()) {
            broker.groups().forEach(group -> types.put(group.groupId(), group.protocolType()));
        }
        types.forEach((group, type) -> {
            if (type.equals("share") && !selection.excludes(group)) {
                findings.warnings()
                        .add(
                                "Share group ",
                                group,
                                " is not copied while the mirror runs. If it reads the selected topics, check its start offsets in the target with kafka-share-groups.sh before its members start there");
            }
        });
        for (String item : selection.unmatched(types.keySet())) {
            if (!item.equals(Selection.ALL.toString())) {
                findings.warnings()
                        .add(
                                "No group of the source matches ",
                                item,
                                " in --groups, or the user may not describe it");
            }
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
