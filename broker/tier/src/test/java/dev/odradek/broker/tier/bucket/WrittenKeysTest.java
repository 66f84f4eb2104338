package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WrittenKeysTest {
    private static List<String> keys(RecordingObjects store, String prefix, String... stored)
            throws StoreException {
        Stream.of(stored).forEach(key -> store.objects.put(key, new byte[1]));
        var keys = new ArrayList<String>();
        new WrittenKeys(store).forEach(prefix, keys::add);
        assertThat(new WrittenKeys(store).first(prefix)).isEqualTo(keys.stream().limit(1).toList());
        return keys;
    }

    @Test
    void findsKeysWhoseLeadingSlashTheStoreHasDropped() throws StoreException {
        var store =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes)
                            throws StoreException {
                        return super.get(key.replaceFirst("^/+", ""), position, sizeBytes);
                    }
                };

        assertThat(
                        keys(
                                store,
                                "/kafka/",
                                "kafka/a.log",
                                "kafka/b.log",
                                "kafka/c.log",
                                "other/d.log"))
                .containsExactly("/kafka/a.log", "/kafka/b.log", "/kafka/c.log");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/kafka/eu/", "//kafka/eu/", "kafka//eu/", "kafka/eu//"})
    void findsKeysInAStoreThatAlsoShortensTheListedPrefix(String prefix) throws StoreException {
        var store =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes)
                            throws StoreException {
                        return super.get(shortened(key), position, sizeBytes);
                    }

                    @Override
                    public List<String> list(String prefix, String after, int limit) {
                        return super.list(shortened(prefix), after, limit);
                    }

                    private static String shortened(String key) {
                        return key.replaceAll("/+", "/").replaceFirst("^/", "");
                    }
                };

        assertThat(keys(store, prefix, "kafka/eu/a.log", "kafka/eu/b.log", "kafka/us/c.log"))
                .containsExactly(prefix + "a.log", prefix + "b.log");
    }

    @Test
    void concludesNothingFromAStoreThatRenamesKeysInAnotherWay() {
        var store =
                new RecordingObjects() {
                    @Override
                    public List<String> list(String prefix, String after, int limit) {
                        return super.list(prefix.replace("./", ""), after, limit);
                    }
                };

        assertThat(failure(Kind.MISCONFIGURED, () -> keys(store, "./kafka/", "kafka/a.log")))
                .contains("key.prefix");
        assertThat(failure(Kind.MISCONFIGURED, () -> new WrittenKeys(store).first("./kafka/")))
                .contains("key.prefix");
    }

    @Test
    void omitsAnotherClustersKeysWithoutTheSlash() throws StoreException {
        assertThat(keys(new RecordingObjects(), "/kafka/", "kafka/a.log")).isEmpty();
        assertThat(keys(new RecordingObjects(), "/kafka/", "kafka/a.log", "/kafka/b.log"))
                .containsExactly("/kafka/b.log");
    }

    @Test
    void concludesNothingFromAnObjectThatIsDeletedMeanwhile() {
        var store =
                new RecordingObjects() {
                    @Override
                    public InputStream get(String key, long position, long sizeBytes)
                            throws StoreException {
                        objects.remove("kafka/a.log");
                        return super.get(key, position, sizeBytes);
                    }
                };

        assertThat(
                        failure(
                                Kind.UNAVAILABLE,
                                () -> keys(store, "/kafka/", "kafka/a.log", "kafka/b.log")))
                .contains("was deleted");
    }
}
