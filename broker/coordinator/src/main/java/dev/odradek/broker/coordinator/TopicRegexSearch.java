package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.consumer.RegexResolver;
import dev.odradek.groups.consumer.TopicRegexes;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Resolves regular expressions to topics on worker threads, because there may be many topics and
/// an authorizer may block.
final class TopicRegexSearch implements RegexResolver {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRegexSearch.class);
    private static final BugLog bugs = new BugLog(LOG);

    /// Bounds the memory of one resolution. Whether the result fits into a batch is checked when it
    /// is written.
    private static final long MAX_NAMES_BYTES = 16_000_000;

    private final WorkerPool workers;
    private final Supplier<TopicsView> topics;
    private final TopicPermissions permissions;

    TopicRegexSearch(
            WorkerPool workers, Supplier<TopicsView> topics, TopicPermissions permissions) {
        this.workers = workers;
        this.topics = topics;
        this.permissions = permissions;
    }

    @Override
    public void resolve(
            ClientContext member, Set<String> regexes, Consumer<@Nullable Resolved> onResolved) {
        Set<String> requested = Set.copyOf(regexes);
        if (!workers.tryExecute(() -> onResolved.accept(search(member, requested)))) {
            onResolved.accept(null);
        }
    }

    private static long bytes(Collection<Set<String>> names) {
        return names.stream().flatMap(Set::stream).mapToLong(String::length).sum();
    }

    private @Nullable Resolved search(ClientContext member, Set<String> regexes) {
        try {
            TopicsView view = topics.get();
            Map<String, Set<String>> found = TopicRegexes.match(regexes, view.names());
            if (member instanceof RequestClient(RequestContext context)) {
                var all = new HashSet<String>();
                found.values().forEach(all::addAll);
                Set<String> visible = permissions.allowed(context, all);
                found.values().forEach(names -> names.retainAll(visible));
                if (bytes(found.values()) > MAX_NAMES_BYTES) {
                    LOG.warn(
                            "Failed to resolve the regex subscriptions of the group of client"
                                    + " {}: the matching topic names exceed {} bytes. The group"
                                    + " receives no new topics until it uses narrower regular"
                                    + " expressions",
                            LogText.quoted(context.clientId()),
                            MAX_NAMES_BYTES);
                    return null;
                }
            }
            return new Resolved(view.version(), found);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            bugs.report("matching topics against regular expressions", e);
            return null;
        }
    }
}
