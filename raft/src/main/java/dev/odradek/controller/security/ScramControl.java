package dev.odradek.controller.security;

import static java.util.Objects.requireNonNull;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ScramKey;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import dev.odradek.wire.message.AlterUserScramCredentialsResponse;
import dev.odradek.wire.message.DescribeUserScramCredentialsRequest;
import dev.odradek.wire.message.DescribeUserScramCredentialsResponse;
import dev.odradek.wire.metadata.RemoveUserScramCredentialRecord;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.TreeMap;

/// Alters SCRAM credentials (RFC 5802), and describes them without their secrets. Source: Kafka
/// 4.3.1 ScramControlManager and ScramImage.
public final class ScramControl {
    /// Every node keeps each salt on its heap, and sends it to any client that names the user.
    private static final int SALT_BYTES_MAX = 1_024;

    public ScramControl() {}

    /// Upserts and deletes credentials. Each user succeeds or fails independently.
    public Decision<AlterUserScramCredentialsResponse> alter(
            ClusterView view, AlterUserScramCredentialsRequest request) {
        boolean isSupported = view.version().isScramSupported();
        var errors = new LinkedHashMap<String, ApiError>();
        var deletions = new LinkedHashMap<String, ScramCredentialDeletion>();
        var upsertions = new LinkedHashMap<String, ScramCredentialUpsertion>();
        var unsupported =
                new ApiError(
                        ErrorCode.UNSUPPORTED_VERSION,
                        "The current metadata.version does not support SCRAM");
        for (var deletion : request.deletions()) {
            String user = deletion.name();
            if (errors.containsKey(user)) {
                continue;
            }
            if (deletions.remove(user) != null) {
                errors.put(user, duplicateUser());
                continue;
            }
            ApiError error = isSupported ? check(view.image(), deletion) : unsupported;
            if (error.isFailure()) {
                errors.put(user, error);
            } else {
                deletions.put(user, deletion);
            }
        }
        for (var upsertion : request.upsertions()) {
            String user = upsertion.name();
            if (errors.containsKey(user)) {
                continue;
            }
            if (deletions.remove(user) != null || upsertions.remove(user) != null) {
                errors.put(user, duplicateUser());
                continue;
            }
            ApiError error = isSupported ? check(upsertion) : unsupported;
            if (error.isFailure()) {
                errors.put(user, error);
            } else {
                upsertions.put(user, upsertion);
            }
        }
        var response = new AlterUserScramCredentialsResponse();
        var records = new ArrayList<VersionedRecord>();
        for (var deletion : deletions.values()) {
            response.results().add(result(deletion.name(), ApiError.NONE));
            records.add(
                    VersionedRecord.of(
                            new RemoveUserScramCredentialRecord()
                                    .name(deletion.name())
                                    .mechanism(deletion.mechanism()),
                            0));
        }
        for (var upsertion : upsertions.values()) {
            response.results().add(result(upsertion.name(), ApiError.NONE));
            records.add(VersionedRecord.of(credential(upsertion), 0));
        }
        errors.forEach((user, error) -> response.results().add(result(user, error)));
        return Decision.atomic(records, response);
    }

    private static ApiError duplicateUser() {
        return new ApiError(
                ErrorCode.DUPLICATE_RESOURCE,
                "A user credential cannot be altered twice in the same request");
    }

    private static AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult result(
            String user, ApiError error) {
        return new AlterUserScramCredentialsResponse.AlterUserScramCredentialsResult()
                .user(user)
                .errorCode(error.code().code())
                .errorMessage(error.message());
    }

    private static ApiError check(ClusterImage image, ScramCredentialDeletion deletion) {
        ApiError error = check(deletion.name(), deletion.mechanism());
        if (error.isFailure()) {
            return error;
        }
        return image.scram().containsKey(new ScramKey(deletion.name(), deletion.mechanism()))
                ? ApiError.NONE
                : new ApiError(
                        ErrorCode.RESOURCE_NOT_FOUND,
                        "Attempt to delete a user credential that does not exist");
    }

    private static ApiError check(ScramCredentialUpsertion upsertion) {
        ApiError error = check(upsertion.name(), upsertion.mechanism());
        if (error.isFailure()) {
            return error;
        }
        if (upsertion.iterations() < ScramMechanism.ITERATIONS_MIN) {
            return new ApiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too few iterations");
        }
        if (upsertion.iterations() > ScramMechanism.ITERATIONS_MAX) {
            return new ApiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Too many iterations");
        }
        if (upsertion.salt().length > SALT_BYTES_MAX) {
            return new ApiError(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    "The salt must not be longer than " + SALT_BYTES_MAX + " bytes");
        }
        // No password can match a salted password of another length.
        int hashBytes = requireNonNull(ScramMechanism.of(upsertion.mechanism())).hashBytes();
        return upsertion.saltedPassword().length == hashBytes
                ? ApiError.NONE
                : new ApiError(
                        ErrorCode.UNACCEPTABLE_CREDENTIAL,
                        "The salted password of this mechanism must have " + hashBytes + " bytes");
    }

    private static ApiError check(String user, byte mechanism) {
        if (user.isEmpty()) {
            return new ApiError(ErrorCode.UNACCEPTABLE_CREDENTIAL, "Username must not be empty");
        }
        return ScramMechanism.of(mechanism) == null
                ? new ApiError(ErrorCode.UNSUPPORTED_SASL_MECHANISM, "Unknown SCRAM mechanism")
                : ApiError.NONE;
    }

    private static UserScramCredentialRecord credential(ScramCredentialUpsertion upsertion) {
        return requireNonNull(ScramMechanism.of(upsertion.mechanism()))
                .credential(upsertion.salt(), upsertion.saltedPassword(), upsertion.iterations())
                .toRecord(new ScramKey(upsertion.name(), upsertion.mechanism()));
    }

    /// Describes the credentials of the requested users, or of all users.
    public static DescribeUserScramCredentialsResponse describe(
            ClusterImage image, DescribeUserScramCredentialsRequest request) {
        var counts = new TreeMap<String, Integer>();
        var users = request.users();
        if (users == null || users.isEmpty()) {
            image.scram().keySet().forEach(key -> counts.put(key.user(), 1));
        } else {
            users.forEach(user -> counts.merge(user.name(), 1, Integer::sum));
        }
        var response = new DescribeUserScramCredentialsResponse().errorMessage(null);
        counts.forEach((user, count) -> {
            var result =
                    new DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult()
                            .user(user)
                            .errorMessage(null);
            for (ScramMechanism mechanism : ScramMechanism.values()) {
                var credential = image.scram().get(new ScramKey(user, mechanism.type()));
                if (credential != null && count == 1) {
                    result.credentialInfos()
                            .add(
                                    new DescribeUserScramCredentialsResponse.CredentialInfo()
                                            .mechanism(mechanism.type())
                                            .iterations(credential.iterations()));
                }
            }
            if (count > 1) {
                result.errorCode(ErrorCode.DUPLICATE_RESOURCE.code())
                        .errorMessage(
                                "Cannot describe SCRAM credentials for the same user twice"
                                        + " in a single request: "
                                        + user);
            } else if (result.credentialInfos().isEmpty()) {
                result.errorCode(ErrorCode.RESOURCE_NOT_FOUND.code())
                        .errorMessage(
                                "Attempt to describe a user credential that does not"
                                        + " exist: "
                                        + user);
            }
            response.results().add(result);
        });
        return response;
    }
}
