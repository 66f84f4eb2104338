package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.metadata.QuotaEntity.Part;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterClientQuotasRequest.EntityData;
import dev.odradek.wire.message.AlterClientQuotasRequest.EntryData;
import dev.odradek.wire.message.AlterClientQuotasRequest.OpData;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeClientQuotasRequest;
import dev.odradek.wire.message.DescribeClientQuotasResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Console operations for client quotas.
public record QuotasApi(NodeRequests requests) {
    private record Quota(QuotaEntity entity, DescribeClientQuotasResponse.EntryData entry) {}

    public List<ConsoleOperation> operations() {
        return List.of(
                get("quotas", this::list, to(DESCRIBE_CONFIGS, CLUSTER)),
                post(
                        "quotas/alter",
                        this::alter,
                        input -> Map.of("set", input.fields().getOrDefault("set", "")),
                        to(ALTER_CONFIGS, CLUSTER)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        var response =
                requests.call(user, Apis.DESCRIBE_CLIENT_QUOTAS, new DescribeClientQuotasRequest());
        ConsoleException.check(response.errorCode(), response.errorMessage());
        var found = new ArrayList<Quota>();
        var entries = response.entries();
        for (var entry :
                entries == null ? List.<DescribeClientQuotasResponse.EntryData>of() : entries) {
            var parts =
                    entry.entity().stream()
                            .map(each -> new Part(each.entityType(), each.entityName()))
                            .toList();
            if (parts.stream().anyMatch(each -> listing.matches(String.valueOf(each.name())))) {
                found.add(new Quota(new QuotaEntity(parts), entry));
            }
        }
        found.sort(Comparator.comparing(Quota::entity));
        return listing.pageByIndex(
                listing.sorted(found, new SortKeys<Quota>().with("entity", Quota::entity)),
                QuotasApi::item);
    }

    private static JsonObject item(Quota quota) {
        var entity = new JsonObject();
        quota.entity().parts().forEach(part -> entity.with(part.type(), part.name()));
        var values = new JsonObject();
        quota.entry().values().forEach(value -> values.with(value.key(), value.value()));
        return new JsonObject().with("entity", entity).with("values", values);
    }

    private JsonObject alter(ConsoleUser user, Input input) {
        var entry = new EntryData();
        Input entity = input.object("entity");
        for (String type : entity.fields().keySet()) {
            entry.entity()
                    .add(new EntityData().entityType(type).entityName(entity.textOrNull(type)));
        }
        Input set = input.object("set");
        for (String key : set.fields().keySet()) {
            entry.ops().add(new OpData().key(key).value(set.decimal(key)));
        }
        input.texts("delete").forEach(key -> entry.ops().add(new OpData().key(key).remove(true)));
        if (entry.entity().isEmpty() || entry.ops().isEmpty()) {
            throw ConsoleException.badRequest(
                    "entity must contain user, client-id or ip, and set or delete must contain"
                            + " a quota");
        }
        var request = new AlterClientQuotasRequest();
        request.entries().add(entry);
        var result = requests.call(user, Apis.ALTER_CLIENT_QUOTAS, request).entries().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject();
    }
}
