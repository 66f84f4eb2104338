package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.postWithPreview;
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
import dev.odradek.broker.console.cluster.GroupMembers.Member;
import dev.odradek.broker.console.cluster.GroupOffsetsClient;
import dev.odradek.broker.console.cluster.Groups;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.cluster.OffsetDeletion;
import dev.odradek.broker.console.cluster.Offsets;
import dev.odradek.broker.console.cluster.Topics;
import dev.odradek.broker.console.cluster.TotalLag;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.metrics.lag.LagSurveys;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Console operations for groups of all types: members, lag, offset resets and deletion.
public final class GroupsApi {
    private final ConsolePermissions permissions;
    private final Topics topics;
    private final Groups groups;
    private final OffsetResets resets;
    private final OffsetDeletion deletion;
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
        var committed = new GroupOffsetsClient(requests, node::image);
        this.resets = new OffsetResets(permissions, topics, offsets, committed);
        this.deletion = new OffsetDeletion(committed);
        this.lags =
                new GroupLags(
                        LagSurveys.of(node.lags(), node.context().config()), committed, topics);
        this.requests = requests;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("groups", this::list, to(DESCRIBE, GROUP)),
                get("topic/groups", this::listOfTopic, to(DESCRIBE, TOPIC), to(DESCRIBE, GROUP)),
                get("group", this::show, to(DESCRIBE, GROUP)),
                postWithPreview(
                        "groups/reset",
                        this::reset,
                        to(DESCRIBE, GROUP),
                        to(READ, GROUP),
                        to(DESCRIBE, TOPIC),
                        to(READ, TOPIC)),
                post(
                        "groups/delete-offsets",
                        this::deleteOffsets,
                        to(DESCRIBE, GROUP),
                        to(DELETE, GROUP),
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

    /// Returns a page of groups. Lags and members are queried only for that page, unless they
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
        var members = new HashMap<String, Integer>();
        Consumer<List<Item>> queryLags =
                items -> {
                    GroupLags.Totals result =
                            lags.totals(user, items, name -> topic == null || topic.equals(name));
                    totals.putAll(result.byGroup());
                    members.putAll(result.members());
                    missingOffsets.addAll(result.missing());
                };
        boolean needsAllLags = topic != null || sort.equals("lagRecords") || sort.equals("lagMs");
        if (!needsAllLags && sort.equals("members")) {
            members.putAll(new GroupMembers(requests, user).counts(found));
        }
        if (needsAllLags) {
            queryLags.accept(found);
            found.removeIf(group -> topic != null && !totals.containsKey(group.id()));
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
        return listing.page(
                        sorted,
                        Item::id,
                        group ->
                                summary(group, lag.apply(group))
                                        .with("members", members.get(group.id())))
                .with("missing", all.missing())
                .with("offlineShards", all.offlineShards())
                .with("partial", all.isPartial() || !missingOffsets.isEmpty())
                .with("missingOffsets", List.copyOf(missingOffsets));
    }

    private static JsonObject summary(Item group, TotalLag lag) {
        return new JsonObject()
                .with("id", group.id())
                .with("type", group.type())
                .with("state", group.state())
                .with("coordinator", group.coordinator())
                .with("protocol", group.protocol())
                .with("lagRecords", lag.records())
                .with("lagMs", lag.ms())
                .with("lagRecordsMin", lag.recordsMin())
                .with("lagMsMin", lag.msMin());
    }

    private JsonObject show(ConsoleUser user, Input input) {
        Item group = groups.find(user, input.text("id"));
        List<Member> members = new GroupMembers(requests, user).of(group);
        GroupLags.Details details = lags.of(user, group, members);
        List<JsonObject> list =
                details.partitions().stream()
                        .map(each ->
                                new JsonObject()
                                        .with("topic", each.partition().topic())
                                        .with("partition", each.partition().partition())
                                        .with(
                                                "committed",
                                                each.committed() < 0 ? null : each.committed())
                                        .with("end", each.lag().endOffset())
                                        .with("lagRecords", each.lag().records())
                                        .with("lagMs", each.lag().ms()))
                        .toList();
        return summary(group, details.total())
                .with("members", members.stream().map(Member::json).toList())
                .with("offsets", list)
                .with("omittedOffsets", details.omitted())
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

    private JsonObject reset(ConsoleUser user, Input input) {
        return resets.run(user, groups.find(user, input.text("id")), input);
    }

    private JsonObject deleteOffsets(ConsoleUser user, Input input) {
        Item group = groups.find(user, input.text("id"));
        String topic = topics.find(user, input.text("topic")).name();
        return new JsonObject()
                .with("id", group.id())
                .with("topic", topic)
                .with("deleted", deletion.run(user, group, topic));
    }
}
