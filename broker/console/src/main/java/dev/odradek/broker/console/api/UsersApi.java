package dev.odradek.broker.console.api;

import static dev.odradek.broker.console.api.ConsoleOperation.get;
import static dev.odradek.broker.console.api.ConsoleOperation.post;
import static dev.odradek.broker.console.api.ConsoleOperation.to;
import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;

import dev.odradek.broker.console.cluster.ConsoleUser;
import dev.odradek.broker.console.cluster.NodeRequests;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.console.json.Input;
import dev.odradek.broker.console.json.Listing;
import dev.odradek.broker.console.json.SortKeys;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest.ScramCredentialDeletion;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeUserScramCredentialsRequest;
import dev.odradek.wire.message.DescribeUserScramCredentialsResponse.CredentialInfo;
import dev.odradek.wire.message.DescribeUserScramCredentialsResponse.DescribeUserScramCredentialsResult;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Console operations for users with SCRAM credentials. Passwords are accepted but never returned.
public final class UsersApi {
    private static final int SALT_BYTES = 26;

    private final NodeRequests requests;
    private final RandomGenerator random;

    /// @param random a cryptographically strong generator
    public UsersApi(NodeRequests requests, RandomGenerator random) {
        this.requests = requests;
        this.random = random;
    }

    public List<ConsoleOperation> operations() {
        return List.of(
                get("users", this::list, to(DESCRIBE, CLUSTER)),
                post("users/set", this::set, to(ALTER, CLUSTER)),
                post("users/delete", this::delete, to(ALTER, CLUSTER)));
    }

    private JsonObject list(ConsoleUser user, Input input) {
        Listing listing = Listing.of(input);
        var response =
                requests.call(
                        user,
                        Apis.DESCRIBE_USER_SCRAM_CREDENTIALS,
                        new DescribeUserScramCredentialsRequest().users(null));
        ConsoleException.check(response.errorCode(), response.errorMessage());
        List<DescribeUserScramCredentialsResult> found =
                response.results().stream()
                        .filter(each -> listing.matches(each.user()))
                        .sorted(Comparator.comparing(DescribeUserScramCredentialsResult::user))
                        .toList();
        var columns =
                new SortKeys<DescribeUserScramCredentialsResult>()
                        .with("name", DescribeUserScramCredentialsResult::user);
        return listing.page(
                listing.sorted(found, columns),
                DescribeUserScramCredentialsResult::user,
                each ->
                        new JsonObject()
                                .with("name", each.user())
                                .with(
                                        "mechanisms",
                                        each.credentialInfos().stream()
                                                .map(UsersApi::credential)
                                                .toList()));
    }

    private static JsonObject credential(CredentialInfo credential) {
        ScramMechanism mechanism = ScramMechanism.of(credential.mechanism());
        return new JsonObject()
                .with("mechanism", mechanism == null ? "unknown" : mechanism.mechanismName())
                .with("iterations", credential.iterations());
    }

    private static ScramMechanism mechanism(Input input) {
        ScramMechanism mechanism = ScramMechanism.of(input.text("mechanism"));
        if (mechanism == null) {
            throw ConsoleException.badRequest("mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512");
        }
        return mechanism;
    }

    /// Returns the credential of a user, if it exists and the caller may see it.
    private Optional<CredentialInfo> find(
            ConsoleUser caller, String name, ScramMechanism mechanism) {
        var request =
                new DescribeUserScramCredentialsRequest()
                        .users(
                                List.of(
                                        new DescribeUserScramCredentialsRequest.UserName()
                                                .name(name)));
        return requests
                .call(caller, Apis.DESCRIBE_USER_SCRAM_CREDENTIALS, request)
                .results()
                .stream()
                .flatMap(each -> each.credentialInfos().stream())
                .filter(each -> each.mechanism() == mechanism.type())
                .findAny();
    }

    /// Sets a password. An existing credential keeps its iterations unless they are given.
    private JsonObject set(ConsoleUser user, Input input) {
        ScramMechanism mechanism = mechanism(input);
        Optional<CredentialInfo> existing = find(user, input.text("name"), mechanism);
        if (existing.isPresent() && input.flag("isNew")) {
            throw ConsoleException.of(
                    ErrorCode.DUPLICATE_RESOURCE,
                    "User " + input.text("name") + " already exists; change the password instead");
        }
        int iterations =
                input.count(
                        "iterations",
                        ScramMechanism.ITERATIONS_MIN,
                        ScramMechanism.ITERATIONS_MAX,
                        existing.map(CredentialInfo::iterations)
                                .orElse(ScramMechanism.ITERATIONS_MIN));
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        var request = new AlterUserScramCredentialsRequest();
        request.upsertions()
                .add(
                        new ScramCredentialUpsertion()
                                .name(input.text("name"))
                                .mechanism(mechanism.type())
                                .iterations(iterations)
                                .salt(salt)
                                .saltedPassword(
                                        mechanism.saltedPassword(
                                                input.text("password"), salt, iterations)));
        return alter(user, request);
    }

    private JsonObject delete(ConsoleUser user, Input input) {
        var request = new AlterUserScramCredentialsRequest();
        request.deletions()
                .add(
                        new ScramCredentialDeletion()
                                .name(input.text("name"))
                                .mechanism(mechanism(input).type()));
        return alter(user, request);
    }

    private JsonObject alter(ConsoleUser user, AlterUserScramCredentialsRequest request) {
        var result =
                requests.call(user, Apis.ALTER_USER_SCRAM_CREDENTIALS, request)
                        .results()
                        .getFirst();
        ConsoleException.check(result.errorCode(), result.errorMessage());
        return new JsonObject().with("name", result.user());
    }
}
