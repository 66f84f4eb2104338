package dev.odradek.controller.spi;

import dev.odradek.metadata.ConfigResource;
import java.util.Map;
import java.util.Optional;

/// A rule of the user's own for changes of configs, those of new topics among them. It is asked
/// about changes with which nothing else is wrong, also when the client only wants to know whether
/// it could make them. Source: Kafka AlterConfigPolicy.
@FunctionalInterface
public interface ConfigPolicy {
    /// Refuses nothing.
    ConfigPolicy NONE = (_, _) -> ApiError.NONE;

    /// Called on the controller's queue; throws nothing.
    ///
    /// @param changes new values; empty for one that is deleted
    /// @return [ApiError#NONE] when the resource may be changed
    ApiError check(ConfigResource resource, Map<String, Optional<String>> changes);
}
