package dev.odradek.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.decision.ClusterHistory;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.TokenSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DelegationToken;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.CreateDelegationTokenRequest.CreatableRenewers;
import dev.odradek.wire.message.CreateDelegationTokenResponse;
import dev.odradek.wire.message.ExpireDelegationTokenRequest;
import dev.odradek.wire.message.ExpireDelegationTokenResponse;
import dev.odradek.wire.message.RenewDelegationTokenRequest;
import dev.odradek.wire.message.RenewDelegationTokenResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TokenControlTest {
    private static final long LIFETIME_MS = TestCluster.TOKENS.maxLifetimeMs();
    private static final long EXPIRY_MS = TestCluster.TOKENS.expiryTimeMs();
    private static final Principal ANN = new Principal("User", "ann");
    private static final Principal BEN = new Principal("User", "ben");
    private static final Principal CAT = new Principal("User", "cat");

    private final TestCluster cluster = TestCluster.fresh();

    private <Q extends Message, R extends Message> R call(
            Principal principal, Api<Q, R> api, int version, Q request) {
        var response = new AtomicReference<@Nullable R>();
        cluster.controller.submit(
                api,
                new ControllerContext((short) version, principal, "", true, false),
                request,
                response::set);
        cluster.settle();
        return Objects.requireNonNull(response.get());
    }

    private CreateDelegationTokenResponse create(
            Principal principal, CreateDelegationTokenRequest request) {
        return call(principal, Apis.CREATE_DELEGATION_TOKEN, 3, request);
    }

    /// Creates a token with Ann as the owner and Ben as a renewer.
    private CreateDelegationTokenResponse create(long lifetimeMs) {
        var request = new CreateDelegationTokenRequest().maxLifetimeMs(lifetimeMs);
        request.renewers().add(new CreatableRenewers().principalType("User").principalName("ben"));
        return create(ANN, request);
    }

    private RenewDelegationTokenResponse renew(Principal principal, byte[] hmac, long periodMs) {
        return call(
                principal,
                Apis.RENEW_DELEGATION_TOKEN,
                2,
                new RenewDelegationTokenRequest().hmac(hmac).renewPeriodMs(periodMs));
    }

    private ExpireDelegationTokenResponse expire(Principal principal, byte[] hmac, long periodMs) {
        return call(
                principal,
                Apis.EXPIRE_DELEGATION_TOKEN,
                2,
                new ExpireDelegationTokenRequest().hmac(hmac).expiryTimePeriodMs(periodMs));
    }

    private DelegationToken token(CreateDelegationTokenResponse created) {
        return Objects.requireNonNull(cluster.image().tokens().get(created.tokenId()));
    }

    @Test
    void rejectsPrincipalThatIsTooLongForARecord() {
        String name = "x".repeat(Short.MAX_VALUE);
        var forOwner =
                new CreateDelegationTokenRequest()
                        .ownerPrincipalType("User")
                        .ownerPrincipalName(name);
        var withRenewer = new CreateDelegationTokenRequest();
        withRenewer
                .renewers()
                .add(new CreatableRenewers().principalType("User").principalName(name));

        assertThat(List.of(create(ANN, forOwner), create(ANN, withRenewer)))
                .allMatch(response -> response.errorCode() == ErrorCode.INVALID_REQUEST.code());
        assertThat(cluster.image().tokens()).isEmpty();
    }

    @Test
    void capsRequestedLifetimeAtConfiguredMaximum() {
        long now = cluster.clock.wallMs();

        CreateDelegationTokenResponse usual = create(-1);
        CreateDelegationTokenResponse shorter = create(400);
        CreateDelegationTokenResponse longer = create(Long.MAX_VALUE);

        assertThat(usual.errorCode()).isZero();
        assertThat(usual.issueTimestampMs()).isEqualTo(now);
        assertThat(usual.expiryTimestampMs()).isEqualTo(now + EXPIRY_MS);
        assertThat(usual.maxTimestampMs()).isEqualTo(now + LIFETIME_MS);
        assertThat(shorter.expiryTimestampMs()).isEqualTo(now + 400);
        assertThat(shorter.maxTimestampMs()).isEqualTo(now + 400);
        assertThat(longer.maxTimestampMs()).isEqualTo(now + LIFETIME_MS);
        assertThat(token(usual))
                .isEqualTo(
                        new DelegationToken(
                                usual.tokenId(),
                                "User:ann",
                                "User:ann",
                                List.of("User:ben"),
                                now,
                                now + LIFETIME_MS,
                                now + EXPIRY_MS));
    }

    /// The expected value was computed with `openssl dgst -sha512 -hmac secret`.
    @Test
    void hmacMatchesKafka() {
        assertThat(
                        HexFormat.of()
                                .formatHex(
                                        Objects.requireNonNull(TokenSecret.of("secret"))
                                                .hmac("MRdOpAUpSsuVWPgpWHuZYw")))
                .isEqualTo(
                        "1e01f4c13a9658a0c38be0df520af5f61f6c46d0c0af3ce3f424e21690941138"
                                + "edd849b69e32711d5b5fe08adb5389a1b9e68a2bc16e1d01f389e453c97b45f0");
        CreateDelegationTokenResponse created = create(-1);
        assertThat(created.hmac())
                .isEqualTo(
                        Objects.requireNonNull(TestCluster.TOKENS.secret())
                                .hmac(created.tokenId()));
    }

    @Test
    void createsTokenForAnotherOwner() {
        var request =
                new CreateDelegationTokenRequest()
                        .ownerPrincipalType("User")
                        .ownerPrincipalName("cat");

        CreateDelegationTokenResponse created = create(ANN, request);

        assertThat(created.principalName()).isEqualTo("cat");
        assertThat(created.tokenRequesterPrincipalName()).isEqualTo("ann");
        assertThat(token(created).owner()).isEqualTo("User:cat");
        assertThat(token(created).requester()).isEqualTo("User:ann");
        assertThat(renew(CAT, created.hmac(), -1).errorCode()).isZero();
        assertThat(renew(ANN, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code());
    }

    @Test
    void rejectsOwnersAndRenewersThatAreNotUsers() {
        var group = new CreateDelegationTokenRequest();
        group.renewers().add(new CreatableRenewers().principalType("Group").principalName("ops"));
        var untyped = new CreateDelegationTokenRequest().ownerPrincipalName("cat");

        for (var request : List.of(group, untyped.ownerPrincipalType(null))) {
            CreateDelegationTokenResponse rejected = create(ANN, request);
            assertThat(rejected.errorCode()).isEqualTo(ErrorCode.INVALID_PRINCIPAL_TYPE.code());
            assertThat(rejected.hmac()).isEmpty();
        }
        assertThat(cluster.image().tokens()).isEmpty();
    }

    @Test
    void ownerAndRenewersRenewUpToMaxTimestamp() {
        CreateDelegationTokenResponse created = create(-1);
        cluster.advance(500);
        long now = cluster.clock.wallMs();

        assertThat(renew(BEN, created.hmac(), -1).expiryTimestampMs()).isEqualTo(now + EXPIRY_MS);
        assertThat(renew(ANN, created.hmac(), 700).expiryTimestampMs()).isEqualTo(now + 700);
        assertThat(token(created).expirationTimestampMs()).isEqualTo(now + 700);
        assertThat(renew(CAT, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code());
        for (int i = 0; i < 8; i++) {
            cluster.advance(600);
            assertThat(renew(ANN, created.hmac(), -1).errorCode()).isZero();
        }
        cluster.advance(900);
        assertThat(renew(ANN, created.hmac(), -1).expiryTimestampMs())
                .isEqualTo(created.maxTimestampMs());
    }

    @Test
    void expireChangesExpiryOrDeletesToken() {
        CreateDelegationTokenResponse created = create(-1);
        long now = cluster.clock.wallMs();

        assertThat(expire(BEN, created.hmac(), 3_000).expiryTimestampMs()).isEqualTo(now + 3_000);
        assertThat(expire(ANN, created.hmac(), Long.MAX_VALUE).expiryTimestampMs())
                .isEqualTo(created.maxTimestampMs());
        assertThat(expire(CAT, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH.code());
        assertThat(expire(ANN, created.hmac(), -1).expiryTimestampMs()).isEqualTo(now);

        assertThat(cluster.image().tokens()).isEmpty();
        assertThat(expire(ANN, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code());
        assertThat(renew(ANN, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code());
    }

    @Test
    void expiredTokenCannotBeRenewedAndIsDeletedByNextCheck() {
        CreateDelegationTokenResponse created = create(-1);
        cluster.advance(EXPIRY_MS);
        assertThat(renew(ANN, created.hmac(), -1).errorCode()).isZero();
        cluster.advance(EXPIRY_MS + 1);

        assertThat(renew(ANN, created.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_EXPIRED.code());
        assertThat(expire(ANN, created.hmac(), 100).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_EXPIRED.code());
        assertThat(cluster.image().tokens()).hasSize(1);

        cluster.advance(TestCluster.TOKENS.expiryCheckMs());
        assertThat(cluster.image().tokens()).isEmpty();
    }

    @Test
    void tokensSurviveControllerFailover() {
        CreateDelegationTokenResponse first = create(-1);
        CreateDelegationTokenResponse second = create(-1);
        cluster.loseLeadership(2);
        cluster.lead(3);
        expire(ANN, first.hmac(), -1);

        assertThat(renew(ANN, second.hmac(), -1).errorCode()).isZero();
        assertThat(renew(ANN, first.hmac(), -1).errorCode())
                .isEqualTo(ErrorCode.DELEGATION_TOKEN_NOT_FOUND.code());
    }

    /// The images come in any order, because a controller discards its uncommitted changes when it
    /// loses leadership.
    @Test
    void indexFindsTheSameTokenAsAScan() {
        var random = new SplittableRandom(1);
        var hmacs = new ArrayList<byte[]>();
        var images = new ArrayList<ClusterImage>();
        for (int i = 0; i < 8; i++) {
            hmacs.add(create(-1).hmac());
            images.add(cluster.image());
            expire(ANN, hmacs.get(random.nextInt(hmacs.size())), i % 2 == 0 ? -1 : 100 + i);
            images.add(cluster.image());
        }
        TokenSecret secret = Objects.requireNonNull(TestCluster.TOKENS.secret());
        var index = new TokenIndex(secret);
        for (int step = 0; step < 300; step++) {
            ClusterImage image = images.get(random.nextInt(images.size()));
            byte[] hmac = hmacs.get(random.nextInt(hmacs.size()));
            Optional<DelegationToken> scanned =
                    image.tokens().entrySet().stream()
                            .filter(each -> Arrays.equals(secret.hmac(each.getKey()), hmac))
                            .map(Map.Entry::getValue)
                            .findAny();

            assertThat(Optional.ofNullable(index.find(image, hmac))).isEqualTo(scanned);
        }
    }

    @Test
    void rejectsTokenRequestsAtOldMetadataVersion() {
        var old = TestCluster.at(MetadataVersion.V3_6_IV1);

        assertThat(
                        old.call(Apis.CREATE_DELEGATION_TOKEN, new CreateDelegationTokenRequest())
                                .errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(
                        old.call(Apis.RENEW_DELEGATION_TOKEN, new RenewDelegationTokenRequest())
                                .errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(old.image().tokens()).isEmpty();
    }

    @Test
    void disablesTokensWithoutSecret() {
        var control =
                new TokenControl(
                        new TokenSettings(TokenSecret.of(""), 1, 1, 1), new SplittableRandom(1));
        var view = new ClusterView(new ClusterHistory().newest(), cluster.configs);
        var from = new ControllerContext((short) 1, ANN, "", true, false);
        short disabled = ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED.code();

        assertThat(control.create(view, from, new CreateDelegationTokenRequest(), 1).response())
                .returns(disabled, CreateDelegationTokenResponse::errorCode)
                .returns("", CreateDelegationTokenResponse::tokenRequesterPrincipalName);
        assertThat(control.renew(view, from, new RenewDelegationTokenRequest(), 1).response())
                .returns(disabled, RenewDelegationTokenResponse::errorCode);
        assertThat(control.expire(view, from, new ExpireDelegationTokenRequest(), 1).response())
                .returns(disabled, ExpireDelegationTokenResponse::errorCode);
    }
}
