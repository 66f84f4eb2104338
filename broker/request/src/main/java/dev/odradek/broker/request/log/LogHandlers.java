package dev.odradek.broker.request.log;

import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.replica.PartitionIoPart;
import dev.odradek.broker.replica.ReplicationPart;
import dev.odradek.broker.request.CurrentLeaders;
import dev.odradek.broker.security.acl.Authorization;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.wire.message.Apis;
import java.util.List;

/// The handlers that read, describe, truncate and move the logs on a broker.
public record LogHandlers(
        NodeContext node,
        ReplicationPart replication,
        PartitionIoPart io,
        Authorization authorization)
        implements NodePart {

    @Override
    public List<RequestHandler<?, ?>> handlers() {
        PartitionLookup lookup = replication.lookup();
        LogDirectories logs = replication.logs();
        var leaders = new CurrentLeaders(node.metadata().cluster(), lookup);
        return List.of(
                new FetchHandler(
                        io.fetches(),
                        io.customSelector(),
                        leaders,
                        replication.partnerDeadlines(),
                        replication.followerFetches(),
                        authorization.fetchPermissions(Apis.FETCH)),
                new ListOffsetsHandler(lookup),
                new OffsetForLeaderEpochHandler(lookup),
                new DeleteRecordsHandler(
                        lookup,
                        node.live().schemaTopic(),
                        () ->
                                new ProtectedTopics(
                                        node.live().current().get(OwnSettings.PROTECTED_TOPICS))),
                new DescribeProducersHandler(lookup),
                new AlterReplicaLogDirsHandler(logs.moves(), lookup, io.anyDirectoryWorkers()),
                new DescribeLogDirsHandler(
                        logs, io.anyDirectoryWorkers(), replication.usage()::respond));
    }
}
