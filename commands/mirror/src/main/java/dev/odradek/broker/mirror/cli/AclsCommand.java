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
import java.util.List;
import java.util.stream.Gatherers;

/// Adds the ACLs of the source that the target lacks.
record AclsCommand(BlockingCluster source, BlockingCluster target, Output output) {
    private static final int ACLS_PER_REQUEST = 1_000;

    boolean run(boolean isDryRun) {
        List<AclCreation> missing =
                read(source, "There are no ACLs to copy")
                        .missingFrom(
                                read(
                                        target,
                                        "Set authorizer.class.name on its nodes, and restart them"));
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

    /// @param advice ends the error if the cluster has no authorizer
    private static RemoteAcls read(BlockingCluster cluster, String advice) {
        cluster.connect();
        RemoteAcls acls = RemoteAcls.read(cluster);
        if (!acls.isReadable()) {
            throw new MirrorException(
                    acls.failure(cluster) + (acls.hasAuthorizer() ? "" : ". " + advice));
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
