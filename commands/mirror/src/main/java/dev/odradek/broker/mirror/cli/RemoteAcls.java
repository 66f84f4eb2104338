package dev.odradek.broker.mirror.cli;

import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.DescribeAclsRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The ACLs of a cluster.
///
/// @param error why they could not be read, or NONE
record RemoteAcls(ErrorCode error, Set<AclCreation> acls) {
    static RemoteAcls read(BlockingCluster cluster) {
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
        return new RemoteAcls(ErrorCode.of(response.errorCode()), acls);
    }

    boolean hasAuthorizer() {
        return error != ErrorCode.SECURITY_DISABLED;
    }

    boolean isReadable() {
        return error == ErrorCode.NONE;
    }

    /// Returns the ACLs that another cluster lacks.
    List<AclCreation> missingFrom(RemoteAcls other) {
        return acls.stream().filter(acl -> !other.acls.contains(acl)).toList();
    }

    /// Says why the ACLs are not readable, and what to do.
    String failure(BlockingCluster cluster) {
        String advice =
                switch (error) {
                    case SECURITY_DISABLED -> "It has no authorizer";
                    case CLUSTER_AUTHORIZATION_FAILED ->
                            "Its user needs the permission DESCRIBE on the cluster";
                    default -> "Try again, and check its brokers' logs";
                };
        return "Cannot read the ACLs of the %s (%s). %s".formatted(cluster.remote(), error, advice);
    }
}
