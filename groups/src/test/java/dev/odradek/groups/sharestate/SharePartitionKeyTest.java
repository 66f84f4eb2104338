package dev.odradek.groups.sharestate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SharePartitionKeyTest {
    private static final int KEYS = Boolean.getBoolean("thorough") ? 100_000 : 20_000;

    private static final String TOPIC_ID = "AAAAAAAAAAEAAAAAAAAAAg";
    private static final String[] PARTS = {
        "", "g", " ", ":", ":", TOPIC_ID, TOPIC_ID, "0", "7", "-1", "x", "99999999999"
    };

    /// Parses the text with Kafka's class and formats it again. Returns null if Kafka rejects the
    /// text.
    private static @Nullable String parseWithKafka(String text) {
        try {
            return org.apache.kafka.server.share.SharePartitionKey.getInstance(text)
                    .asCoordinatorKey();
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    @Test
    void parsesKeysLikeKafka() {
        var random = new Random(Long.getLong("seed", 1));
        int read = 0;
        for (int run = 0; run < KEYS; run++) {
            var text = new StringBuilder();
            for (int i = 1 + random.nextInt(6); i > 0; i--) {
                text.append(PARTS[random.nextInt(PARTS.length)]);
            }
            SharePartitionKey key = SharePartitionKey.parse(text.toString());
            assertThat(key == null ? null : key.toString())
                    .as(text.toString())
                    .isEqualTo(parseWithKafka(text.toString()));
            read += key == null ? 0 : 1;
        }
        assertThat(read).isPositive();
    }
}
