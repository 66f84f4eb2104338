package dev.odradek.broker.plugin.kafka;

import dev.odradek.groups.streams.TopologyDescriptionStore;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopologyDescription;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopologyDescriptionGlobalStore;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopologyDescriptionNode;
import dev.odradek.wire.message.StreamsGroupDescribeResponse.TopologyDescriptionSubtopology;
import dev.odradek.wire.message.StreamsGroupTopologyDescriptionUpdateRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;

/// Converts topology descriptions from the request that carries them to Kafka's plug-in interface,
/// and from there to the response that returns them.
final class TopologyDescriptions {
    private TopologyDescriptions() {}

    /// @param description has only known node types
    static StreamsGroupTopologyDescription toKafka(
            StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescription description) {
        return new StreamsGroupTopologyDescription(
                description.subtopologies().stream()
                        .map(each ->
                                new Subtopology(
                                        each.subtopologyId(),
                                        each.nodes().stream()
                                                .map(TopologyDescriptions::toKafka)
                                                .toList()))
                        .toList(),
                description.globalStores().stream()
                        .map(each ->
                                new GlobalStore(
                                        (Source) toKafka(each.source()),
                                        (Processor) toKafka(each.processor())))
                        .toList());
    }

    private static Node toKafka(
            StreamsGroupTopologyDescriptionUpdateRequest.TopologyDescriptionNode node) {
        var successors = new LinkedHashSet<>(node.successors());
        return switch (node.nodeType()) {
            case TopologyDescriptionStore.SOURCE ->
                    new Source(node.name(), new LinkedHashSet<>(node.sourceTopics()), successors);
            case TopologyDescriptionStore.PROCESSOR ->
                    new Processor(node.name(), new LinkedHashSet<>(node.stores()), successors);
            default -> new Sink(node.name(), Optional.ofNullable(node.sinkTopic()), successors);
        };
    }

    static TopologyDescription fromKafka(StreamsGroupTopologyDescription description) {
        var converted = new TopologyDescription();
        for (Subtopology each : description.subtopologies()) {
            converted
                    .subtopologies()
                    .add(
                            new TopologyDescriptionSubtopology()
                                    .subtopologyId(each.id())
                                    .nodes(
                                            each.nodes().stream()
                                                    .map(TopologyDescriptions::fromKafka)
                                                    .toList()));
        }
        for (GlobalStore each : description.globalStores()) {
            converted
                    .globalStores()
                    .add(
                            new TopologyDescriptionGlobalStore()
                                    .source(fromKafka(each.source()))
                                    .processor(fromKafka(each.processor())));
        }
        return converted;
    }

    private static TopologyDescriptionNode fromKafka(Node node) {
        var converted =
                new TopologyDescriptionNode()
                        .name(node.name())
                        .successors(List.copyOf(node.successors()));
        return switch (node) {
            case Source source ->
                    converted
                            .nodeType(TopologyDescriptionStore.SOURCE)
                            .sourceTopics(List.copyOf(source.topics()));
            case Processor processor ->
                    converted
                            .nodeType(TopologyDescriptionStore.PROCESSOR)
                            .stores(List.copyOf(processor.stores()));
            case Sink sink ->
                    converted
                            .nodeType(TopologyDescriptionStore.SINK)
                            .sinkTopic(sink.topic().orElse(null));
            default ->
                    throw new IllegalArgumentException(
                            "Unknown node type " + node.getClass().getName());
        };
    }
}
