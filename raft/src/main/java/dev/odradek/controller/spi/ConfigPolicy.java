package dev.odradek.controller.spi;

import dev.odradek.metadata.ConfigResource;
import java.util.Map;
import java.util.Optional;

/// A custom policy for config changes, including the configs of new topics. It is called for
/// changes that passed all other checks, even for validate-only requests. Source: Kafka
/// AlterConfigPolicy.
@FunctionalInterface
public interface ConfigPolicy {
    /// Allows every change.
    ConfigPolicy NONE = (_, _) -> ApiError.NONE;

    /// Called on the controller's task queue. Must not throw.
    ///
    /// @param changes the new values; an empty value means that the key is deleted
    /// @return [ApiError#NONE] if the change is allowed
    ApiError check(ConfigResource resource, Map<String, Optional<String>> changes);
}
