package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rack information about members and replicas, for custom assignors.
public interface Racks {
    /// Reports no racks.
    Racks NONE =
            new Racks() {
                @Override
                public @Nullable String ofMember(String memberId) {
                    return null;
                }

                @Override
                public List<String> ofReplicas(Uuid topicId, int partition) {
                    return List.of();
                }
            };

    /// @return the member's rack ID, or null if the member did not send one
    @Nullable String ofMember(String memberId);

    /// Returns the racks of a partition's replicas, omitting brokers without a rack.
    ///
    /// @param topicId the ID of an existing topic
    List<String> ofReplicas(Uuid topicId, int partition);
}
