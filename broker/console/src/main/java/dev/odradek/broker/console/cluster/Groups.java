package dev.odradek.broker.console.cluster;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.cluster.HandlerCall.Pending;
import dev.odradek.broker.console.json.Refusal;
import dev.odradek.metadata.BrokerRegistration;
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

/// Finds the groups of all brokers for a visitor. Each broker tells those that it coordinates, and
/// the authorizer leaves out what the visitor may not know of.
public final class Groups {
    /// What a visitor saw a moment ago is good enough to find a group.
    private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Their number is asked for again and again, and each broker lists all its groups for it.
    private static final long COUNT_KEPT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final ConsoleNode node;
    private final NodeRequests requests;
    private final Clock clock;

    public Groups(ConsoleNode node, NodeRequests requests) {
        this.node = node;
        this.requests = requests;
        this.clock = node.clock();
    }

    /// At most some seconds old.
    public int count(Visitor visitor) {
        return listing(visitor, COUNT_KEPT_NANOS).items().size();
    }

    private GroupListing listing(Visitor visitor, long keptNanos) {
        GroupListing known = visitor.groups();
        return known == null || clock.nanoTime() - known.nanos() > keptNanos
                ? list(visitor)
                : known;
    }

    /// @throws Refusal when there is none for the visitor
    public Item find(Visitor visitor, String id) {
        Item known = find(listing(visitor, KEPT_NANOS), id);
        // It may be new.
        Item found = known == null ? find(list(visitor), id) : known;
        if (found == null) {
            throw Refusal.noGroup(id);
        }
        return found;
    }

    private static @Nullable Item find(GroupListing listing, String id) {
        for (Item item : listing.items()) {
            if (item.id().equals(id)) {
                return item;
            }
        }
        return null;
    }

    /// Forgets what a visitor saw, as he has changed it.
    public void changed(Visitor visitor) {
        visitor.groups(null);
    }

    /// As they are now.
    ///
    /// @throws Refusal when the visitor's quota is used up
    public GroupListing list(Visitor visitor) {
        Map<Integer, CompletableFuture<Pending<ListGroupsResponse>>> asked = new LinkedHashMap<>();
        for (BrokerRegistration broker : node.image().brokers().values()) {
            if (!broker.fenced()) {
                asked.put(
                        broker.id(),
                        requests.begin(
                                visitor, broker.id(), Apis.LIST_GROUPS, new ListGroupsRequest()));
            }
        }
        var byId = new LinkedHashMap<String, Item>();
        var missing = new ArrayList<Integer>();
        asked.forEach((broker, pending) -> {
            try {
                ListGroupsResponse response = requests.await(pending);
                Refusal.check(response.errorCode(), null);
                response.groups()
                        .forEach(group ->
                                byId.put(
                                        group.groupId(),
                                        new Item(
                                                group.groupId(),
                                                group.groupType().toLowerCase(Locale.ROOT),
                                                group.groupState(),
                                                group.protocolType(),
                                                broker)));
            } catch (Refusal refusal) {
                if (refusal.status() == Refusal.TOO_MANY) {
                    throw refusal;
                }
                missing.add(broker);
            }
        });
        List<Item> sorted = byId.values().stream().sorted(Comparator.comparing(Item::id)).toList();
        var listing = new GroupListing(sorted, missing, clock.nanoTime());
        visitor.groups(listing);
        return listing;
    }
}
