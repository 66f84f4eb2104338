package dev.odradek.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class FetchKeyTest {
    /// Without an order, a hash table searches all keys of a bucket.
    @Test
    void ordersKeysWhoseHashCodesCollide() {
        var keys =
                List.of(
                        new FetchKey(Uuid.ZERO, "Aa", 0),
                        new FetchKey(Uuid.ZERO, "BB", 0),
                        new FetchKey(new Uuid(1, 1), "Aa", 0),
                        new FetchKey(Uuid.ZERO, "A`", 31));

        assertThat(new TreeSet<>(keys)).hasSameSizeAs(keys);
    }
}
