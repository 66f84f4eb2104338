package dev.odradek.groups.streams;

import dev.odradek.wire.coordinator.StreamsGroupTopologyValue;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.Subtopology;
import dev.odradek.wire.coordinator.StreamsGroupTopologyValue.TopicInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The topology of an application, as sent by its first member.
///
/// @param subtopologies the subtopologies by ID; must not be modified. The hash table has the same
///   capacity as Kafka's, because the partition counts computed for internal topics can depend on
///   its iteration order
/// @param subtopologyByTopic the ID of the subtopology that reads each topic, by topic name
record Topology(
        int epoch, Map<String, Subtopology> subtopologies, Map<String, String> subtopologyByTopic) {
    static Topology of(StreamsGroupTopologyValue value) {
        var subtopologies = new HashMap<String, Subtopology>();
        value.subtopologies().forEach(each -> subtopologies.put(each.subtopologyId(), each));
        var subtopologyByTopic = new HashMap<String, String>();
        subtopologies.forEach(
                (id, each) -> sources(each).forEach(name -> subtopologyByTopic.put(name, id)));
        return new Topology(
                value.epoch(),
                Collections.unmodifiableMap(subtopologies),
                Collections.unmodifiableMap(subtopologyByTopic));
    }

    /// Returns all topics that a subtopology reads.
    static List<String> sources(Subtopology subtopology) {
        var sources = new ArrayList<>(subtopology.sourceTopics());
        subtopology.repartitionSourceTopics().forEach(topic -> sources.add(topic.name()));
        return sources;
    }

    /// Returns all topics that must exist before tasks can be assigned.
    Set<String> requiredTopics() {
        var required = new HashSet<>(subtopologyByTopic.keySet());
        for (Subtopology subtopology : subtopologies.values()) {
            for (TopicInfo changelog : subtopology.stateChangelogTopics()) {
                required.add(changelog.name());
            }
        }
        return required;
    }
}
