package dev.odradek.broker.s3;

import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.bucket.BucketFixtures;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;

/// Loads the packaged module and its libraries as a broker does.
@Timeout(120)
class S3LoadingIT {
    private final ScriptedServer server = new ScriptedServer();
    private final Properties originalProperties = (Properties) System.getProperties().clone();

    S3LoadingIT() throws IOException {
        System.setProperty("odradek.s3.jars", "target");
    }

    @AfterEach
    void close() throws IOException {
        System.setProperties(originalProperties);
        server.close();
    }

    private BucketStore open(String... more) {
        return BucketStores.open(
                BucketSettings.parse(
                        BucketFixtures.config(TestStores.location(server.port()), more)),
                BucketFixtures.environment());
    }

    /// This is how pods on EKS authenticate. The SDK looks up STS and an HTTP client for it by
    /// name.
    @Test
    void obtainsCredentialsForAWebIdentity(@TempDir Path directory) throws Exception {
        System.setProperty("aws.endpointUrlSts", "http://127.0.0.1:" + server.port());
        System.setProperty("aws.region", "eu-west-1");
        System.setProperty("aws.roleArn", "arn:aws:iam::000000000000:role/made-up");
        System.setProperty(
                "aws.webIdentityTokenFile",
                Files.writeString(directory.resolve("token"), "made-up").toString());
        server.script(exchange ->
                exchange.respond(
                        200,
                        exchange.head().startsWith("get")
                                ? "<ListBucketResult/>"
                                : """
                                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                                <AccessKeyId>made-up-id</AccessKeyId><SecretAccessKey>made-up-secret</SecretAccessKey>
                                <SessionToken>made-up-token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                                </Credentials><AssumedRoleUser><Arn>arn:aws:sts::000000000000:assumed-role/made-up/s</Arn></AssumedRoleUser>
                                </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>\
                                """));

        try (BucketStore store =
                open(
                        "storage.aws.credentials.provider.class="
                                + WebIdentityTokenFileCredentialsProvider.class.getName())) {
            store.probe();
        }

        assertThat(server.requests().getLast())
                .contains(
                        "credential=made-up-id/",
                        "/eu-west-1/s3/",
                        "x-amz-security-token: made-up-token");
    }

    @Test
    void linksACustomProviderFromTheClassPath() throws Exception {
        server.script(exchange -> exchange.respond(200, "<ListBucketResult/>"));

        try (BucketStore store =
                open(
                        "storage.aws.credentials.provider.class="
                                + S3StoreTest.CustomProvider.class.getName())) {
            store.probe();
        }

        assertThat(server.requests())
                .singleElement()
                .asString()
                .contains("credential=" + TestStores.ACCESS_KEY);
    }

    @Test
    void clientThatCannotBeCreatedFailsCallsButNotTheStart() {
        BucketStore store = open("storage.aws.credentials.provider.class=com.example.Missing");

        assertThat(failure(Kind.MISCONFIGURED, store::probe)).contains("com.example.Missing");
        store.close();
        assertThat(failure(Kind.UNAVAILABLE, store::probe)).contains("closed");
    }
}
