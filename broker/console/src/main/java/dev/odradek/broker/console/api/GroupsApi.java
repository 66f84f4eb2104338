package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.GroupLags;
import dev.odradek.broker.console.cluster.GroupListing;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.GroupMembers;
import dev.odradek.broker.console.cluster.GroupOffsets;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.cluster.TotalLag;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.log.OffsetForTime;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Console operations for groups of all types: members, lag, offset resets and deletion.
public final class GroupsApi {
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final Groups groups;
    private final Offsets offsets;
    private final GroupOffsets committed;
    private final GroupLags lags;
    private final NodeRequests requests;

    public GroupsApi(
            ConsoleNode node,
            ConsolePermissions permissions,
            Topics topics,
            Groups groups,
            Offsets offsets,
            NodeRequests requests) {
        this.permissions = permissions;
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        this.committed = new GroupOffsets(requests, node::image);
        this.lags = new GroupLags(node.lags(), committed);
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("groups", this::list, to(DESCRIBE, GROUP)),
                get("topic/groups", this::listOfTopic, to(DESCRIBE, TOPIC), to(DESCRIBE, GROUP)),
                get("group", this::show, to(DESCRIBE, GROUP)),
                post(
                        "groups/reset",
                        this::reset,
                        to(DESCRIBE, GROUP),
                        to(READ, GROUP),
                        to(DESCRIBE, TOPIC),
                        to(READ, TOPIC)),
                post("groups/delete", this::delete, to(DESCRIBE, GROUP), to(DELETE, GROUP)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        return page(user, Listing.of(input), null);
    }

    private JsonObject listOfTopic(ConsoleUser user, Input input) {
        return page(user, Listing.of(input), topics.find(user, input.text("name")).name());
    }

    /// Returns a page of groups. Lags and member counts are queried only for that page, unless they
    /// decide which groups are on it.
    ///
    /// @param topic restricts the groups and their lags to one topic; null for all topics
    private JsonObject page(ConsoleUser user, Listing listing, @Nullable String topic) {
        GroupListing all = groups.list(user);
        var found = new ArrayList<>(all.items());
        found.removeIf(group -> !listing.matches(group.id()));
        String sort = String.valueOf(listing.sort());
        var totals = new HashMap<String, TotalLag>();
        var missingOffsets = new TreeSet<Integer>();
        Consumer<List<Item>> queryLags =
                items -> {
                    GroupLags.Totals result =
                            lags.totals(user, items, name -> topic == null || topic.equals(name));
                    totals.putAll(result.byGroup());
                    missingOffsets.addAll(result.missing());
                };
        var members = new HashMap<String, Integer>();
        boolean needsAllLags = topic != null || sort.equals("lagRecords") || sort.equals("lagMs");
        boolean needsAllMembers = sort.equals("members");
        if (needsAllLags) {
            queryLags.accept(found);
            found.removeIf(group -> topic != null && !totals.containsKey(group.id()));
        }
        if (needsAllMembers) {
            members.putAll(new GroupMembers(requests, user).counts(found));
        }
        Function<Item, TotalLag> lag = group -> totals.getOrDefault(group.id(), TotalLag.UNKNOWN);
        List<Item> sorted =
                listing.sorted(
                        found,
                        new SortKeys<Item>()
                                .with("id", Item::id)
                                .with("type", Item::type)
                                .with("state", Item::state)
                                .with("protocol", Item::protocol)
                                .with("coordinator", Item::coordinator)
                                .<Integer>with("members", group -> members.get(group.id()))
                                .<Long>with("lagRecords", group -> lag.apply(group).recordsMin())
                                .<Long>with("lagMs", group -> lag.apply(group).msMin()));
        List<Item> shown = listing.shown(sorted, Item::id);
        if (!needsAllLags) {
            queryLags.accept(shown);
        }
        if (!needsAllMembers) {
            members.putAll(new GroupMembers(requests, user).counts(shown));
        }
        return listing.page(
                        sorted,
                        Item::id,
                        group -> row(group, members.get(group.id()), lag.apply(group)))
                .with("missing", all.missing())
                .with("missingOffsets", List.copyOf(missingOffsets));
    }

    private static JsonObject row(Item group, @Nullable Integer members, TotalLag lag) {
        return summary(group)
                .with("protocol", group.protocol())
                .with("members", members)
                .with("lagRecords", lag.records())
                .with("lagMs", lag.ms())
                .with("lagRecordsMin", lag.recordsMin())
                .with("lagMsMin", lag.msMin());
    }

    private static JsonObject summary(Item group) {
        return new JsonObject()
                .with("id", group.id())
                .with("type", group.type())
                .with("state", group.state())
                .with("coordinator", group.coordinator());
    }

    private JsonObject show(ConsoleUser user, Input input) {
        Item group = groups.find(user, input.text("id"));
        List<JsonObject> list =
                lags.of(user, group).stream()
                        .map(each ->
                                new JsonObject()
                                        .with("topic", each.partition().topic())
                                        .with("partition", each.partition().partition())
                                        .with("committed", each.committed())
                                        .with("end", each.lag().endOffset())
                                        .with("lagRecords", each.lag().records())
                                        .with("lagMs", each.lag().ms()))
                        .toList();
        return summary(group)
                .with("members", new GroupMembers(requests, user).of(group))
                .with("offsets", list)
                .with(
                        "may",
                        new JsonObject()
                                .with("reset", permissions.allows(user, READ, GROUP, group.id()))
                                .with("delete", permissions.allows(user, DELETE, GROUP, group.id()))
                                .with(
                                        "seeConfigs",
                                        permissions.allows(
                                                user, DESCRIBE_CONFIGS, GROUP, group.id()))
                                .with(
                                        "alterConfigs",
                                        permissions.allows(
                                                user, ALTER_CONFIGS, GROUP, group.id())));
    }

    private JsonObject delete(ConsoleUser user, Input input) {
        Item group = groups.find(user, input.text("id"));
        var request = new DeleteGroupsRequest();
        request.groupsNames().add(group.id());
        var result =
                requests.callBroker(group.coordinator(), user, Apis.DELETE_GROUPS, request)
                        .results()
                        .getFirst();
        groups.invalidate(user);
        ConsoleException.check(result.errorCode(), null);
        return new JsonObject().with("id", group.id());
    }

    // Offset resets.

    private JsonObject reset(ConsoleUser user, Input input) {
        Item group = groups.find(user, input.text("id"));
        permissions.require(user, READ, GROUP, group.id());
        var currentOffsets = new HashMap<TopicPartition, Long>();
        committed
                .of(user, group)
                .forEach((partition, place) -> currentOffsets.put(partition, place.offset()));
        Input to = input.object("to");
        var selected = new TreeMap<String, Collection<Integer>>();
        if (input.objects("topics").isEmpty()) {
            currentOffsets
                    .keySet()
                    .forEach(each -> add(selected, each.topic(), List.of(each.partition())));
        }
        for (Input topic : input.objects("topics")) {
            TopicImage image = topics.find(user, topic.text("topic"));
            add(
                    selected,
                    image.name(),
                    topic.has("partitions")
                            ? topic.numbers("partitions")
                            : image.partitions().keySet());
        }
        var changed = new ArrayList<JsonObject>();
        var targets = new HashMap<TopicPartition, Long>();
        selected.forEach((name, partitions) -> {
            permissions.require(user, READ, TOPIC, name);
            TopicImage topic = topics.find(user, name);
            targets(user, topic, partitions, currentOffsets, to)
                    .forEach((number, target) -> {
                        var partition = new TopicPartition(name, number);
                        targets.put(partition, target);
                        changed.add(
                                new JsonObject()
                                        .with("topic", name)
                                        .with("partition", number)
                                        .with("from", currentOffsets.get(partition))
                                        .with("to", target));
                    });
        });
        if (!input.flag("preview") && !targets.isEmpty()) {
            committed.set(user, group, targets);
        }
        return new JsonObject().with("offsets", changed);
    }

    private static void add(
            Map<String, Collection<Integer>> selected,
            String topic,
            Collection<Integer> partitions) {
        selected.computeIfAbsent(topic, _ -> new HashSet<>()).addAll(partitions);
    }

    /// Computes the new offset of each partition, clamped to the start and end of its log.
    private SortedMap<Integer, Long> targets(
            ConsoleUser user,
            TopicImage topic,
            Collection<Integer> partitions,
            Map<TopicPartition, Long> currentOffsets,
            Input to) {
        Map<Integer, Long> starts = offsets.at(user, topic, partitions, OffsetForTime.EARLIEST);
        Map<Integer, Long> ends = offsets.at(user, topic, partitions, OffsetForTime.LATEST);
        Map<Integer, Long> byTime =
                to.has("time")
                        ? offsets.at(user, topic, partitions, to.number("time", 0, Long.MAX_VALUE))
                        : Map.of();
        var targets = new TreeMap<Integer, Long>();
        for (int partition : partitions) {
            long start = starts.getOrDefault(partition, 0L);
            long end = ends.getOrDefault(partition, start);
            long target;
            if (to.flag("earliest")) {
                target = start;
            } else if (to.flag("latest")) {
                target = end;
            } else if (to.has("time")) {
                target = byTime.getOrDefault(partition, end);
            } else if (to.has("offset")) {
                target = to.number("offset", 0, Long.MAX_VALUE);
            } else if (to.has("shift")) {
                Long from = currentOffsets.get(new TopicPartition(topic.name(), partition));
                long shift = to.number("shift", -Long.MAX_VALUE / 2, Long.MAX_VALUE / 2);
                target = (from == null ? start : from) + shift;
            } else {
                throw ConsoleException.badRequest(
                        "to must contain one of earliest, latest, time, offset or shift");
            }
            targets.put(partition, Math.clamp(target, start, Math.max(start, end)));
        }
        return targets;
    }
}
