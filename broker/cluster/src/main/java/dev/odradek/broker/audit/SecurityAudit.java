package dev.odradek.broker.audit;

import static dev.odradek.broker.audit.ChangeSet.fields;

import dev.odradek.broker.audit.ChangeSet.Key;
import dev.odradek.controller.security.TokenControl;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsResponse;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.ExpireDelegationTokenRequest;
import dev.odradek.wire.message.ExpireDelegationTokenResponse;
import dev.odradek.wire.message.RenewDelegationTokenRequest;
import dev.odradek.wire.message.RenewDelegationTokenResponse;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The [readers][AuditedApis] of the requests that change ACLs, SCRAM credentials and delegation
/// tokens.
final class SecurityAudit {
    private static final int FINGERPRINT_BYTES = 6;

    private SecurityAudit() {}

    static Consumer<CreateAclsResponse> createAcls(CreateAclsRequest request, ChangeSet changes) {
        for (var acl : request.creations()) {
            changes.add(
                    position(changes.size()),
                    () ->
                            acl(
                                    acl.resourceType(),
                                    acl.resourceName(),
                                    acl.resourcePatternType(),
                                    acl.principal(),
                                    acl.host(),
                                    acl.operation(),
                                    acl.permissionType()));
        }
        return response -> {
            int index = 0;
            for (var result : response.results()) {
                changes.result(position(index++), result.errorCode());
            }
        };
    }

    /// Logs each filter, and each ACL that a filter has matched.
    static Consumer<DeleteAclsResponse> deleteAcls(DeleteAclsRequest request, ChangeSet changes) {
        for (var filter : request.filters()) {
            changes.add(
                    position(changes.size()),
                    () ->
                            fields(
                                    "filter",
                                    acl(
                                            filter.resourceTypeFilter(),
                                            filter.resourceNameFilter(),
                                            filter.patternTypeFilter(),
                                            filter.principalFilter(),
                                            filter.hostFilter(),
                                            filter.operation(),
                                            filter.permissionType())));
        }
        return response -> {
            int index = 0;
            for (var result : response.filterResults()) {
                changes.result(position(index++), result.errorCode());
                for (var acl : result.matchingAcls()) {
                    Key key = position(changes.size());
                    changes.add(
                            key,
                            () ->
                                    acl(
                                            acl.resourceType(),
                                            acl.resourceName(),
                                            acl.patternType(),
                                            acl.principal(),
                                            acl.host(),
                                            acl.operation(),
                                            acl.permissionType()));
                    changes.result(key, acl.errorCode());
                }
            }
        };
    }

    private static Key position(int index) {
        return new Key("", index);
    }

    private static JsonObject acl(
            byte resourceType,
            @Nullable String name,
            byte pattern,
            @Nullable String principal,
            @Nullable String host,
            byte operation,
            byte permission) {
        return fields("resourceType", ResourceType.of(resourceType))
                .with("name", name)
                .with("pattern", AclEntry.PatternType.of(pattern))
                .with("principal", principal)
                .with("host", host)
                .with("operation", AclOperation.of(operation))
                .with("permission", AclEntry.PermissionType.of(permission));
    }

    static Consumer<AlterUserScramCredentialsResponse> alterCredentials(
            AlterUserScramCredentialsRequest request, ChangeSet changes) {
        for (var user : request.deletions()) {
            changes.add(
                    Key.of(user.name()), () -> credential(user.name(), user.mechanism(), "DELETE"));
        }
        for (var user : request.upsertions()) {
            changes.add(
                    Key.of(user.name()),
                    () ->
                            credential(user.name(), user.mechanism(), "SET")
                                    .with("iterations", user.iterations()));
        }
        return response ->
                response.results()
                        .forEach(result ->
                                changes.result(Key.of(result.user()), result.errorCode()));
    }

    private static JsonObject credential(String user, byte mechanism, String operation) {
        ScramMechanism known = ScramMechanism.of(mechanism);
        return fields("user", user)
                .with("mechanism", known == null ? null : known.mechanismName())
                .with("operation", operation);
    }

    static Consumer<CreateDelegationTokenResponse> createToken(
            CreateDelegationTokenRequest request, ChangeSet changes) {
        changes.add(
                Key.ONLY,
                () -> {
                    Principal owner = TokenControl.owner(request, changes.context().principal());
                    List<String> renewers =
                            request.renewers().stream()
                                    .map(renewer ->
                                            renewer.principalType() + ":" + renewer.principalName())
                                    .toList();
                    return fields("owner", Objects.toString(owner, null))
                            .with("renewers", renewers);
                });
        return response -> {
            changes.otherwise(response.errorCode());
            if (response.errorCode() == ErrorCode.NONE.code()) {
                changes.resultFields(
                        Key.ONLY,
                        token(response.hmac())
                                .with("tokenId", response.tokenId())
                                .with("expiryTimestampMs", response.expiryTimestampMs()));
            }
        };
    }

    static Consumer<RenewDelegationTokenResponse> renewToken(
            RenewDelegationTokenRequest request, ChangeSet changes) {
        changes.add(
                Key.ONLY, () -> token(request.hmac()).with("periodMs", request.renewPeriodMs()));
        return response -> changes.otherwise(response.errorCode());
    }

    static Consumer<ExpireDelegationTokenResponse> expireToken(
            ExpireDelegationTokenRequest request, ChangeSet changes) {
        changes.add(
                Key.ONLY,
                () -> token(request.hmac()).with("periodMs", request.expiryTimePeriodMs()));
        return response -> changes.otherwise(response.errorCode());
    }

    /// Requests name a token only by its HMAC, which is its password. The start of a digest
    /// connects their lines with that of the token's creation.
    private static JsonObject token(byte[] hmac) {
        byte[] digest = ScramMechanism.SHA_256.hash(hmac);
        return fields("fingerprint", HexFormat.of().formatHex(digest, 0, FINGERPRINT_BYTES));
    }
}
