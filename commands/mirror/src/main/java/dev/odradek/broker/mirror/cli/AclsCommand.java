package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.DescribeAclsRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Gatherers;

/// Adds the ACLs of the source that the target lacks.
record AclsCommand(BlockingCluster source, BlockingCluster target, Output output) {
    private static final int ACLS_PER_REQUEST = 1_000;

    boolean run(boolean isDryRun) {
        Set<AclCreation> missing = read(source);
        missing.removeAll(read(target));
        // Denials come first, so that a failure never leaves more access than the source grants.
        for (PermissionType type : List.of(PermissionType.DENY, PermissionType.ALLOW)) {
            var acls = missing.stream().filter(acl -> acl.permissionType() == type.code());
            for (var batch :
                    acls.gather(Gatherers.<AclCreation>windowFixed(ACLS_PER_REQUEST)).toList()) {
                if (isDryRun) {
                    batch.forEach(acl -> output.print("acl", describe(acl)));
                } else if (!create(batch)) {
                    return false;
                }
            }
        }
        String result = isDryRun ? "missing" : "added";
        output.print(
                "acls",
                "ACLs " + result + ": " + missing.size(),
                json -> json.field(result, missing.size()));
        return true;
    }

    private boolean create(List<AclCreation> acls) {
        var results =
                target.send(Apis.CREATE_ACLS, new CreateAclsRequest().creations(acls)).results();
        for (int i = 0; i < acls.size(); i++) {
            String acl = describe(acls.get(i));
            ErrorCode error = ErrorCode.of(results.get(i).errorCode());
            if (error == ErrorCode.NONE) {
                output.print("acl", acl);
            } else {
                output.error(
                        "Cannot add %s: %s (%s)"
                                .formatted(acl, results.get(i).errorMessage(), error));
            }
        }
        return results.stream().allMatch(result -> result.errorCode() == 0);
    }

    private static Set<AclCreation> read(BlockingCluster cluster) {
        cluster.connect();
        var all =
                new DescribeAclsRequest()
                        .resourceTypeFilter(ResourceType.ANY.code())
                        .resourceNameFilter(null)
                        .patternTypeFilter(PatternType.ANY.code())
                        .principalFilter(null)
                        .hostFilter(null)
                        .operation(AclOperation.ANY.code())
                        .permissionType(PermissionType.ANY.code());
        var response = cluster.send(Apis.DESCRIBE_ACLS, all);
        if (response.errorCode() != 0) {
            throw new MirrorException(
                    "Cannot read the ACLs of the %s (%s). It needs an authorizer, and its user the permission DESCRIBE on the cluster"
                            .formatted(cluster.remote(), ErrorCode.of(response.errorCode())));
        }
        var acls = new LinkedHashSet<AclCreation>();
        for (var resource : response.resources()) {
            for (var acl : resource.acls()) {
                acls.add(
                        new AclCreation()
                                .resourceType(resource.resourceType())
                                .resourceName(resource.resourceName())
                                .resourcePatternType(resource.patternType())
                                .principal(acl.principal())
                                .host(acl.host())
                                .operation(acl.operation())
                                .permissionType(acl.permissionType()));
            }
        }
        return acls;
    }

    private static String describe(AclCreation acl) {
        return "%s %s from %s to %s %s %s (%s)"
                .formatted(
                        PermissionType.of(acl.permissionType()),
                        acl.principal(),
                        acl.host(),
                        AclOperation.of(acl.operation()),
                        ResourceType.of(acl.resourceType()),
                        acl.resourceName(),
                        PatternType.of(acl.resourcePatternType()));
    }
}
