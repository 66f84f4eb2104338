package dev.odradek.broker.mirror.groups;

import static dev.odradek.broker.mirror.cluster.NameList.abbreviate;

import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds, without the source, the groups that a copier would not have moved back. They can be ahead
/// of their position in the source, and then skip records.
public final class DoubtfulOffsets {
    private static final String ADVICE =
            "Check the offsets, and correct them with kafka-consumer-groups.sh --reset-offsets";

    private DoubtfulOffsets() {}

    /// @param groups all offsets of the selected groups on the target
    /// @param stopped only groups with offsets in these topics are reported
    public static List<StopWarning> warnings(
            Map<String, Map<TopicPartition, Committed>> groups, Set<String> stopped) {
        var warnings = new ArrayList<StopWarning>();
        var unknown = new ArrayList<String>();
        groups.forEach((group, offsets) -> {
            if (offsets.keySet().stream().noneMatch(each -> stopped.contains(each.topic()))) {
                return;
            }
            var own = new TreeMap<>(offsets);
            own.values()
                    .removeIf(each -> each.origin() != OffsetOrigin.CLIENT && !each.isByConsumer());
            if (!own.isEmpty()) {
                warnings.add(describe(group, own));
            } else if (!Committed.areCopies(offsets.values())) {
                unknown.add(group);
            }
        });
        if (!unknown.isEmpty()) {
            warnings.add(
                    StopWarning.general(
                            "The target does not record which offsets are copies, so these groups skip records if they were rewound in the source: %s. %s"
                                    .formatted(abbreviate(unknown), ADVICE)));
        }
        return warnings;
    }

    private static StopWarning describe(String group, Map<TopicPartition, Committed> own) {
        List<String> offsets =
                own.entrySet().stream()
                        .map(each ->
                                "%s (offset %s)".formatted(each.getKey(), each.getValue().offset()))
                        .toList();
        return StopWarning.group(
                group,
                List.copyOf(own.keySet()),
                "may be ahead of the source and skip records, because it has offsets on the target that are not known to be copies: %s. %s"
                        .formatted(abbreviate(offsets), ADVICE));
    }
}
