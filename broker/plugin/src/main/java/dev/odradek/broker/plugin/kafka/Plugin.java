package dev.odradek.broker.plugin.kafka;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.plugin.PluginClass;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Reconfigurable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An instance of a plug-in class. Every call to it runs with the plug-in class loader as the
/// thread's context class loader, because Kafka's clients and many other libraries that it may use
/// look for classes there.
///
/// @param <T> the Kafka interface that it implements
final class Plugin<T> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Plugin.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private final PluginClass named;
    private final T object;
    private Runnable forgetMetrics = () -> {};

    /// The settings last passed to the instance.
    private Map<String, ?> settings;

    private Plugin(PluginClass named, T object, Map<String, ?> settings) {
        this.named = named;
        this.object = object;
        this.settings = settings;
    }

    /// Creates an instance, and configures it if it is `Configurable`.
    ///
    /// @throws InvalidSettingException if the class is missing, has the wrong type, or fails
    static <T> Plugin<T> make(PluginClass named, Class<T> type, Map<String, ?> settings) {
        return amongItsClasses(() -> {
            var plugin = new Plugin<>(named, type.cast(create(named, type)), settings);
            if (plugin.object instanceof Configurable configurable) {
                try {
                    configurable.configure(new HashMap<>(settings));
                } catch (RuntimeException | LinkageError e) {
                    plugin.close();
                    throw named.refusal("its configure() failed: " + line(e));
                }
            }
            return plugin;
        });
    }

    private static Object create(PluginClass named, Class<?> type) {
        Class<?> found = find(named, type);
        try {
            return found.getConstructor().newInstance();
        } catch (InvocationTargetException e) {
            throw named.refusal("its constructor failed: " + line(e));
        } catch (ReflectiveOperationException _) {
            throw named.refusal(
                    "must be public and not abstract, with a public no-argument constructor");
        } catch (LinkageError e) {
            throw unloadable(named, e);
        }
    }

    /// Loads a class without instantiating it.
    ///
    /// @throws InvalidSettingException if the class is missing, has the wrong type, or cannot be
    ///   loaded
    static Class<?> find(PluginClass named, Class<?> type) {
        try {
            Class<?> found = Class.forName(named.name(), false, Plugin.class.getClassLoader());
            if (!type.isAssignableFrom(found)) {
                throw named.refusal("must implement " + type.getName());
            }
            return found;
        } catch (ClassNotFoundException _) {
            throw named.refusal("the class was not found; add its jar to CLASSPATH");
        } catch (LinkageError e) {
            throw unloadable(named, e);
        }
    }

    private static InvalidSettingException unloadable(PluginClass named, LinkageError cause) {
        return named.refusal(
                "cannot be loaded; a dependency may be missing from CLASSPATH: " + line(cause));
    }

    /// Describes a throwable and where it was thrown, on one line.
    static String line(Throwable thrown) {
        Throwable cause = thrown.getCause();
        boolean wraps =
                thrown instanceof InvocationTargetException
                        || thrown instanceof ExceptionInInitializerError;
        if (wraps && cause != null) {
            return line(cause);
        }
        StackTraceElement[] trace = thrown.getStackTrace();
        return thrown.toString().replaceAll("\\s*\\R\\s*", " ")
                + (trace.length == 0 ? "" : ", at " + trace[0]);
    }

    /// Returns the exception for a problem with this plug-in that prevents startup.
    InvalidSettingException refusal(String problem) {
        return named.refusal(problem);
    }

    /// Calls the instance with the plug-in class loader as the context class loader.
    <R> R ask(Function<T, R> question) {
        return amongItsClasses(() -> question.apply(object));
    }

    Class<?> type() {
        return object.getClass();
    }

    /// Whether the instance also implements `type`.
    boolean is(Class<?> type) {
        return type.isInstance(object);
    }

    /// Lets the instance register its metrics. Called at most once.
    void meter(Metering metering, String role) {
        forgetMetrics =
                ask(asked -> {
                    try {
                        return metering.offer(named, asked, role);
                    } catch (RuntimeException | LinkageError e) {
                        throw named.refusal("its withPluginMetrics() failed: " + line(e));
                    }
                });
    }

    /// Passes a dynamic config update to the instance, if it is `Reconfigurable` and one of its
    /// settings changed. Called by one thread at a time.
    void reconfigure(Map<String, String> changed) {
        if (!(object instanceof Reconfigurable reconfigurable)) {
            return;
        }
        try {
            var _ =
                    ask(_ -> {
                        boolean isNews =
                                reconfigurable.reconfigurableConfigs().stream()
                                        .anyMatch(name ->
                                                !Objects.equals(
                                                        changed.get(name), settings.get(name)));
                        if (isNews) {
                            reconfigurable.validateReconfiguration(new HashMap<>(changed));
                            reconfigurable.reconfigure(new HashMap<>(changed));
                            settings = changed;
                        }
                        return true;
                    });
        } catch (RuntimeException | LinkageError e) {
            failed("reconfiguration", "it keeps its previous settings", e);
        }
    }

    /// Logs a failure of the plug-in and its consequence on one line. Repeated failures are
    /// rate-limited.
    ///
    /// @param what the operation that failed; completes "failed during"
    /// @param effect the consequence; completes "so"
    void failed(String what, String effect, Throwable thrown) {
        String begin = named + " failed during " + what;
        failures.error(
                RateLimitedLog.failureKey(begin, thrown),
                () -> begin + ", so " + effect + ". Fix the plug-in: " + line(thrown));
    }

    /// Runs `work` with the plug-in class loader as the thread's context class loader.
    static <R> R amongItsClasses(Supplier<R> work) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(Plugin.class.getClassLoader());
        try {
            return work.get();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() {
        forgetMetrics.run();
        if (object instanceof AutoCloseable closeable) {
            var _ =
                    ask(_ -> {
                        try {
                            closeable.close();
                        } catch (Exception | LinkageError e) {
                            log.warn("Failed to close {}: {}", named, line(e));
                        }
                        return true;
                    });
        }
    }

    @Override
    public String toString() {
        return named.toString();
    }
}
