package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.client.LocalBroker.Pending;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Lists the groups of all brokers for a user. Each broker returns the groups that it coordinates,
/// and the authorizer filters out those that the user may not describe.
public final class Groups {
    /// How long a user's cached listing is used to look up a group.
    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// How long a cached listing is used for the group count, which is polled often and requires
    /// every broker to list all its groups.
    private static final long COUNT_CACHE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /// How long the list waits for all brokers together, so that a frozen one does not block it.
    private static final long LIST_TIMEOUT_MS = 2_000;

    private final ConsoleNode node;
    private final NodeRequests requests;
    private final Clock clock;

    public Groups(ConsoleNode node, NodeRequests requests) {
        this.node = node;
        this.requests = requests;
        this.clock = node.clock();
    }

    /// Returns a listing that may be some seconds out of date.
    public GroupListing recent(ConsoleUser user) {
        GroupListing known = user.groups();
        if (known == null || clock.nanoTime() - known.nanos() > COUNT_CACHE_NANOS) {
            known = list(user);
        }
        return known;
    }

    /// @throws ConsoleException if the group does not exist or the user may not describe it
    public Item find(ConsoleUser user, String id) {
        GroupListing cached = user.groups();
        Item known =
                cached == null || clock.nanoTime() - cached.nanos() > CACHE_NANOS
                        ? null
                        : find(cached.items(), id);
        // The group may be newer than the cached listing.
        Item found = known == null ? find(listAtCoordinator(user, id), id) : known;
        if (found == null) {
            throw ConsoleException.unknownGroup(id);
        }
        return found;
    }

    /// Lists the groups of only the broker that coordinates `id`, so that no other can delay it.
    private List<Item> listAtCoordinator(ConsoleUser user, String id) {
        TopicImage topic = node.image().topics().topic(InternalTopics.GROUP_OFFSETS);
        if (topic == null) {
            return List.of();
        }
        PartitionRegistration shard =
                topic.partition(CoordinatorRuntime.partitionFor(id, topic.partitions().size()));
        if (shard == null || !shard.hasLeader()) {
            throw ConsoleException.of(
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "The group has no coordinator, because its partition of %s is offline"
                            .formatted(topic.name()));
        }
        return items(
                shard.leader(),
                requests.callBroker(
                        shard.leader(), user, Apis.LIST_GROUPS, new ListGroupsRequest()));
    }

    private static @Nullable Item find(List<Item> items, String id) {
        for (Item item : items) {
            if (item.id().equals(id)) {
                return item;
            }
        }
        return null;
    }

    /// Discards the user's cached listing after the user has changed a group.
    public void invalidate(ConsoleUser user) {
        user.groups(null);
    }

    /// Lists the groups, bypassing the cache.
    ///
    /// @throws ConsoleException if the user's quota is exceeded
    public GroupListing list(ConsoleUser user) {
        Map<Integer, CompletableFuture<Pending<ListGroupsResponse>>> inFlight =
                new LinkedHashMap<>();
        for (BrokerRegistration broker : node.image().brokers().values()) {
            if (!broker.fenced()) {
                inFlight.put(
                        broker.id(),
                        requests.begin(
                                user, broker.id(), Apis.LIST_GROUPS, new ListGroupsRequest()));
            }
        }
        var byId = new LinkedHashMap<String, Item>();
        var missing = new ArrayList<Integer>();
        long deadlineMs = clock.monotonicMs() + LIST_TIMEOUT_MS;
        inFlight.forEach((broker, pending) -> {
            try {
                long leftMs = Math.max(0, deadlineMs - clock.monotonicMs());
                items(broker, requests.await(pending, leftMs))
                        .forEach(item -> byId.put(item.id(), item));
            } catch (ConsoleException error) {
                if (error.status() == ConsoleException.TOO_MANY_REQUESTS) {
                    throw error;
                }
                missing.add(broker);
            }
        });
        List<Item> sorted = byId.values().stream().sorted(Comparator.comparing(Item::id)).toList();
        var listing = new GroupListing(sorted, missing, offlineShards(), clock.nanoTime());
        user.groups(listing);
        return listing;
    }

    private int offlineShards() {
        TopicImage topic = node.image().topics().topic(InternalTopics.GROUP_OFFSETS);
        return topic == null ? 0 : ClusterCounts.of(List.of(topic)).offline;
    }

    private static List<Item> items(int broker, ListGroupsResponse response) {
        CoordinatorErrors.check(response.errorCode(), null);
        return response.groups().stream()
                .map(group ->
                        new Item(
                                group.groupId(),
                                typeOf(group),
                                group.groupState(),
                                group.protocolType(),
                                broker))
                .toList();
    }

    /// Before Kafka 3.8, brokers report no type, and all their groups are classic.
    private static String typeOf(ListGroupsResponse.ListedGroup group) {
        return group.groupType().isEmpty() ? "classic" : group.groupType().toLowerCase(Locale.ROOT);
    }
}
