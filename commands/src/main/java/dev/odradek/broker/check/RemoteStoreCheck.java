package dev.odradek.broker.check;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.plugin.ManagerClass;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.plugin.TierSelection;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.bucket.ProbeObject;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Tests the store of tiered storage, and modifies only a [ProbeObject] in it. A failing store
/// never prevents a start, so nothing here is a problem; [StartCheck] reports invalid settings and
/// classes.
final class RemoteStoreCheck {
    private static final long TIMEOUT_MS = 20_000;

    private interface Call {
        void run() throws StoreException;
    }

    private final NodeEnvironment environment;
    private final Findings findings;

    RemoteStoreCheck(NodeEnvironment environment, Findings findings) {
        this.environment = environment;
        this.findings = findings;
    }

    void run(BrokerConfig config, Plugins plugins) {
        if (!config.isBroker()
                || !config.get(TieredStorageSettings.REMOTE_LOG_STORAGE_SYSTEM_ENABLE)) {
            return;
        }
        try {
            var selection = new TierSelection(config, plugins);
            TierSelection.Store store = selection.store();
            reportSkipped(store.plugin());
            if (store.hasAivenLayout()) {
                test(selection.storeSettings(), store.plugin() != null);
            } else {
                unchecked("its plug-in offers no test");
            }
            reportSkipped(selection.catalogPlugin());
        } catch (InvalidSettingException _) {
            unchecked("its settings are invalid");
        }
    }

    private void reportSkipped(@Nullable ManagerClass plugin) {
        String message = plugin == null ? null : plugin.skipMessage();
        if (message != null) {
            findings.unchecked(Area.SETTINGS, message);
        }
    }

    /// @param standsIn whether the built-in store tests the bucket for Aiven's plug-in
    private void test(Map<String, String> settings, boolean standsIn) {
        try {
            BucketSettings bucket = BucketSettings.parse(settings);
            try (BucketStore store = BucketStores.open(bucket, environment)) {
                if (probe(store)) {
                    findings.unchecked(Area.STORAGE, untested(bucket, standsIn));
                }
            }
        } catch (InvalidSettingException e) {
            if (!standsIn) {
                throw e;
            }
            unchecked("only its plug-in supports its settings");
        }
    }

    private static String untested(BucketSettings bucket, boolean standsIn) {
        if (bucket.s3() == null) {
            return "Real writes to the directory of remote storage, because the check changes no file."
                    + " Its permissions allow writing, reading and deleting";
        }
        String subject =
                standsIn
                        ? "The plug-in's own requests to remote storage, because the built-in"
                                + " store ran the test"
                        : "Multipart uploads to remote storage, because the test object is small";
        return subject + ". Listing, writing, reading and deleting succeeded";
    }

    /// Warns about each operation that fails, and returns whether all succeeded.
    boolean probe(BucketStore store) {
        StoreException access = attempt(store::probe);
        if (access != null) {
            warn("access", access, "can neither copy nor read remote segments", "");
            return false;
        }
        ProbeObject object = store.probeObject(environment.randomId());
        StoreException write = attempt(object::write);
        StoreException read = write == null ? attempt(object::read) : null;
        StoreException list = write == null && read == null ? attempt(object::find) : null;
        // Even a failed write may have created the object.
        StoreException delete = attempt(object::delete);
        String cleanup = ". Delete the test object " + object.name() + " if it remains";
        if (write != null) {
            warn(
                    "write to",
                    write,
                    "its segments stay on the local disk",
                    write.kind() == Kind.UNAVAILABLE ? cleanup : "");
            return false;
        }
        if (read != null) {
            warn("read from", read, "cannot verify or serve remote segments", "");
        }
        if (list != null) {
            warn("list", list, "a restore from the bucket finds no segments", "");
        }
        if (delete != null) {
            warn("delete from", delete, "expired segments stay in the store", cleanup);
        }
        return read == null && list == null && delete == null;
    }

    /// Returns the failure of a call, or null. Each call has a thread of its own, because an
    /// earlier one may still hang.
    private @Nullable StoreException attempt(Call call) {
        var failure = new CompletableFuture<@Nullable StoreException>();
        WorkerPool pool = environment.tasks().pool("remote-store-check", 1);
        Runnable task =
                () -> {
                    try {
                        call.run();
                        failure.complete(null);
                    } catch (StoreException e) {
                        failure.complete(e);
                    }
                };
        try {
            return pool.runAndWait(task, TIMEOUT_MS, () -> false)
                    ? failure.join()
                    : new StoreException(
                            Kind.UNAVAILABLE, "no response within " + TIMEOUT_MS + " ms");
        } finally {
            pool.close(0);
        }
    }

    private void warn(String verb, StoreException failure, String effect, String advice) {
        findings.warning(
                Area.STORAGE,
                "Failed to %s remote storage: %s. The node will start, but %s until this is fixed%s"
                        .formatted(verb, failure.getMessage(), effect, advice));
    }

    private void unchecked(String reason) {
        findings.unchecked(Area.STORAGE, "Access to remote storage, because " + reason);
    }
}
