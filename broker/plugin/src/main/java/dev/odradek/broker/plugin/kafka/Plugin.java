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

/// An object of a user's class. Whatever it does, it does with its own class loader as that of the
/// thread: Kafka's clients, which it may use, and many libraries look for classes there.
///
/// @param <T> the interface of Kafka's that it implements
final class Plugin<T> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Plugin.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private final PluginClass named;
    private final T object;
    private Runnable forgetMetrics = () -> {};

    /// What the object was told last.
    private Map<String, ?> settings;

    private Plugin(PluginClass named, T object, Map<String, ?> settings) {
        this.named = named;
        this.object = object;
        this.settings = settings;
    }

    /// Makes an object, and tells it the settings if it wants to know them.
    ///
    /// @throws InvalidSettingException when the class is not there, is no such class, or fails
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
                    "must be public and not abstract, with a public constructor without arguments");
        } catch (LinkageError e) {
            throw unloadable(named, e);
        }
    }

    /// Loads a class without making an object of it.
    ///
    /// @throws InvalidSettingException when the class is not there, is no such class, or cannot be
    ///   loaded
    static Class<?> find(PluginClass named, Class<?> type) {
        try {
            Class<?> found = Class.forName(named.name(), false, Plugin.class.getClassLoader());
            if (!type.isAssignableFrom(found)) {
                throw named.refusal("must implement " + type.getName());
            }
            return found;
        } catch (ClassNotFoundException _) {
            throw named.refusal("there is no such class; add its jar to CLASSPATH");
        } catch (LinkageError e) {
            throw unloadable(named, e);
        }
    }

    private static InvalidSettingException unloadable(PluginClass named, LinkageError cause) {
        return named.refusal(
                "cannot be loaded, which may take more jars in CLASSPATH: " + line(cause));
    }

    /// What was thrown and where, without a line break.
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

    /// Why the node cannot start with the object.
    InvalidSettingException refusal(String problem) {
        return named.refusal(problem);
    }

    /// Has the object do something.
    <R> R ask(Function<T, R> question) {
        return amongItsClasses(() -> question.apply(object));
    }

    Class<?> type() {
        return object.getClass();
    }

    /// Whether the object is of another type as well.
    boolean is(Class<?> type) {
        return type.isInstance(object);
    }

    /// Lets the object register its metrics; at most once.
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

    /// Tells the object settings that were changed at run time, if it wants to know them; one
    /// thread at a time.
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
            failed("taking over changed settings", "it goes on with the old ones", e);
        }
    }

    /// Says in one line that the object failed at something, and what comes of it. What fails again
    /// and again is said now and then.
    ///
    /// @param what it did
    /// @param effect for whoever waits for it
    void failed(String what, String effect, Throwable thrown) {
        String begin = named + " failed at " + what;
        failures.error(
                RateLimitedLog.failureKey(begin, thrown),
                () -> begin + ", so " + effect + "; correct the class: " + line(thrown));
    }

    /// Does something as users' classes do it.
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
                            log.warn("Closing {} failed: {}", named, line(e));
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
