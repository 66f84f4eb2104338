package dev.odradek.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.check.BrokenInvariantException;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class HandleCacheTest {
    @TempDir private Path directory;
    private final HandleCache cache = new HandleCache(new RealDisk(), 4);

    @Test
    void leasesShareOneOpenFile() throws IOException {
        FileLease first = cache.lease(directory.resolve("f"));
        FileLease second = cache.lease(directory.resolve("f"));

        assertThat(first.file()).isSameAs(second.file());
        first.release();
        second.release();
    }

    /// Uses more files than the cache holds. Each has a size that no other has had.
    @Test
    void leaseIsOfTheFileThatHasThePathNow() throws IOException {
        var random = new Random(1);
        for (int step = 1; step <= 500; step++) {
            Path path = directory.resolve("f" + random.nextInt(6));
            Path other = directory.resolve("f" + random.nextInt(6));
            if (!Files.exists(path)) {
                assertThatThrownBy(() -> cache.leaseExisting(path))
                        .isInstanceOf(NoSuchFileException.class);
                Files.write(path, new byte[step]);
            } else if (random.nextInt(10) == 0) {
                Files.delete(path);
                cache.invalidate(path);
            } else if (random.nextInt(10) == 0) {
                Files.move(path, other, StandardCopyOption.REPLACE_EXISTING);
                cache.invalidate(path);
                cache.invalidate(other);
            } else {
                FileLease lease = cache.leaseExisting(path);
                assertThat(lease.file().sizeBytes()).isEqualTo(Files.size(path));
                lease.release();
            }
        }
        cache.close();
    }

    @Test
    void invalidatedFileStaysOpenUntilLastRelease() throws IOException {
        Path path = directory.resolve("f");
        FileLease lease = cache.lease(path);

        cache.invalidate(path);
        lease.file().write(ByteBuffer.wrap(new byte[] {1}), 0);
        lease.release();

        assertThatThrownBy(() -> lease.file().sizeBytes())
                .isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void closesAllIdleFilesOnEvictionOrClose() throws IOException {
        List<DiskFile> files = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            FileLease lease = cache.lease(directory.resolve("f" + i));
            files.add(lease.file());
            lease.release();
        }
        cache.close();

        long open = files.stream().filter(HandleCacheTest::isOpen).count();
        assertThat(open).isZero();
        assertThat(cache.size()).isZero();
    }

    @Test
    void doubleReleaseBreaksInvariant() throws IOException {
        Path path = directory.resolve("f");
        FileLease lease = cache.lease(path);
        cache.invalidate(path);
        lease.release();

        assertThatThrownBy(lease::release).isInstanceOf(BrokenInvariantException.class);
        assertThatThrownBy(lease::retain).isInstanceOf(BrokenInvariantException.class);
    }

    @Test
    void leavesEvictedFilesOfAnotherDirectoryToItsWorkers() throws IOException {
        Path other = Files.createDirectory(directory.resolve("other"));
        Path own = Files.createDirectory(directory.resolve("own"));
        var otherWork = new ArrayList<Runnable>();
        var ownWork = new ArrayList<Runnable>();
        cache.closeWith(other, otherWork::add);
        cache.closeWith(own, ownWork::add);
        List<DiskFile> others = use(other, 4);

        List<DiskFile> owned = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            owned.addAll(use(own, 8));
        }

        assertThat(others).allMatch(HandleCacheTest::isOpen);
        assertThat(ownWork).isEmpty();
        assertThat(otherWork).hasSize(1);
        otherWork.getFirst().run();
        assertThat(Stream.concat(others.stream(), owned.stream()).distinct())
                .filteredOn(HandleCacheTest::isOpen)
                .hasSize(4);
    }

    @Test
    void leavesTheLastCloseOnAnEventLoopToTheWorkers() throws Exception {
        var work = new ArrayList<Runnable>();
        cache.closeWith(directory, work::add);
        FileLease lease = cache.lease(directory.resolve("f"));
        cache.invalidate(directory.resolve("f"));

        TestLoopThread.run(true, lease::release);

        assertThat(isOpen(lease.file())).isTrue();
        work.forEach(Runnable::run);
        assertThat(isOpen(lease.file())).isFalse();
    }

    @Test
    @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void blockedOpenHoldsNoLockAndIsNotCachedAfterInvalidation() throws Exception {
        Path path = directory.resolve("f");
        var entered = new CompletableFuture<Boolean>();
        var resumed = new CompletableFuture<Boolean>();
        InvocationHandler blocksOnce =
                (_, method, arguments) -> {
                    Object result = method.invoke(new RealDisk(), arguments);
                    if (entered.complete(true)) {
                        resumed.join();
                    }
                    return result;
                };
        var disk =
                (Disk)
                        Proxy.newProxyInstance(
                                Disk.class.getClassLoader(),
                                new Class<?>[] {Disk.class},
                                blocksOnce);
        try (var blocking = new HandleCache(disk, 4)) {
            var late = new FutureTask<>(() -> blocking.lease(path));
            Thread.ofPlatform().daemon().start(late);
            entered.join();

            Files.move(path, directory.resolve("f.deleted"));
            blocking.invalidate(path);
            resumed.complete(true);
            late.get().release();

            assertThat(isOpen(late.get().file())).isFalse();
            assertThat(blocking.size()).isZero();
        }
    }

    @Test
    void defaultCapacityDependsOnFileLimitAndHeap() {
        long gib = 1L << 30;
        assertThat(OpenFileLimit.cachedFilesMax(1_024, gib)).isEqualTo(512);
        assertThat(OpenFileLimit.cachedFilesMax(100_000, gib)).isEqualTo(33_333);
        assertThat(OpenFileLimit.cachedFilesMax(1_000_000, gib / 4)).isEqualTo(16_384);
        assertThat(OpenFileLimit.cachedFilesMax(1_000_000, gib / 64)).isEqualTo(3_000);
    }

    private List<DiskFile> use(Path parent, int count) throws IOException {
        var files = new ArrayList<DiskFile>();
        for (int i = 0; i < count; i++) {
            FileLease lease = cache.lease(parent.resolve("f" + i));
            files.add(lease.file());
            lease.release();
        }
        return files;
    }

    private static boolean isOpen(DiskFile file) {
        return file.channel() != null && file.channel().isOpen();
    }
}
