package dev.odradek.broker.tier.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Helpers for tests of the built-in store.
public final class BucketFixtures {
    public static final int MIB = 1024 * 1024;

    public interface Call {
        void run() throws Exception;
    }

    private BucketFixtures() {}

    /// Returns an environment with real threads and files.
    public static NodeEnvironment environment() {
        var tasks =
                new ThreadTasks(
                        Clock.system(),
                        (name, failure) -> {
                            throw new AssertionError(name, failure);
                        });
        return new NodeEnvironment(
                Clock.system(), tasks, new HandleCache(new RealDisk(), 16), new SecureRandom());
    }

    /// Converts `name=value` lines to a map. Later lines override earlier ones.
    public static Map<String, String> config(List<String> lines, String... more) {
        var config = new TreeMap<String, String>();
        Stream.concat(lines.stream(), Stream.of(more))
                .map(line -> line.split("=", 2))
                .forEach(pair -> config.put(pair[0], pair[1]));
        return config;
    }

    public static BucketSettings settings(String... lines) {
        return BucketSettings.parse(config(List.of(), lines));
    }

    public static byte[] randomBytes(int sizeBytes) {
        byte[] bytes = new byte[sizeBytes];
        new SplittableRandom(sizeBytes).nextBytes(bytes);
        return bytes;
    }

    public static byte[] readAll(InputStream in) throws IOException {
        try (in) {
            return in.readAllBytes();
        }
    }

    /// Asserts that the call fails with the given kind and a single line, and returns that line.
    public static String failure(Kind kind, Call call) {
        StoreException thrown = catchThrowableOfType(StoreException.class, call::run);
        assertThat(thrown).as("the failure").isNotNull();
        assertThat(thrown.kind()).as(thrown.getMessage()).isEqualTo(kind);
        assertThat(thrown.getMessage()).hasLineCount(1);
        return String.valueOf(thrown.getMessage());
    }
}
