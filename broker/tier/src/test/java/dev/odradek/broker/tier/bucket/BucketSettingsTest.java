package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.MIB;
import static dev.odradek.broker.tier.bucket.BucketFixtures.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BucketSettingsTest {
    private static final String BUCKET = "storage.s3.bucket.name=b";

    private static S3Settings s3(String... more) {
        return Objects.requireNonNull(
                BucketSettings.parse(BucketFixtures.config(List.of(BUCKET), more)).s3());
    }

    private static void open(List<String> lines, String... more) {
        BucketStores.open(
                        BucketSettings.parse(BucketFixtures.config(lines, more)),
                        BucketFixtures.environment())
                .close();
    }

    @Test
    void bucketNameIsEnough() {
        assertThat(settings(BUCKET).chunkBytes()).isEqualTo(4 * MIB);
        assertThat(settings(BUCKET, "broker.id=1", "node.id=1").warnings()).isEmpty();
        assertThat(s3().partBytes()).isEqualTo(128 * MIB);
    }

    @Test
    void timeoutsThatWereChosenForAivensPartSizeKeepIt() {
        assertThat(s3("storage.s3.api.call.attempt.timeout=5000").partBytes()).isEqualTo(25 * MIB);
        assertThat(
                        s3(
                                        "storage.s3.api.call.timeout=5000",
                                        "storage.s3.multipart.upload.part.size=" + 64 * MIB)
                                .partBytes())
                .isEqualTo(64 * MIB);
    }

    @Test
    void backendClassChoosesBetweenBucketAndDirectory() {
        BucketSettings settings =
                settings(
                        BUCKET,
                        "storage.root=/mnt",
                        "storage.backend.class=io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage");

        assertThat(settings.root()).isEqualTo(Path.of("/mnt"));
        assertThat(settings.s3()).isNull();
    }

    @Test
    void reportsIgnoredSettingsWithoutTheirValues() {
        assertThat(
                        settings(
                                        BUCKET,
                                        "fetch.chunk.cache.size=1",
                                        "fetch.manifest.cache.size=2",
                                        "storage.aws.secret.acess.key=made-up")
                                .warnings())
                .containsExactly(
                        "These settings have no effect because the broker has its own read-ahead and caches for remote segments:"
                                + " rsm.config.fetch.chunk.cache.size, rsm.config.fetch.manifest.cache.size",
                        "These settings have no effect because the built-in store does not use them: rsm.config.storage.aws.secret.acess.key");
    }

    @Test
    void stringFormHidesTheKeys() {
        assertThat(
                        s3(
                                "storage.aws.access.key.id=made-up-1",
                                "storage.aws.secret.access.key=made-up-2",
                                "storage.aws.session.token=made-up-3"))
                .asString()
                .doesNotContain("made-up");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    segment.format=iceberg                                     | not Iceberg
                    storage.backend.class=io.aiven.kafka.tieredstorage.storage.gcs.GcsStorage | not Azure, Google Cloud Storage
                    storage.azure.account.key=made-up                          | not Azure
                    storage.root=/mnt                                          | remove one of them
                    chunk.size=0                                               | rsm.config.chunk.size
                    compression.heuristic.enabled=true                         | requires rsm.config.compression.enabled
                    encryption.enabled=true                                    | requires rsm.config.encryption.key.pair.id
                    encryption.enabled=true encryption.key.pair.id=k           | must be listed
                    encryption.key.pairs=k                                     | encryption.key.pairs.k.public.key.file
                    encryption.key.pairs=k encryption.key.pairs.k.public.key.file=f encryption.key.pairs.k.private.key.file=-----BEGIN-made-up | not its content
                    custom.metadata.fields.include=SIZE                        | REMOTE_SIZE, OBJECT_PREFIX, OBJECT_KEY
                    upload.rate.limit.bytes.per.second=1                       | from 1048576
                    storage.s3.bucket.name=s3://b/p                            | must be only the name
                    storage.s3.endpoint.url=localhost:9000                     | must be a URL
                    storage.s3.endpoint.url=http://user:made-up@localhost      | must not contain a user name
                    storage.s3.multipart.upload.part.size=1000                 | at least 5242880
                    storage.s3.sse.kms.key.id=k                                | requires rsm.config.storage.s3.server.side.encryption
                    storage.aws.secret.access.key=made-up                      | must be set together
                    storage.aws.access.key.id=made-up storage.aws.credentials.file=f | Only one source
                    """)
    void rejectsInvalidSettings(String lines, String reason) {
        assertThatThrownBy(() -> s3(lines.split(" ")))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining(reason)
                .hasMessageNotContaining("made-up");
    }

    @Test
    void openingNeedsAStoreAndItsClient(@TempDir Path empty) {
        assertThatThrownBy(() -> open(List.of()))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("no store is configured");
        assertThatThrownBy(() -> open(List.of(BUCKET)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("has no S3 client");
        assertThatThrownBy(() -> S3Module.of(new RealDisk(), empty))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("missing from " + empty);
    }

    @Test
    void openingRejectsUnusableKeyPairs(@TempDir Path directory) throws IOException {
        List<String> lines = Encoding.ENCRYPTED.settings(directory);
        lines.add("storage.root=" + directory);
        Encoding.keyPair(directory, "k2", 2048);
        open(lines);

        Map.of(
                        "missing",
                        "cannot be read",
                        "k1.public",
                        "BEGIN PRIVATE KEY",
                        "k2.private",
                        "do not match")
                .forEach((file, reason) ->
                        assertThatThrownBy(() ->
                                        open(
                                                lines,
                                                "encryption.key.pairs.k1.private.key.file="
                                                        + directory.resolve(file)))
                                .isInstanceOf(InvalidSettingException.class)
                                .hasMessageContaining(reason));
        Encoding.keyPair(directory, "k1", 1024);
        assertThatThrownBy(() -> open(lines)).hasMessageContaining("only 1024 bits");
    }
}
