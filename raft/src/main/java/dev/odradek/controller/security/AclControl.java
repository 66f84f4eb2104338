package dev.odradek.controller.security;

import dev.odradek.base.net.Subnet;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.Uuids;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.CreateAclsResponse.AclCreationResult;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsRequest.DeleteAclsFilter;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsFilterResult;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import dev.odradek.wire.message.DescribeAclsResponse.AclDescription;
import dev.odradek.wire.message.DescribeAclsResponse.DescribeAclsResource;
import dev.odradek.wire.metadata.RemoveAccessControlEntryRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Creates, deletes and describes ACLs. Source: Kafka 4.4.0 AclApis and AclControlManager.
public final class AclControl {
    /// The maximum number of ACLs that one request may delete.
    private static final int DELETIONS_MAX = 10_000;

    private final Uuids uuids;

    public AclControl(RandomGenerator random) {
        uuids = new Uuids(random);
    }

    /// Creates ACLs. Each succeeds or fails independently, and an existing ACL is left unchanged.
    public Decision<CreateAclsResponse> create(ClusterView view, CreateAclsRequest request) {
        var added = new HashSet<AclEntry>();
        var records = new ArrayList<VersionedRecord>();
        var response = new CreateAclsResponse();
        for (AclCreation creation : request.creations()) {
            var entry =
                    new AclEntry(
                            creation.resourceType(),
                            creation.resourceName(),
                            creation.resourcePatternType(),
                            creation.principal(),
                            creation.host(),
                            creation.operation(),
                            creation.permissionType());
            var result = new AclCreationResult();
            ApiError error = check(entry, view.version());
            if (error.isFailure()) {
                result.errorCode(error.code().code()).errorMessage(error.message());
            } else if (!view.image().acls().contains(entry) && added.add(entry)) {
                records.add(VersionedRecord.of(entry.toRecord(uuids.next()), 0));
            }
            response.results().add(result);
        }
        return Decision.atomic(records, response);
    }

    private static ApiError check(AclEntry entry, MetadataVersion version) {
        var resourceType = ResourceType.of(entry.resourceType());
        var patternType = PatternType.of(entry.patternType());
        var operation = AclOperation.of(entry.operation());
        var permissionType = PermissionType.of(entry.permissionType());
        if (resourceType == ResourceType.CLUSTER
                && !entry.resourceName().equals(ResourceType.CLUSTER_NAME)) {
            return invalid(
                    "The only valid name for the CLUSTER resource is " + ResourceType.CLUSTER_NAME);
        }
        if (entry.resourceName().isEmpty()) {
            return invalid("Invalid empty resource name");
        }
        if (resourceType == ResourceType.UNKNOWN || resourceType == ResourceType.ANY) {
            return invalid("Invalid resourceType " + resourceType);
        }
        if (patternType != PatternType.LITERAL && patternType != PatternType.PREFIXED) {
            return invalid("Invalid patternType " + patternType);
        }
        if (operation == AclOperation.UNKNOWN || operation == AclOperation.ANY) {
            return invalid("Invalid operation " + operation);
        }
        if (permissionType != PermissionType.ALLOW && permissionType != PermissionType.DENY) {
            return invalid("Invalid permissionType " + permissionType);
        }
        if (entry.principal().indexOf(':') < 0) {
            return invalid(
                    "Could not parse principal from `"
                            + entry.principal()
                            + "` (no colon is present separating the principal type from the"
                            + " principal name)");
        }
        return checkHost(entry, version);
    }

    private static ApiError checkHost(AclEntry entry, MetadataVersion version) {
        if (entry.host().isEmpty()) {
            return invalid("The host must not be empty; use * to match all hosts");
        }
        if (!entry.hasNetworkHost()) {
            return ApiError.NONE;
        }
        // Older nodes compare the host as text, so they would ignore a DENY entry for a network.
        if (!version.isNetworkAclSupported()) {
            return new ApiError(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "ACLs for networks require metadata.version "
                            + MetadataVersion.V4_4_IV1
                            + " or later, but the cluster is at "
                            + version);
        }
        try {
            var _ = Subnet.parseCidr(entry.host());
            return ApiError.NONE;
        } catch (IllegalArgumentException e) {
            return invalid("Invalid CIDR notation '" + entry.host() + "': " + e.getMessage());
        }
    }

