package dev.odradek.broker.plugin;

import static dev.odradek.broker.plugin.ScriptedManagers.SEGMENT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.SegmentSource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a custom `RemoteStorageManager` as the node's store.
class StorageManagerTest {
    private final ScriptedManagers managers = new ScriptedManagers();

    @AfterEach
    void close() {
        managers.close();
    }

    @Test
    void passesTheFilesOfASegmentAndReturnsCustomMetadata() throws Exception {
        var source =
                new SegmentSource() {
                    @Override
                    public DiskFile records() {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    public byte[] index(IndexType type) {
                        return type.name().getBytes(UTF_8);
                    }

                    @Override
                    public Path recordsPath() {
                        return Path.of("RECORDS");
                    }

                    @Override
                    public @Nullable Path indexPath(IndexType type) {
                        return type == IndexType.TRANSACTION ? null : Path.of(type.name());
                    }
                };

        assertThat(managers.store().copy(SEGMENT, source))
                .isEqualTo(new CustomMetadata(new byte[] {42}));
        assertThat(managers.calls)
                .endsWith(
                        "copy {1=10, 3=15} RECORDS OFFSET TIMESTAMP Optional.empty PRODUCER_SNAPSHOT LEADER_EPOCH");
    }

    @ParameterizedTest
    @CsvSource({
        "inclusive, 0, fetch 7-9",
        "endless, 4, fetch 7-9",
        "exclusive, 4, fetch 7",
        "unsupported, 4, fetch 7"
    })
    void readsExactlyTheRange(String behavior, int unread, String laterFetch) throws Exception {
        SegmentStore store = managers.store();
        managers.script = _ -> behavior;

        assertThat(read(store, 2, 4)).isEqualTo("2345");
        assertThat(managers.calls).endsWith("close stream with " + unread + " unread");
        assertThat(read(store, 7, 3)).isEqualTo("789");
        assertThat(managers.calls).endsWith(laterFetch, "close stream with 0 unread");
    }

    @Test
    void reportsATruncatedObjectAndLeavesTheBufferUnchanged() {
        SegmentStore store = managers.store();
        managers.script = _ -> "short";
        ByteBuf target = Unpooled.buffer();

        assertFails(() -> store.read(SEGMENT, 2, 4, target), Kind.DAMAGED, "ended at byte 5 of 10");
        assertThat(target.readableBytes()).isZero();
    }

    private record Source(DiskFile records, Path recordsPath, String indexes)
            implements SegmentSource {
        @Override
        public byte[] index(IndexType type) {
            return indexes.getBytes(UTF_8);
        }

        @Override
        public @Nullable Path indexPath(IndexType type) {
            return null;
        }
    }

    private static void verify(SegmentStore store, Path path, String records, String indexes)
            throws Exception {
        try (DiskFile file =
                new RealDisk().open(Files.writeString(path, records), Disk.Access.READ)) {
            store.verify(SEGMENT, new Source(file, path, indexes));
        }
    }

    @Test
    void comparesACopyWithItsSource(@TempDir Path directory) throws Exception {
        SegmentStore store = managers.store();
        Path path = directory.resolve("segment");

        verify(store, path, "0123456789", "012");
        assertFails(
                () -> verify(store, path, "0123x56789", "012"), Kind.MISCONFIGURED, "its records");
        assertFails(
                () -> verify(store, path, "0123456789", "0x2"),
                Kind.MISCONFIGURED,
                "its OFFSET index");
    }

    @Test
    void readsEveryIndex() throws Exception {
        SegmentStore store = managers.store();
        for (IndexType type : IndexType.values()) {
            assertThat(store.index(SEGMENT, type)).asString(UTF_8).isEqualTo("012");
            assertThat(managers.calls).endsWith("index " + type, "close stream with 0 unread");
        }
    }

    @Test
    void missingObjectFailsReadsButNotDeletions() throws Exception {
        SegmentStore store = managers.store();
        managers.script = _ -> "missing";

        assertFails(() -> store.index(SEGMENT, IndexType.TRANSACTION), Kind.NOT_FOUND, "orders-3");
        store.delete(SEGMENT);
    }

    @Test
    void describesFailuresOnOneLineWithoutSecrets() {
        SegmentStore store = managers.store();
        failOn(
                "delete",
                new UncheckedIOException("key hush\nfailed", new ConnectException("down")));

        assertFails(
                () -> store.delete(SEGMENT),
                Kind.UNAVAILABLE,
                "key [hidden] failed, caused by java.net.ConnectException: down");
    }

    @Test
    void explainsLinkageErrors() {
        SegmentStore store = managers.store();
        managers.script =
                call -> {
                    if (call.equals("delete")) {
                        throw new NoClassDefFoundError("org/apache/kafka/Removed");
                    }
                    return "";
                };

        assertFails(() -> store.delete(SEGMENT), Kind.MISCONFIGURED, "another Kafka release");
    }

    @Test
    void invalidSettingPreventsTheStart() {
        managers.script = _ -> "invalid";

        assertThatThrownBy(managers::store)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("its configure() failed")
                .hasMessageContaining("Invalid value [hidden] for configuration secret.key");
        assertThat(managers.calls).containsExactly("configure", "close");
    }

    @Test
    void startsWithAnUnreachableStoreAndConfiguresANewInstanceLater() throws Exception {
        failOn("configure", new IllegalArgumentException(new ConnectException("down")));
        SegmentStore store = managers.store();
        assertFails(store::probe, Kind.UNAVAILABLE, "failed to start");

        managers.script = _ -> "";
        managers.skippedMs.set(30_000);
        store.delete(SEGMENT);

        assertThat(managers.calls).startsWith("configure", "close").endsWith("configure", "delete");
    }

    @Test
    void startsAndStopsWhileConfigureHangsAndThenClosesTheInstance() throws Exception {
        var released = new CompletableFuture<String>();
        var closed = new CompletableFuture<Void>();
        managers.script =
                call -> call.equals("close") && closed.complete(null) ? "" : released.join();
        managers.configureWaitMs = 1;

        SegmentStore store = managers.store();
        assertFails(() -> store.delete(SEGMENT), Kind.UNAVAILABLE, "configure() has not returned");
        store.close();

        released.complete("");
        closed.get(1, TimeUnit.MINUTES);
    }

    @Test
    void registersMetricsUnderKafkasNameUntilItIsClosed() throws Exception {
        var beans = ManagementFactory.getPlatformMBeanServer();
        var name =
                new ObjectName("kafka.server:type=plugins,config=manager.class.name,class=Store");

        try (SegmentStore _ = managers.store()) {
            assertThat(beans.getAttribute(name, "objects")).isEqualTo(7);
        }
        assertThat(beans.isRegistered(name)).isFalse();
        assertThat(managers.calls).containsExactly("configure", "close");
    }

    private void failOn(String failingCall, RuntimeException failure) {
        managers.script =
                call -> {
                    if (call.equals(failingCall)) {
                        throw failure;
                    }
                    return "";
                };
    }

    private static String read(SegmentStore store, int position, int sizeBytes)
            throws StoreException {
        ByteBuf target = Unpooled.buffer();
        store.read(SEGMENT, position, sizeBytes, target);
        return target.toString(UTF_8);
    }

    private static void assertFails(ThrowingCallable call, Kind kind, String message) {
        assertThatThrownBy(call)
                .hasNoCause()
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }
}
