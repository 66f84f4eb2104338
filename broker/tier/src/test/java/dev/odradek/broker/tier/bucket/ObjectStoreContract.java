package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.MIB;
import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static dev.odradek.broker.tier.bucket.BucketFixtures.randomBytes;
import static dev.odradek.broker.tier.bucket.BucketFixtures.readAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.tier.bucket.ObjectStore.Content;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The behavior of every [ObjectStore].
public abstract class ObjectStoreContract {
    /// Returns the store of the current test, which is initially empty. If it uploads in parts,
    /// they have 5 MiB.
    protected abstract ObjectStore store();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 200_000, 5 * MIB, 5 * MIB + 1})
    void returnsWhatWasPut(int sizeBytes) throws Exception {
        byte[] bytes = randomBytes(sizeBytes);
        store().put("t/0/sized", Content.of(bytes));
        store().put("t/0/streamed", new ByteArrayInputStream(bytes));

        assertThat(Arrays.mismatch(readAll(store().get("t/0/sized")), bytes)).isEqualTo(-1);
        assertThat(Arrays.mismatch(readAll(store().get("t/0/streamed")), bytes)).isEqualTo(-1);
    }

    @Test
    void rangeEndsWithTheObject() throws Exception {
        store().put("a", Content.of(new byte[] {0, 1, 2, 3, 4}));

        assertThat(readAll(store().get("a", 1, 3))).containsExactly(1, 2, 3);
        assertThat(readAll(store().get("a", 0, 100))).containsExactly(0, 1, 2, 3, 4);
        assertThat(readAll(store().get("a", 3, 100))).containsExactly(3, 4);
        assertThat(readAll(store().get("a", 7, 100))).isEmpty();
        assertThat(readAll(store().get("a", 2, 0))).isEmpty();
    }

    @Test
    void deletesObjectsAndIgnoresMissingOnes() throws Exception {
        store().put("t/a", Content.of(new byte[1]));
        store().put("t/b", Content.of(new byte[1]));

        store().delete(List.of("t/a", "t/never", "other/never"));

        assertThat(failure(Kind.NOT_FOUND, () -> store().get("t/a"))).contains("t/a");
        failure(Kind.NOT_FOUND, () -> store().get("t/a", 0, 1));
        assertThat(store().list("", "", 10)).containsExactly("t/b");
    }

    @Test
    void listsInPagesInTheOrderOfTheKeys() throws Exception {
        List<String> keys =
                List.of("p/t-1/x", "p/t.x", "p/t/1/a", "p/t/1/b", "p/t/10/a", "p/t/2/a", "p/t0");
        for (String key : keys.reversed()) {
            store().put(key, Content.of(new byte[1]));
        }
        store().put("q/t", Content.of(new byte[1]));

        for (int i = 0; i < keys.size(); i++) {
            assertThat(store().list("p/", keys.get(i), 2))
                    .isEqualTo(keys.subList(i + 1, Math.min(keys.size(), i + 3)));
        }
        assertThat(store().list("p/", "", 100)).isEqualTo(keys);
        assertThat(store().list("p/t/1", "", 100)).isEqualTo(keys.subList(2, 5));
        assertThat(store().list("none/", "", 100)).isEmpty();
    }

    @Test
    void unreadableContentFailsWithItsOwnErrorAndCreatesNoObject() throws Exception {
        var diskError = new IOException("the disk failed");
        var content =
                new Content() {
                    @Override
                    public long sizeBytes() {
                        return 6 * MIB;
                    }

                    @Override
                    public InputStream open(long position, long sizeBytes) {
                        return new BulkInputStream() {
                            private long next = position;

                            @Override
                            protected int readSome(byte[] target, int at, int lengthBytes)
                                    throws IOException {
                                if (next > 5 * MIB) {
                                    throw diskError;
                                }
                                int count =
                                        (int) Math.min(lengthBytes, position + sizeBytes - next);
                                next += count;
                                return count == 0 ? -1 : count;
                            }
                        };
                    }
                };

        assertThatThrownBy(() -> store().put("a", content)).isSameAs(diskError);
        assertThatThrownBy(() -> store().put("a", content.open(0, 6 * MIB))).isSameAs(diskError);
        failure(Kind.NOT_FOUND, () -> store().get("a"));
    }
}
