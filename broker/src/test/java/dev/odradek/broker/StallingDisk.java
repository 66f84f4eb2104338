package dev.odradek.broker;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.RealDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// Wraps the real disk so that every operation under one directory can be made to block.
final class StallingDisk implements AutoCloseable {
    /// The calls on an open file that the page cache does not serve.
    private static final Set<String> BLOCKING_FILE_CALLS =
            Set.of("write", "force", "truncate", "load");

    private final Path directory;
    private volatile CompletableFuture<Boolean> resumed = CompletableFuture.completedFuture(true);
    private volatile long residentBytesMax = Long.MAX_VALUE;

    StallingDisk(Path directory) {
        this.directory = directory;
    }

    Disk disk() {
        return intercept(Disk.class, new RealDisk());
    }

    /// Treats larger ranges of the directory's files as absent from the page cache, so that reading
    /// them blocks during a stall.
    void evictRangesOver(long sizeBytes) {
        residentBytesMax = sizeBytes;
    }

    void stall() {
        resumed = new CompletableFuture<>();
    }

    boolean hasBlockedCall() {
        return resumed.getNumberOfDependents() > 0;
    }

    void resume() {
        resumed.complete(true);
    }

    @Override
    public void close() {
        resume();
    }

    private <T> T intercept(Class<T> type, T target) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, args) -> {
                            boolean isEvicted = isEvicted(target, method.getName(), args);
                            if (isEvicted && method.getName().equals("isResident")) {
                                return false;
                            }
                            if (isEvicted || blocks(target, method.getName(), args)) {
                                resumed.join();
                            }
                            try {
                                Object result = method.invoke(target, args);
                                return result instanceof DiskFile file
                                        ? intercept(DiskFile.class, file)
                                        : result;
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }

    private boolean isEvicted(Object target, String method, Object[] args) {
        long sizeBytes =
                switch (method) {
                    case "isResident" -> (Long) args[1];
                    case "read" -> args[0] instanceof ByteBuffer buffer ? buffer.remaining() : 0;
                    default -> 0;
                };
        return sizeBytes > residentBytesMax
                && target instanceof DiskFile file
                && file.path().startsWith(directory);
    }

    private boolean blocks(Object target, String method, Object[] args) {
        return target instanceof DiskFile file
                ? BLOCKING_FILE_CALLS.contains(method) && file.path().startsWith(directory)
                : args[0] instanceof Path path && path.startsWith(directory);
    }
}
