package dev.odradek.broker.registry.topic;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.client.topic.TopicContext;
import dev.odradek.broker.client.topic.TopicCreator;
import dev.odradek.broker.client.topic.TopicLeader;
import dev.odradek.broker.client.topic.TopicPoller;
import dev.odradek.broker.client.topic.TopicReader;
import dev.odradek.broker.registry.state.RegistryState;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.wire.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// Follows the topic through its creation, its leader changes and its deletion, and publishes the
/// state. All callers that arrive during one sync share the next.
@OwnedBy("the registry's queue")
final class SchemaReader {
    private static final long RETRY_MS = 50;

    private final TopicContext context;
    private final TopicCreator creator;
    private final Freshness freshness;
    private final SchemaReplay replay = new SchemaReplay();
    private final TopicPoller poller;
    private final Set<Runnable> covered = new LinkedHashSet<>();
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private volatile RegistryState published = RegistryState.EMPTY;

    /// Null while the topic does not exist.
    private @Nullable TopicReader reader;

    /// Identifies the current attempt to sync. The results of earlier ones are ignored.
    private long attempt;

    private boolean isSyncing;
    private @Nullable String problem;

    SchemaReader(TopicContext context, TopicCreator creator, Freshness freshness) {
        this.context = context;
        this.creator = creator;
        this.freshness = freshness;
        this.poller = new TopicPoller(context, () -> Stream.ofNullable(reader));
    }

    /// Returns the last complete state, also during a reload. May be called on any thread.
    RegistryState published() {
        return published;
    }

    SchemaReplay replay() {
        return replay;
    }

    /// Returns null while the topic does not exist.
    @Nullable TopicLeader leader() {
        return reader == null ? null : reader.leader();
    }

    /// Describes the failure that prevents a sync, if any.
    @Nullable String problem() {
        return reader != null && reader.problem() != null ? reader.problem() : problem;
    }

    /// @param leader null if the topic does not exist
    void onLeader(@Nullable TopicLeader leader) {
        if (reader != null
                && leader != null
                && reader.leader().topicId().equals(leader.topicId())) {

            reader.onLeader(leader);
            return;
        }
        if (reader != null) {
            context.user()
                    .log()
                    .error(
                            "Topic {} was deleted. {}",
                            context.user().topic(),
                            context.user().effectOfLoss());
            reader.close();
            replay.reset(0);
            published = replay.state();
        }
        reader = leader == null ? null : new TopicReader(context, leader, replay, this::onProgress);
        begin();
    }

    /// Runs `onSynced` once the replay has every record that was committed before this call.
    void sync(Runnable onSynced) {
        waiting.add(onSynced);
        if (!isSyncing) {
            begin();
        }
    }

    void cancel(Runnable onSynced) {
        waiting.remove(onSynced);
        covered.remove(onSynced);
    }

    private void begin() {
        long current = ++attempt;
        covered.addAll(waiting);
        waiting.clear();
        isSyncing = true;
        if (reader != null) {
            reader.sync(() -> finish(current, null));
        } else {
            confirmAbsence(current);
        }
    }

    /// Another broker may have created the topic, and written to it, before this one has learned of
    /// it. Only the controller knows.
    private void confirmAbsence(long current) {
        problem = "the controller has not responded";
        context.brokers()
                .createTopics(
                        creator.request().validateOnly(true),
                        response -> {
                            ErrorCode error =
                                    response.topics().stream()
                                            .map(each -> ErrorCode.of(each.errorCode()))
                                            .findFirst()
                                            .orElse(ErrorCode.UNKNOWN_SERVER_ERROR);
                            finish(
                                    current,
                                    switch (error) {
                                        case NONE, INVALID_REPLICATION_FACTOR, POLICY_VIOLATION ->
                                                null;
                                        case TOPIC_ALREADY_EXISTS ->
                                                "this broker has not learned of the topic yet";
                                        default ->
                                                "the controller does not say whether the topic exists: "
                                                        + context.describe(error);
                                    });
                        });
    }

    private void finish(long current, @Nullable String failure) {
        if (current != attempt) {
            return;
        }
        problem = failure != null ? failure : freshness.doubt();
        if (problem != null && !(covered.isEmpty() && waiting.isEmpty())) {
            var _ =
                    context.queue()
                            .schedule(
                                    RETRY_MS,
                                    () -> {
                                        if (current == attempt) {
                                            begin();
                                        }
                                    });
            return;
        }
        List<Runnable> callbacks = List.copyOf(covered);
        covered.clear();
        callbacks.forEach(Runnable::run);
        isSyncing = false;
        if (!waiting.isEmpty()) {
            begin();
        }
    }

    private void onProgress() {
        TopicReader current = requireNonNull(reader);
        if (replay.isLoaded()) {
            warnOfDefects(published, replay.state());
            published = replay.state();
            poller.include(current);
        } else {
            current.sync();
        }
    }

    private void warnOfDefects(RegistryState before, RegistryState after) {
        Logger log = context.user().log();
        Set<VersionKey> conflicts = after.versions().conflicts();
        if (conflicts.size() > before.versions().conflicts().size()) {
            log.error(
                    "{} versions in {} have the ID of another schema, such as {}. Each ID keeps its first schema. Stop any other registry that writes to the topic",
                    conflicts.size(),
                    context.user().topic(),
                    conflicts.iterator().next());
        }
        Set<String> unreadable = after.unreadableKeys();
        if (unreadable.size() > before.unreadableKeys().size()) {
            context.failures()
                    .warn(
                            "unreadable",
                            () ->
                                    "Skipping %d records of %s that this registry does not understand, such as the one with the key %s"
                                            .formatted(
                                                    unreadable.size(),
                                                    context.user().topic(),
                                                    LogText.quoted(unreadable.iterator().next())));
        }
    }

    void close() {
        attempt++;
        if (reader != null) {
            reader.close();
        }
    }
}
