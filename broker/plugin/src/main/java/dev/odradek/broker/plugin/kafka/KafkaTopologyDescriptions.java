package dev.odradek.broker.plugin.kafka;

import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;
import org.jspecify.annotations.Nullable;

/// Stores the topology descriptions of streams groups in a plug-in (KIP-1331).
final class KafkaTopologyDescriptions implements TopologyDescriptionStore {
    /// Keeps the message of a failure well within the size limit of a string in a response.
    private static final int MAX_MESSAGE_CHARS = 1_000;

    private final Plugin<StreamsGroupTopologyDescriptionPlugin> plugin;

    KafkaTopologyDescriptions(Plugin<StreamsGroupTopologyDescriptionPlugin> plugin) {
        this.plugin = plugin;
    }

    @Override
    public void set(
            String groupId,
            int topologyEpoch,
            TopologyDescription description,
            Consumer<Outcome> then) {
        call(
                instance ->
                        instance.setTopology(
                                groupId, topologyEpoch, TopologyDescriptions.toKafka(description)),
                _ -> new Success(null),
                "setTopology()",
                "the description of group " + groupId + " is not stored",
                then);
    }

    @Override
    public void get(String groupId, int topologyEpoch, Consumer<Outcome> then) {
        call(
                instance -> instance.getTopology(groupId, topologyEpoch),
                stored ->
                        new Success(stored == null ? null : TopologyDescriptions.fromKafka(stored)),
                "getTopology()",
                "group " + groupId + " is described without it",
                then);
    }

    @Override
    public void delete(String groupId, Consumer<Outcome> then) {
        call(
                instance -> instance.deleteTopology(groupId),
                _ -> new Success(null),
                "deleteTopology()",
                "group " + groupId + " is not deleted",
                then);
    }

    /// @param effect the consequence of a failure, for the log
    private <T> void call(
            Function<StreamsGroupTopologyDescriptionPlugin, CompletableFuture<T>> invocation,
            Function<T, Success> toOutcome,
            String method,
            String effect,
            Consumer<Outcome> then) {
        CompletableFuture<Success> future;
        try {
            future = plugin.call(invocation).thenApply(toOutcome);
        } catch (RuntimeException | LinkageError e) {
            // The interface requires a failed future, so an exception is a bug that would recur.
            plugin.logFailure(method, effect, e);
            then.accept(new Failure("Topology description plugin failed.", true));
            return;
        }
        var _ =
                future.whenComplete((success, thrown) -> {
                    if (thrown == null) {
                        then.accept(success);
                        return;
                    }
                    Throwable cause =
                            thrown instanceof CompletionException && thrown.getCause() != null
                                    ? thrown.getCause()
                                    : thrown;
                    plugin.logFailure(method, effect, cause);
                    then.accept(
                            new Failure(
                                    truncated(cause.getMessage()),
                                    cause
                                            instanceof
                                            StreamsTopologyDescriptionPermanentFailureException));
                });
    }

    private static @Nullable String truncated(@Nullable String message) {
        return message == null
                ? null
                : message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS));
    }
}
