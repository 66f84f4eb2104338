package dev.odradek.broker.mirror.topics;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.mirror.cluster.Futures;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.MetadataResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Detects that the source of a mirror was deleted or replaced.
final class SourceIdentity {
    private SourceIdentity() {}

    /// Returns why the topic in `source` is not the one that was copied, or null if it may be.
    static @Nullable String mismatch(
            RemoteMetadata source, String name, TopicMirror mirror, int partitions) {
        RemoteMetadata.Topic topic = source.topics().get(name);
        Uuid copiedId = mirror.sourceTopicId();

        if (topic == null) {
            return "The source topic was deleted";
        }
        if (!topic.id().isZero() && !copiedId.isZero() && !topic.id().equals(copiedId)) {
            return "The source topic was recreated: its ID is " + topic.id() + ", not " + copiedId;
        }
        if (topic.leaders().size() < partitions) {
            return "The source topic has fewer partitions than its mirror";
        }
        return copiedId.isZero() && hasLowerEpochs(topic, mirror)
                ? "The source topic was recreated: its leader epochs are lower than before"
                : null;
    }

    /// Whether all partitions have a lower leader epoch than one of them had when the mirror was
    /// created. Epochs only grow, except that a recreated topic counts from 0 again.
    private static boolean hasLowerEpochs(RemoteMetadata.Topic topic, TopicMirror mirror) {
        int earlier = mirror.firstEpoch() - TopicMirror.EPOCH_DISTANCE;
        return topic.leaders().stream()
                .allMatch(each -> each.id() >= 0 && each.epoch() >= 0 && each.epoch() < earlier);
    }

    /// Checks with every source broker whether the source topics of `suspects` were deleted or
    /// replaced. Returns a state in [TopicMirror.Stage#HALTED] for each mirror on which all brokers
    /// agree. Copying never resumes from that stage, so neither stale metadata nor a missing
    /// permission may cause it.
    static CompletableFuture<Map<String, TopicMirror>> confirm(
            RemoteCluster source, Map<String, TopicMirror> suspects, RemoteMetadata target) {
        var halted = new TreeMap<>(suspects);
        Collection<PeerAddress> brokers =
                suspects.isEmpty() ? List.of() : source.view().brokers().values();
        return Futures.all(
                        brokers,
                        broker ->
                                source.describe(broker, suspects.keySet())
                                        .thenAccept(response ->
                                                retainConfirmed(halted, response, target)))
                .thenApply(_ -> halted);
    }

    private static void retainConfirmed(
            Map<String, TopicMirror> halted, MetadataResponse response, RemoteMetadata target) {
        RemoteMetadata view = RemoteMetadata.of(response);
        for (var topic : response.topics()) {
            ErrorCode error = ErrorCode.of(topic.errorCode());
            boolean isCertain =
                    error == ErrorCode.NONE || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
            halted.computeIfPresent(
                    requireNonNullElse(topic.name(), ""),
                    (name, mirror) -> {
                        String reason = mismatch(view, name, mirror, target.partitionCount(name));
                        return reason == null
                                        || !isCertain
                                        || view.brokers().isEmpty()
                                        || !view.clusterId().equals(mirror.sourceClusterId())
                                ? null
                                : mirror.halted(reason);
                    });
        }
    }
}
