package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterableConfig;
import java.util.List;
import java.util.concurrent.CompletionException;

/// Tests whether the user of the target has the permission on the cluster that every mirror needs.
final class ClusterPermission {
    static final String MISSING =
            "The user of the target needs the permission ALTER on the cluster to create, copy and stop mirrors. Grant it with kafka-acls.sh --add --cluster --operation Alter";

    private static final byte DELETE = 1;

    private ClusterPermission() {}

    /// Returns whether the target's user lacks ALTER on the cluster. To find out, it has the
    /// controller validate a change of a mirror's state, without applying it. Unlike a query of the
    /// authorized operations, this also shows whether the target's release needs the permission.
    ///
    /// @param topics the selected topics, which need not exist in the target
    /// @return false if the result is unknown
    static boolean isMissing(BlockingCluster target, List<String> topics) {
        if (topics.isEmpty()) {
            return false;
        }
        var change = new AlterableConfig().name(TopicMirror.CONFIG).configOperation(DELETE);
        var resource =
                new AlterConfigsResource()
                        .resourceType(ConfigResource.Type.TOPIC.code())
                        .resourceName(topics.getFirst())
                        .configs(List.of(change));
        var request =
                new IncrementalAlterConfigsRequest()
                        .validateOnly(true)
                        .resources(List.of(resource));
        try {
            return target.send(Apis.INCREMENTAL_ALTER_CONFIGS, request).responses().stream()
                    .anyMatch(each ->
                            each.errorCode() == ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code());
        } catch (CompletionException e) {
            if (!MirrorException.isRetriable(e)) {
                throw e;
            }
            // After a retriable error, treat the permission as granted. The calling command waits
            // for an unavailable controller, and reports a denial itself.
            return false;
        }
    }
}
