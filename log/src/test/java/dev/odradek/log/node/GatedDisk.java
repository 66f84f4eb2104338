package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileSystemFlush;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Blocks chosen calls to a disk and its files until the test releases them.
final class GatedDisk {
    private final Disk disk;
    private final Semaphore arrivals = new Semaphore(0);
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile BiPredicate<String, Path> blocks = (_, _) -> false;

    GatedDisk(Disk target) {
        this.disk = gated(Disk.class, target, null);
    }

    Disk disk() {
        return disk;
    }

    /// @param calls selects the calls to block by method name and file
    void block(BiPredicate<String, Path> calls) {
        blocks = calls;
    }

    /// Waits until `count` more calls are blocked.
    void awaitBlocked(int count) throws InterruptedException {
        assertThat(arrivals.tryAcquire(count, 30, TimeUnit.SECONDS))
                .as("%d calls are blocked", count)
                .isTrue();
    }

    void release() {
        released.countDown();
    }

    private <T> T gated(Class<T> type, T target, @Nullable Path file) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    Path path =
                            arguments != null && arguments[0] instanceof Path first ? first : file;
                    if (path != null && blocks.test(method.getName(), path)) {
                        arrivals.release();
                        released.await();
                    }
                    Object result = invoke(method, target, arguments);
                    return switch (result) {
                        case DiskFile opened -> gated(DiskFile.class, opened, path);
                        case FileSystemFlush fileSystem ->
                                gated(FileSystemFlush.class, fileSystem, path);
                        case null, default -> result;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(Method method, Object target, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
