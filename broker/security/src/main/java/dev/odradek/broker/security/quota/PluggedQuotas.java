package dev.odradek.broker.security.quota;

import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.Principal;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A class of the user's that decides on quotas. It may block.
public interface PluggedQuotas {
    /// The quota of some clients.
    ///
    /// @param sharedBy what those have in common who use it together
    record Limit(Map<String, String> sharedBy, double perSecond) {}

    /// The quotas of a client, without the kinds of which it has none; null when nobody can tell,
    /// so that those hold that it had.
    ///
    /// @param built whom a class of the user's has made of the client, if there is one
    @Nullable Map<QuotaKind, Limit> limits(
            Principal principal, PrincipalBuilder.@Nullable Built built, String clientId);

    /// Tells it what has changed in the cluster; on the metadata queue.
    void onImage(ImageDelta delta, ClusterImage image);
}