    private static ApiError invalid(String message) {
        return new ApiError(ErrorCode.INVALID_REQUEST, message);
    }

    /// Atomically deletes the ACLs that match the filters.
    public Decision<DeleteAclsResponse> delete(ClusterView view, DeleteAclsRequest request) {
        Set<Uuid> deleted = new LinkedHashSet<>();
        var response = new DeleteAclsResponse();
        for (DeleteAclsFilter requested : request.filters()) {
            var filter =
                    AclFilter.of(
                            requested.resourceTypeFilter(),
                            requested.resourceNameFilter(),
                            requested.patternTypeFilter(),
                            requested.principalFilter(),
                            requested.hostFilter(),
                            requested.operation(),
                            requested.permissionType());
            var result = new DeleteAclsFilterResult();
            response.filterResults().add(result);
            String error = filter.validationError();
            if (error != null) {
                result.errorCode(ErrorCode.INVALID_REQUEST.code()).errorMessage(error);
                continue;
            }
            filter.select(view.image().acls())
                    .forEach((id, entry) -> {
                        deleted.add(id);
                        result.matchingAcls().add(matching(entry));
                    });
        }
        if (deleted.size() > DELETIONS_MAX) {
            return Decision.responseOnly(tooMany(request));
        }
        return Decision.atomic(
                deleted.stream()
                        .map(id ->
                                VersionedRecord.of(new RemoveAccessControlEntryRecord().id(id), 0))
                        .toList(),
                response);
    }

    private static DeleteAclsMatchingAcl matching(AclEntry entry) {
        return new DeleteAclsMatchingAcl()
                .resourceType(entry.resourceType())
                .resourceName(entry.resourceName())
                .patternType(entry.patternType())
                .principal(entry.principal())
                .host(entry.host())
                .operation(entry.operation())
                .permissionType(entry.permissionType());
    }

    private static DeleteAclsResponse tooMany(DeleteAclsRequest request) {
        var response = new DeleteAclsResponse();
        for (var _ : request.filters()) {
            response.filterResults()
                    .add(
                            new DeleteAclsFilterResult()
                                    .errorCode(ErrorCode.INVALID_REQUEST.code())
                                    .errorMessage(
                                            "Cannot remove more than "
                                                    + DELETIONS_MAX
                                                    + " acls in a single delete operation."));
        }
        return response;
    }

    /// Returns the number of ACLs that [#describe] visits.
    public static int cost(ClusterImage image, DescribeAclsRequest request) {
        return AclFilter.of(request).cost(image.acls());
    }

    /// Describes the ACLs that match a filter, grouped by resource.
    public static DescribeAclsResponse describe(ClusterImage image, DescribeAclsRequest request) {
        var filter = AclFilter.of(request);
        String error = filter.validationError();
        if (error != null) {
            return new DescribeAclsResponse()
                    .errorCode(ErrorCode.INVALID_REQUEST.code())
                    .errorMessage(error);
        }
        record Pattern(byte resourceType, String name, byte patternType) {}
        Map<Pattern, DescribeAclsResource> resources = new LinkedHashMap<>();
        for (AclEntry entry : filter.select(image.acls()).values()) {
            resources
                    .computeIfAbsent(
                            new Pattern(
                                    entry.resourceType(),
                                    entry.resourceName(),
                                    entry.patternType()),
                            pattern ->
                                    new DescribeAclsResource()
                                            .resourceType(pattern.resourceType())
                                            .resourceName(pattern.name())
                                            .patternType(pattern.patternType()))
                    .acls()
                    .add(
                            new AclDescription()
                                    .principal(entry.principal())
                                    .host(entry.host())
                                    .operation(entry.operation())
                                    .permissionType(entry.permissionType()));
        }
        var response = new DescribeAclsResponse();
        response.resources().addAll(resources.values());
        return response;
    }
}
