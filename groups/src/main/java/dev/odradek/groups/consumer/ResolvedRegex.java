package dev.odradek.groups.consumer;

import dev.odradek.groups.heartbeat.ClientKeys;
import java.util.Set;

/// The topics that match a regular expression.
///
/// @param version the version of the cluster metadata that was searched
/// @param atMs the wall-clock time of the resolution
record ResolvedRegex(Set<String> topics, long version, long atMs) {
    ResolvedRegex {
        topics = ClientKeys.freeze(topics);
    }
}
