package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.broker.telemetry.ClientMetric;
import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the metrics that clients most recently pushed to this broker, for users who may read them
/// at `/metrics`.
public record ClientValuesApi(ConsoleNode node, ConsolePermissions permissions) {
    private static final Comparator<ClientMetric> ORDER =
            Comparator.comparing((ClientMetric each) -> each.client().clientId())
                    .thenComparing(each -> each.client().instanceId())
                    .thenComparing(ClientMetric::name)
                    .thenComparing(each -> each.attributes().toString());

    private static final SortKeys<ClientMetric> COLUMNS =
            new SortKeys<ClientMetric>()
                    .with("clientId", each -> each.client().clientId())
                    .with("host", each -> each.client().address())
                    .with("name", ClientMetric::name)
                    .<Double>with("value", ClientValuesApi::value);

    public List<ConsoleOperation> operations() {
        return List.of(get("client-metrics/values", this::list, to(DESCRIBE, CLUSTER)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        permissions.requireOnCluster(user, DESCRIBE);
        Listing listing = Listing.of(input);
        var found = new ArrayList<ClientMetric>();
        node.clientMetrics()
                .forEach(each -> {
                    if (listing.matches(each.name()) || listing.matches(each.client().clientId())) {
                        found.add(each);
                    }
                });
        found.sort(ORDER);
        return listing.pageByIndex(listing.sorted(found, COLUMNS), ClientValuesApi::item);
    }

    private static JsonObject item(ClientMetric metric) {
        return new JsonObject()
                .with("clientId", metric.client().clientId())
                .with("instanceId", metric.client().instanceId().toString())
                .with("host", metric.client().address())
                .with("name", metric.name())
                .with("attributes", metric.attributes())
                .with("counter", metric.isCounter())
                .with("value", value(metric));
    }

    /// An average of no samples is NaN, which JSON cannot represent.
    private static @Nullable Double value(ClientMetric metric) {
        return Double.isFinite(metric.value()) ? (Double) metric.value() : null;
    }
}
