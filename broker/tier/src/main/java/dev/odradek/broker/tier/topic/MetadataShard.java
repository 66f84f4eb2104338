package dev.odradek.broker.tier.topic;

import dev.odradek.broker.client.topic.TopicLeader;
import dev.odradek.broker.client.topic.TopicReader;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// One partition of `__remote_log_metadata`, with its state, its reader and its writer.
record MetadataShard(ReplayState state, TopicReader reader, CatalogWriter writer) {
    /// @param followsNew see [ReplayState]
    /// @param onProgress see [TopicReader]
    static MetadataShard open(
            CatalogContext context,
            TopicLeader leader,
            ReplayState.Saved saved,
            Predicate<RemotePartitionId> followsNew,
            Runnable onProgress) {
        var state =
                new ReplayState(
                        saved,
                        followsNew,
                        (offset, defect) ->
                                context.failures()
                                        .warn(
                                                MalformedMessageException.class,
                                                () ->
                                                        "Skipping the record at offset %d of %s, which is not remote log metadata: %s"
                                                                .formatted(
                                                                        offset,
                                                                        leader.name(),
                                                                        defect)));
        var reader = new TopicReader(context.client(), leader, state, onProgress);
        return new MetadataShard(state, reader, new CatalogWriter(context, reader, state));
    }

    /// Follows a partition, and starts loading it if necessary.
    void load(RemotePartitionId partition) {
        state.follow(partition);
        if (state.segments(partition) == null) {
            reader.sync();
        }
    }

    void onLeader(TopicLeader leader) {
        reader.onLeader(leader);
        writer.onLeader();
    }

    /// Explains why a call has not completed.
    String problem() {
        return Stream.of(reader.problem(), writer.problem())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("Still waiting for " + reader.leader().name());
    }

    void close() {
        reader.close();
        writer.close();
    }
}
