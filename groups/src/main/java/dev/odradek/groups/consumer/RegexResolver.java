package dev.odradek.groups.consumer;

import dev.odradek.groups.shard.ClientContext;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Resolves regular expressions to matching topics, outside the coordinator's thread.
@FunctionalInterface
public interface RegexResolver {
    /// @param version the version of the metadata that was searched
    /// @param topics matching topics, with one entry for each requested regular expression
    record Resolved(long version, Map<String, Set<String>> topics) {}

    /// @param member the client to authorize as; topics that it may not describe are omitted
    /// @param regexes valid regular expressions
    /// @param onResolved called once, on any thread; with null if resolution failed or the result
    ///   is too large for a group
    void resolve(
            ClientContext member, Set<String> regexes, Consumer<@Nullable Resolved> onResolved);
}
