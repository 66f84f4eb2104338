package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupOffsetsClient;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Previews and applies resets of a group's offsets.
record OffsetResets(
        ConsolePermissions permissions,
        Topics topics,
        Offsets offsets,
        GroupOffsetsClient committed) {
    private static final long SHIFT_MAX = Long.MAX_VALUE / 2;

    /// The fields of the input's `to`. `offsets` has an offset for each topic and partition, so
    /// that a reset applies exactly what its preview showed.
    private enum Target {
        EARLIEST,
        LATEST,
        TIME,
        OFFSET,
        SHIFT,
        OFFSETS;

        static Target of(Input to) {
            List<Target> given = Stream.of(values()).filter(each -> each.isIn(to)).toList();
            if (given.size() != 1) {
                throw ConsoleException.badRequest(
                        "to must contain exactly one of earliest, latest, time, offset, shift or offsets");
            }
            return given.getFirst();
        }

        private boolean isIn(Input to) {
            String field = name().toLowerCase(Locale.ROOT);
            return (this == EARLIEST || this == LATEST) ? to.flag(field) : to.has(field);
        }
    }

    /// Returns the old and new offsets, and the number of partitions that a shift has skipped
    /// because they have no offset.
    JsonObject run(ConsoleUser user, Item group, Input input) {
        permissions.require(user, READ, GROUP, group.id());
        var current = new HashMap<TopicPartition, Long>();
        committed
                .of(user, group)
                .forEach((partition, position) -> current.put(partition, position.offset()));
        // A client can commit -1, which means no offset.
        current.values().removeIf(offset -> offset < 0);
        Input to = input.object("to");
        Target kind = Target.of(to);
        var targets = new LinkedHashMap<TopicPartition, Long>();
        int selectedCount = 0;
        for (var selected : select(user, input, current.keySet()).entrySet()) {
            String name = selected.getKey();
            permissions.require(user, READ, TOPIC, name);
            Set<Integer> partitions = selected.getValue();
            selectedCount += partitions.size();
            if (kind == Target.SHIFT) {
                partitions.removeIf(each -> !current.containsKey(new TopicPartition(name, each)));
            }
            targets.putAll(targets(user, topics.find(user, name), partitions, current, kind, to));
        }
        if (!input.flag("preview")) {
            apply(user, group, current, targets);
        }
        var rows = new ArrayList<JsonObject>();
        targets.forEach((partition, target) ->
                rows.add(
                        new JsonObject()
                                .with("topic", partition.topic())
                                .with("partition", partition.partition())
                                .with("from", current.get(partition))
                                .with("to", target)));
        return new JsonObject().with("offsets", rows).with("skipped", selectedCount - rows.size());
    }

    /// Returns the partitions of the input's `topics`, or else those with an offset, by topic.
    private Map<String, Set<Integer>> select(
            ConsoleUser user, Input input, Set<TopicPartition> withOffset) {
        var selected = new TreeMap<String, Set<Integer>>();
        for (Input topic : input.objects("topics")) {
            TopicImage image = topics.find(user, topic.text("topic"));
            selected.computeIfAbsent(image.name(), _ -> new TreeSet<>())
                    .addAll(
                            topic.has("partitions")
                                    ? topic.numbers("partitions")
                                    : image.partitions().keySet());
        }
        if (selected.isEmpty()) {
            for (TopicPartition each : withOffset) {
                selected.computeIfAbsent(each.topic(), _ -> new TreeSet<>()).add(each.partition());
            }
        }
        return selected;
    }

    /// Computes the new offset of each partition, clamped to the start and end of its log.
    private Map<TopicPartition, Long> targets(
            ConsoleUser user,
            TopicImage topic,
            Set<Integer> partitions,
            Map<TopicPartition, Long> current,
            Target kind,
            Input to) {
        Map<Integer, Long> starts = offsets.at(user, topic, partitions, OffsetForTime.EARLIEST);
        Map<Integer, Long> ends = offsets.at(user, topic, partitions, OffsetForTime.LATEST);
        Map<Integer, Long> byTime =
                kind == Target.TIME
                        ? offsets.at(user, topic, partitions, to.number("time", 0, Long.MAX_VALUE))
                        : Map.of();
        var targets = new LinkedHashMap<TopicPartition, Long>();
        for (int index : partitions) {
            var partition = new TopicPartition(topic.name(), index);
            long start = known(starts.get(index), partition);
            long end = known(ends.get(index), partition);
            long target =
                    switch (kind) {
                        case EARLIEST -> start;
                        case LATEST -> end;
                        case TIME -> byTime.getOrDefault(index, end);
                        case OFFSET -> to.number("offset", 0, Long.MAX_VALUE);
                        case SHIFT ->
                                shift(
                                        known(current.get(partition), partition),
                                        to.number("shift", -SHIFT_MAX, SHIFT_MAX));
                        case OFFSETS ->
                                to.object("offsets")
                                        .object(topic.name())
                                        .number(Integer.toString(index), 0, Long.MAX_VALUE);
                    };
            targets.put(partition, Math.clamp(target, start, Math.max(start, end)));
        }
        return targets;
    }

    /// Adds without overflow, because a client can commit any offset.
    private static long shift(long offset, long distance) {
        return offset + Math.min(distance, Long.MAX_VALUE - offset);
    }

    private static long known(@Nullable Long offset, TopicPartition partition) {
        if (offset == null) {
            throw ConsoleException.of(
                    ErrorCode.OFFSET_NOT_AVAILABLE,
                    "The offsets of " + partition + " are unknown; try again");
        }
        return offset;
    }

    /// Committing an unchanged offset would only erase its metadata and leader epoch. A share group
    /// needs it, to deliver the acknowledged records after that offset again.
    private void apply(
            ConsoleUser user,
            Item group,
            Map<TopicPartition, Long> current,
            Map<TopicPartition, Long> targets) {
        var changed = new HashMap<>(targets);
        if (!group.type().equals("share")) {
            changed.entrySet().removeAll(current.entrySet());
        }
        if (!changed.isEmpty()) {
            committed.set(user, group, changed);
        }
    }
}
