package dev.odradek.groups.streams;

import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores the descriptions of the groups' topologies, for tools that display them (KIP-1331).
///
/// Each method reports its outcome to `then`, on any thread. The store that a coordinator uses must
/// not block, and must report exactly one outcome for each call within a bounded time.
public interface TopologyDescriptionStore {
    /// The node types of a description, as in the protocol.
    byte SOURCE = 1;

    byte PROCESSOR = 2;
    byte SINK = 3;

    /// The result of one call.
    sealed interface Outcome {}

    /// @param description the result of [#get]; null if none is stored, and for the other methods
    record Success(StreamsGroupDescribeResponse.@Nullable TopologyDescription description)
            implements Outcome {}

    /// The call failed, but may still have taken effect.
    ///
    /// @param message the reason, which is returned to a member whose description is not stored
    /// @param isPermanent whether the same description would be rejected again
    record Failure(@Nullable String message, boolean isPermanent) implements Outcome {}

    /// Stores a description, replacing the group's previous one.
    ///
    /// @param description has only known node types
    void set(
            String groupId,
            int topologyEpoch,
            TopologyDescription description,
            Consumer<Outcome> then);

    void get(String groupId, int topologyEpoch, Consumer<Outcome> then);

    /// Deletes the group's description. Succeeds if there is none.
    void delete(String groupId, Consumer<Outcome> then);
}
