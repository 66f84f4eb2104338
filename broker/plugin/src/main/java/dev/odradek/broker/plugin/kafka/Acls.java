package dev.odradek.broker.plugin.kafka;

import dev.odradek.metadata.AclEntry;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.DeleteAclsRequest.DeleteAclsFilter;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import dev.odradek.wire.message.DescribeAclsResponse.AclDescription;
import dev.odradek.wire.message.DescribeAclsResponse.DescribeAclsResource;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAcl;

/// Converts ACL entries and filters between Kafka's classes and Odradek's.
final class Acls {
    private Acls() {}

    static AclBinding binding(AclCreation entry) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(entry.resourceType()),
                        entry.resourceName(),
                        PatternType.fromCode(entry.resourcePatternType())),
                new AccessControlEntry(
                        entry.principal(),
                        entry.host(),
                        AclOperation.fromCode(entry.operation()),
                        AclPermissionType.fromCode(entry.permissionType())));
    }

    static AclCreation creation(AclBinding binding) {
        return new AclCreation()
                .resourceType(binding.pattern().resourceType().code())
                .resourceName(binding.pattern().name())
                .resourcePatternType(binding.pattern().patternType().code())
                .principal(binding.entry().principal())
                .host(binding.entry().host())
                .operation(binding.entry().operation().code())
                .permissionType(binding.entry().permissionType().code());
    }

    static StandardAcl standard(AclEntry entry) {
        return new StandardAcl(
                ResourceType.fromCode(entry.resourceType()),
                entry.resourceName(),
                PatternType.fromCode(entry.patternType()),
                entry.principal(),
                entry.host(),
                AclOperation.fromCode(entry.operation()),
                AclPermissionType.fromCode(entry.permissionType()));
    }

    static AclBindingFilter filter(DescribeAclsRequest request) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(request.resourceTypeFilter()),
                        request.resourceNameFilter(),
                        PatternType.fromCode(request.patternTypeFilter())),
                new AccessControlEntryFilter(
                        request.principalFilter(),
                        request.hostFilter(),
                        AclOperation.fromCode(request.operation()),
                        AclPermissionType.fromCode(request.permissionType())));
    }

    static AclBindingFilter filter(DeleteAclsFilter filter) {
        return new AclBindingFilter(
                new ResourcePatternFilter(
                        ResourceType.fromCode(filter.resourceTypeFilter()),
                        filter.resourceNameFilter(),
                        PatternType.fromCode(filter.patternTypeFilter())),
                new AccessControlEntryFilter(
                        filter.principalFilter(),
                        filter.hostFilter(),
                        AclOperation.fromCode(filter.operation()),
                        AclPermissionType.fromCode(filter.permissionType())));
    }

    static DeleteAclsFilter deletion(AclBindingFilter filter) {
        return new DeleteAclsFilter()
                .resourceTypeFilter(filter.patternFilter().resourceType().code())
                .resourceNameFilter(filter.patternFilter().name())
                .patternTypeFilter(filter.patternFilter().patternType().code())
                .principalFilter(filter.entryFilter().principal())
                .hostFilter(filter.entryFilter().host())
                .operation(filter.entryFilter().operation().code())
                .permissionType(filter.entryFilter().permissionType().code());
    }

    static DeleteAclsMatchingAcl matching(AclBinding binding) {
        return new DeleteAclsMatchingAcl()
                .resourceType(binding.pattern().resourceType().code())
                .resourceName(binding.pattern().name())
                .patternType(binding.pattern().patternType().code())
                .principal(binding.entry().principal())
                .host(binding.entry().host())
                .operation(binding.entry().operation().code())
                .permissionType(binding.entry().permissionType().code());
    }

    static AclBinding binding(DeleteAclsMatchingAcl entry) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.fromCode(entry.resourceType()),
                        entry.resourceName(),
                        PatternType.fromCode(entry.patternType())),
                new AccessControlEntry(
                        entry.principal(),
                        entry.host(),
                        AclOperation.fromCode(entry.operation()),
                        AclPermissionType.fromCode(entry.permissionType())));
    }

    /// Builds a DescribeAcls response, with the entries grouped by resource.
    static DescribeAclsResponse description(Iterable<AclBinding> bindings) {
        Map<ResourcePattern, DescribeAclsResource> resources = new LinkedHashMap<>();
        for (AclBinding binding : bindings) {
            resources
                    .computeIfAbsent(
                            binding.pattern(),
                            pattern ->
                                    new DescribeAclsResource()
                                            .resourceType(pattern.resourceType().code())
                                            .resourceName(pattern.name())
                                            .patternType(pattern.patternType().code()))
                    .acls()
                    .add(
                            new AclDescription()
                                    .principal(binding.entry().principal())
                                    .host(binding.entry().host())
                                    .operation(binding.entry().operation().code())
                                    .permissionType(binding.entry().permissionType().code()));
        }
        var response = new DescribeAclsResponse();
        response.resources().addAll(resources.values());
        return response;
    }
}
