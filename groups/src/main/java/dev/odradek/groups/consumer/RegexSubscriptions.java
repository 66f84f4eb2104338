package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps the topics that match each subscribed regular expression up to date. The expressions are
/// resolved when a member subscribes with a new expression, when topics are created, and
/// periodically, because Describe permissions can change too.
///
/// Source: Kafka 4.3.1 GroupMetadataManager.maybeUpdateRegularExpressions.
final class RegexSubscriptions {
    /// The minimum interval between two resolutions for one group.
    private static final long MIN_REFRESH_INTERVAL_MS = 10_000;

    private final ConsumerGroupStore store;
    private final ConsumerGroupSettings settings;
    private final TargetAssignments assignments;
    private final RegexResolver resolver;
    private final Supplier<TopicsView> topics;
    private final ShardExecutor executor;

    RegexSubscriptions(
            ConsumerGroupStore store,
            ConsumerGroupSettings settings,
            TargetAssignments assignments,
            RegexResolver resolver,
            Supplier<TopicsView> topics,
            ShardExecutor executor) {
        this.store = store;
        this.settings = settings;
        this.assignments = assignments;
        this.resolver = resolver;
        this.topics = topics;
        this.executor = executor;
    }

    /// Deletes the resolved regular expressions that have no subscribers left.
    void deleteUnused(ConsumerGroup group, CoordinatorResult result) {
        if (group.regexes().isEmpty()) {
            return;
        }
        Set<String> subscribed = group.subscribedRegexes();
        for (String regex : List.copyOf(group.regexes().keySet())) {
            if (!subscribed.contains(regex)) {
                store.write(ConsumerRecords.regexTombstone(group.groupId(), regex), result);
            }
        }
    }

    /// Starts resolving the group's regular expressions if a refresh is due.
    ///
    /// @param member the requesting member; topics that it may not describe are omitted for the
    ///   whole group
    void refresh(
            ConsumerGroup group, ClientContext member, TopicsView view, CoordinatorResult result) {
        Set<String> subscribed = group.subscribedRegexes();
        if (subscribed.isEmpty()
                || group.isResolving()
                || isBackingOff(group, result.nowMs())
                || !isDue(group, subscribed, view, result.nowMs())) {
            return;
        }
        group.isResolving(true);
        resolver.resolve(
                member,
                new TreeSet<>(subscribed),
                resolved ->
                        executor.submit(
                                ResponseFuture.IGNORED, next -> onResolved(group, resolved, next)));
    }

    /// Returns whether the group is backing off after a failure. Setting the clock back does not
    /// extend the backoff.
    private static boolean isBackingOff(ConsumerGroup group, long nowMs) {
        long leftMs = group.nextResolveAtMs() - nowMs;
        return leftMs > 0 && leftMs <= MIN_REFRESH_INTERVAL_MS;
    }

    private boolean isDue(
            ConsumerGroup group, Set<String> subscribed, TopicsView view, long nowMs) {
        if (group.regexes().isEmpty()) {
            return true;
        }
        ResolvedRegex last = group.regexes().values().iterator().next();
        if (nowMs < last.atMs()) {
            // The clock was set back, or the previous coordinator's clock was ahead.
            return true;
        }
        return nowMs > last.atMs() + MIN_REFRESH_INTERVAL_MS
                && (!group.regexes().keySet().equals(subscribed)
                        || last.version() < view.newestTopicVersion()
                        || nowMs > last.atMs() + settings.regexRefreshMs());
    }

    private void onResolved(
            ConsumerGroup group,
            RegexResolver.@Nullable Resolved resolved,
            CoordinatorResult next) {
        group.isResolving(false);
        if (!group.equals(store.get(group.groupId()))) {
            return;
        }
        boolean changed = false;
        if (resolved == null) {
            backOff(group, next);
        } else {
            changed = write(group, resolved, next);
        }
        // A member that switched to an expression with no matching topics still has its old target
        // assignment, so the epoch must be bumped although no matches changed.
        boolean isDue = changed || hasUnsubscribedTargets(group, topics.get());
        if (resolved != null || isDue) {
            var _ = assignments.maybeBumpEpoch(group, isDue, topics.get(), next);
        }
    }

    /// @return whether the matching topics of any expression changed
    private boolean write(
            ConsumerGroup group, RegexResolver.Resolved resolved, CoordinatorResult result) {
        boolean changed = false;
        Set<String> subscribed = group.subscribedRegexes();
        for (var found : resolved.topics().entrySet()) {
            String regex = found.getKey();
            if (subscribed.contains(regex)) {
                ResolvedRegex before = group.regexes().get(regex);
                Set<String> known = before == null ? Set.of() : before.topics();
                changed |= !known.equals(found.getValue());
                var now = new ResolvedRegex(found.getValue(), resolved.version(), result.nowMs());
                store.write(ConsumerRecords.regex(group.groupId(), regex, now), result);
            }
        }
        result.whenCommitted((error, next) -> {
            if (error != ErrorCode.NONE) {
                backOff(group, next);
            }
        });
        return changed;
    }

    private static void backOff(ConsumerGroup group, CoordinatorResult result) {
        group.nextResolveAtMs(result.nowMs() + MIN_REFRESH_INTERVAL_MS);
    }

    /// Returns whether the target assignment is current, yet gives a member a topic that it does
    /// not subscribe to. No member consumes those partitions until the group epoch is bumped.
    private static boolean hasUnsubscribedTargets(ConsumerGroup group, TopicsView view) {
        if (group.epochs().assignment() < group.epochs().group()) {
            return false;
        }
        for (ConsumerMember member : group.members()) {
            Map<Uuid, Set<Integer>> target = group.target(member.memberId());
            if (target != null && member.profile().hasRegex()) {
                Set<String> subscribed = group.topicsOf(member);
                for (Uuid topicId : target.keySet()) {
                    String name = view.nameOf(topicId);
                    if (name != null && !subscribed.contains(name)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
