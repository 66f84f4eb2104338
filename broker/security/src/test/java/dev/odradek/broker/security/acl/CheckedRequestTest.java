package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenRequest;
import dev.odradek.wire.message.DescribeDelegationTokenResponse;
import dev.odradek.wire.message.DescribeDelegationTokenResponse.DescribedDelegationToken;
import dev.odradek.wire.message.DescribeGroupsRequest;
import dev.odradek.wire.message.DescribeGroupsResponse;
import dev.odradek.wire.metadata.DelegationTokenRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CheckedRequestTest {
    private static final int GROUPS = 200_000;
    private static final Principal ANN = new Principal("User", "ann");

    /// Denies every action.
    private static final Authorizer DENY_ALL =
            new Authorizer() {
                @Override
                public boolean allows(Client client, Action action) {
                    return false;
                }

                @Override
                public boolean allowsAny(
                        Client client, AclOperation operation, ResourceType resource) {
                    return false;
                }

                @Override
                public long changeCount() {
                    return 0;
                }
            };

    /// The check runs on an event loop. Comparing each denial with every other one would take
    /// minutes.
    @Test
    @Timeout(30)
    void manyDenialsInOneRequestTakeLinearTime() {
        var request = new DescribeGroupsRequest();
        request.groups(
                new ArrayList<>(IntStream.range(0, GROUPS).mapToObj(id -> "group-" + id).toList()));
        var checked =
                new CheckedRequest<>(
                        Apis.DESCRIBE_GROUPS,
                        Apis.DESCRIBE_GROUPS.highestVersion(),
                        request,
                        DENY_ALL,
                        new Client(
                                Principal.ANONYMOUS,
                                InetAddress.getLoopbackAddress(),
                                ApiKey.DESCRIBE_GROUPS,
                                null),
                        new CheckedRequest.Cluster(
                                ClusterImage.EMPTY, false, ForeignRegistry.NONE));

        checked.check(Rules.of(ListenerRole.BROKER, Apis.DESCRIBE_GROUPS));

        assertThat(request.groups()).isEmpty();
        assertThat(checked.complete(new DescribeGroupsResponse()).groups())
                .hasSize(GROUPS)
                .allMatch(
                        group -> group.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code());
    }

    private static <Q extends Message, R extends Message> CheckedRequest<Q, R> checked(
            ListenerRole role, Api<Q, R> api, int version, Q request, ClusterImage image) {
        var checked =
                new CheckedRequest<>(
                        api,
                        (short) version,
                        request,
                        DENY_ALL,
                        new Client(ANN, InetAddress.getLoopbackAddress(), api.key(), null),
                        new CheckedRequest.Cluster(image, false, ForeignRegistry.NONE));
        checked.check(Rules.of(role, api));
        return checked;
    }

    @Test
    void delegationTokensAreVisibleToOwnerAndRequester() {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        var response = new DescribeDelegationTokenResponse();
        for (String owner : List.of("User:ann", "User:ben")) {
            for (String requester : List.of("User:ann", "User:ben")) {
                String id = owner + requester;
                delta.replay(
                        VersionedRecord.of(
                                new DelegationTokenRecord()
                                        .tokenId(id)
                                        .owner(owner)
                                        .requester(requester),
                                0));
                response.tokens().add(new DescribedDelegationToken().tokenId(id));
            }
        }

        // Version 1 of the response does not include the token's requester.
        checked(
                        ListenerRole.BROKER,
                        Apis.DESCRIBE_DELEGATION_TOKEN,
                        1,
                        new DescribeDelegationTokenRequest(),
                        delta.apply(Provenance.NONE))
                .complete(response);

        assertThat(response.tokens().stream().map(DescribedDelegationToken::tokenId))
                .containsExactly("User:annUser:ann", "User:annUser:ben", "User:benUser:ann");
    }

    @Test
    void creatingTokenForAnotherUserRequiresPermission() {
        var own = new CreateDelegationTokenRequest();
        var others =
                new CreateDelegationTokenRequest()
                        .ownerPrincipalType("User")
                        .ownerPrincipalName("ben");

        assertThat(create(own)).isNull();
        assertThat(create(others))
                .returns(
                        ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED.code(),
                        CreateDelegationTokenResponse::errorCode)
                .returns("ben", CreateDelegationTokenResponse::principalName);
    }

    private static @Nullable CreateDelegationTokenResponse create(
            CreateDelegationTokenRequest request) {
        return checked(
                        ListenerRole.CONTROLLER,
                        Apis.CREATE_DELEGATION_TOKEN,
                        3,
                        request,
                        ClusterImage.EMPTY)
                .errorResponse();
    }
}
