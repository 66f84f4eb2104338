package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsRequest.DeleteAclsFilter;
import dev.odradek.wire.message.DescribeAclsRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Console operations for ACLs, using the terms of `kafka-acls.sh`.
public record AclsApi(ConsoleNode node, ConsolePermissions permissions, NodeRequests requests) {
    private static final Comparator<AclEntry> ORDER =
            Comparator.comparing(AclEntry::principal)
                    .thenComparing(AclEntry::resourceType)
                    .thenComparing(AclEntry::resourceName)
                    .thenComparing(AclEntry::patternType)
                    .thenComparing(AclEntry::operation)
                    .thenComparing(AclEntry::permissionType)
                    .thenComparing(AclEntry::host);

    private static final SortKeys<AclEntry> COLUMNS =
            new SortKeys<AclEntry>()
                    .with("principal", AclEntry::principal)
                    .with("permission", acl -> PermissionType.of(acl.permissionType()).name())
                    .with("operation", acl -> AclOperation.of(acl.operation()).name())
                    .with("resourceType", acl -> ResourceType.of(acl.resourceType()).name())
                    .with("name", AclEntry::resourceName)
                    .with("pattern", acl -> PatternType.of(acl.patternType()).name())
                    .with("host", AclEntry::host);

    public List<ConsoleOperation> operations() {
        return List.of(
                get("acls", this::list, to(DESCRIBE, CLUSTER)),
                post("acls/create", this::create, to(ALTER, CLUSTER)),
                post("acls/delete", this::delete, to(ALTER, CLUSTER)));
    }

    /// The ACLs of the standard authorizer are listed from the metadata, without copying them.
    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        if (AuthorizerSettings.of(node.context().config()) == null) {
            return listFromAuthorizer(user, listing);
        }
        permissions.requireOnCluster(user, DESCRIBE);
        return page(listing, node.image().acls().byId().values());
    }

    private static JsonObject page(Listing listing, Collection<AclEntry> all) {
        Stream<AclEntry> matching =
                all.stream()
                        .filter(acl ->
                                listing.matches(acl.resourceName())
                                        || listing.matches(acl.principal()));
        return listing.pageOfUnsorted(matching, ORDER, COLUMNS, AclsApi::item);
    }

    /// One at a time, because a custom authorizer can only return a copy of all its ACLs.
    private synchronized JsonObject listFromAuthorizer(ConsoleUser user, Listing listing) {
        var response =
                requests.call(
                        user,
                        Apis.DESCRIBE_ACLS,
                        new DescribeAclsRequest()
                                .resourceTypeFilter(ResourceType.ANY.code())
                                .resourceNameFilter(null)
                                .patternTypeFilter(PatternType.ANY.code())
                                .principalFilter(null)
                                .hostFilter(null)
                                .operation(AclOperation.ANY.code())
                                .permissionType(PermissionType.ANY.code()));
        ConsoleException.check(response.errorCode(), response.errorMessage());
        var found = new ArrayList<AclEntry>();
        for (var resource : response.resources()) {
            for (var acl : resource.acls()) {
                found.add(
                        new AclEntry(
                                resource.resourceType(),
                                resource.resourceName(),
                                resource.patternType(),
                                acl.principal(),
                                acl.host(),
                                acl.operation(),
                                acl.permissionType()));
            }
        }
        return page(listing, found);
    }

    private static JsonObject item(AclEntry entry) {
        return new JsonObject()
                .with("principal", entry.principal())
                .with("host", entry.host())
                .with("operation", AclOperation.of(entry.operation()).name())
                .with("permission", PermissionType.of(entry.permissionType()).name())
                .with("resourceType", ResourceType.of(entry.resourceType()).name())
                .with("pattern", PatternType.of(entry.patternType()).name())
                .with("name", entry.resourceName());
    }

    private static AclEntry entry(Input input) {
        return new AclEntry(
                choice(input, "resourceType", ResourceType.class, ResourceType.TOPIC).code(),
                input.text("name"),
                choice(input, "pattern", PatternType.class, PatternType.LITERAL).code(),
                input.text("principal"),
                input.has("host") ? input.text("host") : AclEntry.WILDCARD,
                choice(input, "operation", AclOperation.class, AclOperation.ALL).code(),
                choice(input, "permission", PermissionType.class, PermissionType.DENY).code());
    }

    /// @param first the first allowed constant; those before it are filter values such as ANY
    private static <E extends Enum<E>> E choice(Input input, String name, Class<E> type, E first) {
        String word = input.text(name).toUpperCase(Locale.ROOT);
        var words = new ArrayList<String>();
        for (E each : type.getEnumConstants()) {
            if (each.compareTo(first) >= 0) {
                if (each.name().equals(word)) {
                    return each;
                }
                words.add(each.name());
            }
        }
        throw ConsoleException.badRequest(name + " must be one of " + String.join(", ", words));
    }

    private JsonObject create(ConsoleUser user, Input input) {
        AclEntry entry = entry(input);
        var request = new CreateAclsRequest();
        request.creations()
                .add(
                        new AclCreation()
                                .resourceType(entry.resourceType())
                                .resourceName(entry.resourceName())
                                .resourcePatternType(entry.patternType())
                                .principal(entry.principal())
                                .host(entry.host())
                                .operation(entry.operation())
                                .permissionType(entry.permissionType()));
        var result = requests.call(user, Apis.CREATE_ACLS, request).results().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return item(entry);
    }

    private JsonObject delete(ConsoleUser user, Input input) {
        AclEntry entry = entry(input);
        var request = new DeleteAclsRequest();
        request.filters()
                .add(
                        new DeleteAclsFilter()
                                .resourceTypeFilter(entry.resourceType())
                                .resourceNameFilter(entry.resourceName())
                                .patternTypeFilter(entry.patternType())
                                .principalFilter(entry.principal())
                                .hostFilter(entry.host())
                                .operation(entry.operation())
                                .permissionType(entry.permissionType()));
        var result = requests.call(user, Apis.DELETE_ACLS, request).filterResults().getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        for (var deleted : result.matchingAcls()) {
            ConsoleException.check(deleted.errorCode(), deleted.errorMessage());
        }
        if (result.matchingAcls().isEmpty()) {
            throw ConsoleException.of(ErrorCode.RESOURCE_NOT_FOUND, "The ACL does not exist");
        }
        return item(entry);
    }
}
