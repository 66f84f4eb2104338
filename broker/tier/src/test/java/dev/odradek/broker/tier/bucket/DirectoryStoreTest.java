package dev.odradek.broker.tier.bucket;

import static dev.odradek.broker.tier.bucket.BucketFixtures.failure;
import static dev.odradek.broker.tier.bucket.BucketFixtures.randomBytes;
import static dev.odradek.broker.tier.bucket.BucketFixtures.readAll;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.tier.bucket.ObjectStore.Content;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.NodeCrashed;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStoreTest extends ObjectStoreContract {
    private static final Path SIMULATED_ROOT = Path.of("/store");

    private final Path root;

    DirectoryStoreTest(@TempDir Path directory) throws IOException {
        root = Files.createDirectory(directory.resolve("root"));
    }

    @Override
    protected ObjectStore store() {
        return new DirectoryStore(new RealDisk(), root);
    }

    @ParameterizedTest
    @ValueSource(strings = {"../outside", "a/../../outside", "", "a/..", "a\0b"})
    void rejectsKeyOutsideTheRoot(String key) {
        assertThat(failure(Kind.MISCONFIGURED, () -> store().put(key, Content.of(new byte[1]))))
                .contains("is not a path below");
        failure(Kind.MISCONFIGURED, () -> store().get(key));
        failure(Kind.MISCONFIGURED, () -> store().delete(List.of(key)));
        assertThat(root.resolveSibling("outside")).doesNotExist();
    }

    @Test
    void rejectsAbsoluteKey() {
        Path outside = root.resolveSibling("outside");

        failure(Kind.MISCONFIGURED, () -> store().put(outside.toString(), Content.of(new byte[1])));
        failure(Kind.MISCONFIGURED, () -> store().list(outside + "/", "", 1));
        assertThat(outside).doesNotExist();
    }

    @Test
    void keepsALinkToADirectoryOnAnotherVolume() throws Exception {
        Files.createSymbolicLink(
                root.resolve("t"), Files.createDirectory(root.resolveSibling("volume")));
        store().put("t/0/a", Content.of(new byte[1]));
        store().put("t/1/a", Content.of(new byte[1]));

        store().delete(List.of("t/0/a"));

        assertThat(store().list("", "", 10)).containsExactly("t/1/a");
    }

    /// An unmounted file system must not look like a store whose objects have been deleted.
    @Test
    void missingRootFailsEveryCall() throws Exception {
        Files.delete(root);

        assertThat(failure(Kind.MISCONFIGURED, () -> store().put("a/b", Content.of(new byte[1]))))
                .contains("rsm.config.storage.root");
        failure(Kind.MISCONFIGURED, () -> store().get("a/b"));
        failure(Kind.MISCONFIGURED, () -> store().delete(List.of("a/b")));
        failure(Kind.MISCONFIGURED, () -> store().list("", "", 1));
        assertThat(root).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void powerCutLeavesTheWholeObjectOrNoneAndDeleteRemovesTheRest(MetadataOrder order)
            throws Exception {
        byte[] bytes = randomBytes(200_000);
        boolean hasReturned = false;
        for (int call = 1; !hasReturned; call++) {
            var disk = new SimDisk(new SplittableRandom(call), new SimClock(), order);
            Disk before = disk.mount();
            before.createDirectories(SIMULATED_ROOT);
            before.syncDirectory(Path.of("/"));
            disk.crashIn(call);
            try {
                new DirectoryStore(before, SIMULATED_ROOT).put("t/0/a", Content.of(bytes));
                hasReturned = true;
                disk.cancelCrash();
            } catch (NodeCrashed _) {
                // The checks below apply to both outcomes.
            }
            disk.cutPower();

            var store = new DirectoryStore(disk.mount(), SIMULATED_ROOT);
            List<String> keys = store.list("", "", 10);
            if (hasReturned || !keys.isEmpty()) {
                assertThat(keys).containsExactly("t/0/a");
                assertThat(readAll(store.get("t/0/a"))).isEqualTo(bytes);
            }
            store.delete(List.of("t/0/a"));
            disk.cutPower();
            assertThat(disk.mount().list(SIMULATED_ROOT)).isEmpty();
        }
    }
}
