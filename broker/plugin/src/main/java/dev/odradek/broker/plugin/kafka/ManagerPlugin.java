package dev.odradek.broker.plugin.kafka;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.ManagerClass;
import dev.odradek.broker.plugin.ManagerContext;
import dev.odradek.broker.plugin.PluginGuard;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A plug-in of tiered storage, whose `configure()` and `close()` may contact its store. They run
/// on a thread of their own, so that an unreachable store prevents neither a start nor a stop. If
/// `configure()` fails, a later call tries again with a new instance.
///
/// Thread-safe.
///
/// @param <T> the Kafka interface that the plug-in implements
final class ManagerPlugin<T> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ManagerPlugin.class);

    private static final long RETRY_MS = 250;
    private static final long RETRY_MAX_MS = 30_000;
    private static final long CLOSE_TIMEOUT_MS = 2_000;

    private final ManagerClass manager;
    private final Class<T> type;
    private final ManagerContext context;
    private final Consumer<Plugin<?>> metering;
    private final ManagerFailures failures;
    private final WorkerPool lifecycle;

    @GuardedBy("this")
    private final ExponentialBackoff backoff = new ExponentialBackoff(RETRY_MS, RETRY_MAX_MS);

    @GuardedBy("this")
    private @Nullable Plugin<T> configured;

    /// The failure of the last attempt; null if none has failed, or another one is running.
    @GuardedBy("this")
    private @Nullable StoreException failure;

    /// The monotonic time at which the running attempt started, or at which the next one may start.
    @GuardedBy("this")
    private long attemptMs;

    @GuardedBy("this")
    private boolean closed;

    private ManagerPlugin(
            ManagerClass manager,
            Class<T> type,
            ManagerContext context,
            Consumer<Plugin<?>> metering) {
        this.manager = manager;
        this.type = type;
        this.context = context;
        this.metering = metering;
        this.failures = new ManagerFailures(manager.pluginClass(), context.settings());
        this.lifecycle = context.tasks().pool("remote-plugin-lifecycle", 1);
    }

    /// Creates the plug-in, and waits for its `configure()` for a bounded time.
    ///
    /// @param metering lets a configured instance register its metrics
    /// @throws InvalidSettingException if the class cannot be used, or rejects its settings
    /// @throws PluginGuard.SkippedException if the plug-in must not run in this process
    static <T> ManagerPlugin<T> open(
            ManagerClass manager,
            Class<T> type,
            ManagerContext context,
            Consumer<Plugin<?>> metering) {
        Plugin<T> first = Plugin.unconfigured(manager.pluginClass(), type, manager.loader());
        var plugin = new ManagerPlugin<>(manager, type, context, metering);
        plugin.startAttempt(first);
        try {
            var _ = plugin.await();
        } catch (StoreException e) {
            if (e.kind() == Kind.MISCONFIGURED) {
                plugin.close();
                throw InvalidSettingException.external(String.valueOf(e.getMessage()));
            }
            log.warn("{}. Remote storage is unavailable until the plug-in starts", e.getMessage());
        }
        return plugin;
    }

    /// Calls the configured instance on the caller's thread.
    ///
    /// @param operation completes "failed to ..."
    <R extends @Nullable Object> R call(String operation, Plugin.Call<T, R> invocation)
            throws StoreException {
        Plugin<T> plugin = instance();
        try {
            return plugin.callChecked(invocation);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failures.of(operation, e);
        } catch (Exception | Error e) {
            throw failures.of(operation, e);
        }
    }

    ManagerFailures failures() {
        return failures;
    }

    private synchronized Plugin<T> instance() throws StoreException {
        if (failure != null && !closed && context.clock().monotonicMs() >= attemptMs) {
            startAttempt(null);
        }
        return await();
    }

    /// @param created the instance to configure, or null for a new one
    private synchronized void startAttempt(@Nullable Plugin<T> created) {
        failure = null;
        attemptMs = context.clock().monotonicMs();
        lifecycle.execute(() -> configure(created));
    }

    private synchronized Plugin<T> await() throws StoreException {
        while (true) {
            if (closed) {
                throw failures.of(Kind.UNAVAILABLE, "respond", "the node is shutting down");
            } else if (configured != null) {
                return configured;
            } else if (failure != null) {
                throw failure;
            }
            long leftMs = attemptMs + context.configureWaitMs() - context.clock().monotonicMs();
            if (leftMs <= 0) {
                throw failures.of(Kind.UNAVAILABLE, "start", "its configure() has not returned");
            }
            try {
                TimeUnit.MILLISECONDS.timedWait(this, leftMs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw failures.of("start", e);
            }
        }
    }

    private void configure(@Nullable Plugin<T> created) {
        Plugin<T> plugin = created;
        try {
            if (plugin == null) {
                plugin = Plugin.unconfigured(manager.pluginClass(), type, manager.loader());
            }
            plugin.configure(context.settings());
            metering.accept(plugin);
            if (onConfigured(plugin)) {
                return;
            }
        } catch (Exception | Error e) {
            onFailure(failures.ofStart(e));
        }
        if (plugin != null) {
            plugin.close();
        }
    }

    /// @return false if the instance is no longer needed
    private synchronized boolean onConfigured(Plugin<T> plugin) {
        configured = closed ? null : plugin;
        notifyAll();
        return !closed;
    }

    private synchronized void onFailure(StoreException cause) {
        failure = cause;
        attemptMs = context.clock().monotonicMs() + backoff.onFailure();
        notifyAll();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            notifyAll();
            Plugin<T> plugin = configured;
            configured = null;
            if (plugin != null) {
                lifecycle.execute(plugin::close);
            }
        }
        lifecycle.close(CLOSE_TIMEOUT_MS);
    }
}
