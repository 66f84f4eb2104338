package dev.odradek.broker.security.quota;

import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.Principal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A custom quota callback. Its methods may block.
public interface QuotaCallbackPlugin {
    /// A quota that a group of clients shares.
    ///
    /// @param tags the metric tags that identify the group
    record Limit(Map<String, String> tags, double perSecond) {}

    /// Returns the quotas of a client, omitting the kinds for which it has none. Returns null if
    /// the callback fails, in which case the previous quotas remain in force.
    ///
    /// @param built the result of the custom principal builder, or null if there is none
    @Nullable Map<QuotaKind, Limit> limits(
            Principal principal, PrincipalBuilder.@Nullable CustomPrincipal built, String clientId);

    /// Notifies the callback of metadata changes. Called on the metadata queue.
    ///
    /// @return whether the quotas of any client may have changed
    boolean onImage(ImageDelta delta, ClusterImage image);
}
