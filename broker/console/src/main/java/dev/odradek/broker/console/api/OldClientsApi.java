package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.console.usage.ClusterOldClients;
import dev.odradek.broker.console.usage.ClusterOldClients.Row;
import dev.odradek.broker.console.usage.ClusterUsage;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Lists the clients that send request versions that Kafka 4 rejects. It requires the same
/// permission as the lists of users and ACLs, which also name principals.
public record OldClientsApi(ConsolePermissions permissions, ClusterUsage usage) {
    private static final Comparator<Row> ORDER =
            Comparator.comparing((Row each) -> each.client().clientId())
                    .thenComparing(each -> each.client().user())
                    .thenComparing(each -> each.client().address());

    private static final SortKeys<Row> COLUMNS =
            new SortKeys<Row>()
                    .with("clientId", each -> each.client().clientId())
                    .with("user", each -> each.client().user())
                    .with("address", each -> each.client().address())
                    .with("lastSeen", Row::lastSeenMs);

    public List<ConsoleOperation> operations() {
        return List.of(get("old-clients", this::list, to(DESCRIBE, CLUSTER)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        permissions.requireOnCluster(user, DESCRIBE);
        Listing listing = Listing.of(input);
        ClusterOldClients clients = usage.oldClients();
        Stream<Row> found = clients.rows().stream().filter(each -> matches(listing, each.client()));
        var missing = new ArrayList<JsonObject>();
        clients.missing()
                .forEach((id, reason) ->
                        missing.add(new JsonObject().with("broker", id).with("reason", reason)));
        return listing.pageOfUnsorted(found, ORDER, COLUMNS, OldClientsApi::item)
                .with("missing", missing)
                .with("truncated", clients.truncated())
                .with("partial", !missing.isEmpty() || !clients.truncated().isEmpty());
    }

    private static boolean matches(Listing listing, OldClient client) {
        return Stream.of(client.clientId(), client.user(), client.address())
                .anyMatch(listing::matches);
    }

    private static JsonObject item(Row row) {
        return new JsonObject()
                .with("clientId", row.client().clientId())
                .with("user", row.client().user())
                .with("address", row.client().address())
                .with("requests", row.requests())
                .with("lastSeen", row.lastSeenMs())
                .with("brokers", List.copyOf(row.entries().keySet()));
    }
}
