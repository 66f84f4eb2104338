package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import java.util.Set;

/// Determines the topics on which a client has a certain permission.
@FunctionalInterface
public interface TopicPermissions {
    /// Filters topics by permission. May block.
    ///
    /// @return the subset of `topics` for which the sender of the request is authorized
    Set<String> allowed(RequestContext context, Set<String> topics);
}
