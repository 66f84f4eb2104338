package dev.odradek.broker.tier.bucket;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.node.ModuleClassLoader;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the S3 client in the background, because loading the SDK takes longer than starting the
/// node. Calls wait for the client. If it cannot be created, each call tries again and reports why.
final class LazyS3Store implements ObjectStore {
    private static final Logger log = LoggerFactory.getLogger(LazyS3Store.class);

    private interface Call<T extends @Nullable Object, E extends Exception> {
        T on(ObjectStore store) throws StoreException, E;
    }

    private final ModuleClassLoader loader;
    private final S3Settings settings;
    private final NodeEnvironment environment;
    private final WorkerPool background;
    private final Object creationLock = new Object();
    private volatile @Nullable ObjectStore client;
    private volatile boolean closed;

    private LazyS3Store(
            ModuleClassLoader loader, S3Settings settings, NodeEnvironment environment) {
        this.loader = loader;
        this.settings = settings;
        this.environment = environment;
        this.background = environment.tasks().pool("s3-loader", 1);
    }

    static LazyS3Store start(
            ModuleClassLoader loader, S3Settings settings, NodeEnvironment environment) {
        var store = new LazyS3Store(loader, settings, environment);
        store.background.execute(store::preload);
        return store;
    }

    private void preload() {
        try {
            call(store -> store);
        } catch (StoreException e) {
            log.debug("The next call to the store will retry: {}", e.getMessage());
        }
    }

    /// The SDK finds its HTTP client and credentials providers through the context class loader,
    /// some of them on first use.
    private <T extends @Nullable Object, E extends Exception> T call(Call<T, E> call)
            throws StoreException, E {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return call.on(client());
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private ObjectStore client() throws StoreException {
        synchronized (creationLock) {
            if (closed) {
                throw new StoreException(Kind.UNAVAILABLE, "The S3 client is closed");
            }
            ObjectStore current = client;
            if (current == null) {
                current = create();
                client = current;
                // Closing does not wait for the lock, so it may have missed the new client.
                if (closed) {
                    current.close();
                }
            }
            return current;
        }
    }

    private ObjectStore create() throws StoreException {
        Consumer<String> warnings = log::warn;
        try {
            return (ObjectStore)
                    loader.moduleClass("S3Store")
                            .getConstructor(S3Settings.class, NodeEnvironment.class, Consumer.class)
                            .newInstance(settings, environment, warnings);
        } catch (ReflectiveOperationException | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
            if (cause instanceof StoreException known) {
                throw known;
            }
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    LogText.line("Creating the S3 client failed: " + cause),
                    cause);
        }
    }

    @Override
    public void put(String key, Content content) throws StoreException, IOException {
        this.<@Nullable Void, IOException>call(store -> {
            store.put(key, content);
            return null;
        });
    }

    @Override
    public void put(String key, InputStream content) throws StoreException, IOException {
        this.<@Nullable Void, IOException>call(store -> {
            store.put(key, content);
            return null;
        });
    }

    @Override
    public InputStream get(String key) throws StoreException {
        return call(store -> store.get(key));
    }

    @Override
    public InputStream get(String key, long position, long sizeBytes) throws StoreException {
        return call(store -> store.get(key, position, sizeBytes));
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        this.<@Nullable Void, StoreException>call(store -> {
            store.delete(keys);
            return null;
        });
    }

    @Override
    public void abortUploads(String key) throws StoreException {
        this.<@Nullable Void, StoreException>call(store -> {
            store.abortUploads(key);
            return null;
        });
    }

    @Override
    public List<String> list(String prefix, String after, int limit) throws StoreException {
        return call(store -> store.list(prefix, after, limit));
    }

    @Override
    public void forEachKey(String prefix, Consumer<String> action) throws StoreException {
        this.<@Nullable Void, StoreException>call(store -> {
            store.forEachKey(prefix, action);
            return null;
        });
    }

    /// The class loader stays open, because abandoned calls may still load classes.
    @Override
    public void close() {
        closed = true;
        ObjectStore current = client;
        if (current != null) {
            current.close();
        }
        background.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }
}
