package dev.odradek.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Blocks one call to a disk or to one of its files until the test lets it continue.
public final class DiskGate {
    private final AtomicReference<@Nullable String> blockedMethod = new AtomicReference<>();
    private final Semaphore arrived = new Semaphore(0);
    private final Semaphore opened = new Semaphore(0);
    private final AtomicBoolean fails = new AtomicBoolean();

    /// Wraps a disk so that its calls pass through this gate.
    public Disk around(Disk disk) {
        return wrap(Disk.class, disk);
    }

    /// Starts `work` on another thread, and returns when it is blocked in a call of `method`.
    public <T extends @Nullable Object> CompletableFuture<T> blockIn(
            String method, Supplier<T> work) throws InterruptedException {
        blockedMethod.set(method);
        var result = CompletableFuture.supplyAsync(work, Thread.ofPlatform().daemon()::start);
        assertThat(arrived.tryAcquire(60, TimeUnit.SECONDS)).as("reached %s", method).isTrue();
        return result;
    }

    /// Lets the blocked call continue.
    public void open() {
        opened.release();
    }

    /// Fails the blocked call as if its file had been closed.
    public void fail() {
        fails.set(true);
        open();
    }

    private <T> T wrap(Class<T> type, T target) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    String blocked = blockedMethod.get();
                    if (method.getName().equals(blocked)
                            && blockedMethod.compareAndSet(blocked, null)) {
                        arrived.release();
                        opened.acquire();
                        if (fails.getAndSet(false)) {
                            throw new ClosedChannelException();
                        }
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof DiskFile file
                                ? wrap(DiskFile.class, file)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
