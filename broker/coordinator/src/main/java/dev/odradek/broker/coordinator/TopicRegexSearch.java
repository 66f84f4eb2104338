package dev.odradek.broker.coordinator;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.groups.consumer.RegexResolver;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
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

    private final PatternSearches searches;
    private final Supplier<TopicsView> topics;
    private final TopicPermissions permissions;

    TopicRegexSearch(
            PatternSearches searches, Supplier<TopicsView> topics, TopicPermissions permissions) {
        this.searches = searches;
        this.topics = topics;
        this.permissions = permissions;
    }

    @Override
    public void resolve(
            ClientContext member, Set<String> regexes, Consumer<@Nullable Resolved> onResolved) {
        new Resolution(member, List.copyOf(regexes).iterator(), onResolved).searchNext();
    }

    private static long bytes(Collection<Set<String>> names) {
        return names.stream().flatMap(Set::stream).mapToLong(String::length).sum();
    }

    /// Searches for one expression at a time, so that a group with many gets no more turns than any
    /// other.
    private final class Resolution {
        private final TopicsView view = topics.get();
        private final Map<String, Set<String>> found = new HashMap<>();
        private final ClientContext member;
        private final Iterator<String> regexes;
        private final Consumer<@Nullable Resolved> onResolved;

        Resolution(
                ClientContext member,
                Iterator<String> regexes,
                Consumer<@Nullable Resolved> onResolved) {
            this.member = member;
            this.regexes = regexes;
            this.onResolved = onResolved;
        }

        void searchNext() {
            if (regexes.hasNext()) {
                String regex = regexes.next();
                searches.search(regex, view.names(), result -> onResult(regex, result));
            } else {
                onResolved.accept(authorize());
            }
        }

        private void onResult(String regex, PatternSearches.Result result) {
            switch (result) {
                case PatternSearches.Found(Set<String> names) -> {
                    found.put(regex, names);
                    searchNext();
                }
                case PatternSearches.Rejected(String reason) -> {
                    warn(LogText.quoted(regex) + " cannot be used: " + reason);
                    onResolved.accept(null);
                }
                case PatternSearches.Aborted() -> onResolved.accept(null);
            }
        }

        private @Nullable Resolved authorize() {
            try {
                if (member instanceof RequestClient(RequestContext context)) {
                    var all = new HashSet<String>();
                    found.values().forEach(all::addAll);
                    Set<String> visible = permissions.allowed(context, all);
                    found.values().forEach(names -> names.retainAll(visible));
                    if (bytes(found.values()) > MAX_NAMES_BYTES) {
                        warn("the matching topic names exceed " + MAX_NAMES_BYTES + " bytes");
                        return null;
                    }
                }
                return new Resolved(view.version(), found);
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("authorizing the topics that match regular expressions", e);
                return null;
            }
        }

        private void warn(String problem) {
            LOG.warn(
                    "Failed to resolve the regex subscriptions of the group of client {}: {}. The"
                            + " group receives no new topics until it uses narrower regular"
                            + " expressions",
                    LogText.quoted(member.clientId()),
                    problem);
        }
    }
}
