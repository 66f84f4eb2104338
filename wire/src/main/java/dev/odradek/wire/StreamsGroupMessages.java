package dev.odradek.wire;

import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import java.util.LinkedHashSet;
import java.util.Set;

/// Reads the requests of streams groups (KIP-1071).
public final class StreamsGroupMessages {
    private StreamsGroupMessages() {}

    /// Returns all topics of the topology in a heartbeat. Only a joining member sends a topology.
    public static Set<String> topics(StreamsGroupHeartbeatRequest request) {
        var topics = new LinkedHashSet<String>();
        if (request.topology() != null) {
            for (var subtopology : request.topology().subtopologies()) {
                topics.addAll(subtopology.sourceTopics());
                topics.addAll(subtopology.repartitionSinkTopics());
                subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
                subtopology.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
            }
        }
        return topics;
    }
}
