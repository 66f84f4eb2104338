package dev.odradek.broker.coordinator;

import dev.odradek.broker.dispatch.RequestContext;
import java.util.Set;

/// Tells for which topics a client has a right.
@FunctionalInterface
public interface TopicRights {
    /// May block.
    ///
    /// @return those of `topics` for which whoever sent the request has it
    Set<String> allowed(RequestContext context, Set<String> topics);
}
