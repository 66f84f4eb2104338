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
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Tests the store of tiered storage without modifying it. A failing store never prevents a start,
/// so nothing here is a problem; [StartCheck] reports invalid settings and classes.
final class RemoteStoreCheck {
    private static final long TIMEOUT_MS = 20_000;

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
        try (SegmentStore store = BucketStores.open(BucketSettings.parse(settings), environment)) {
            probe(store);
        } catch (InvalidSettingException e) {
            if (!standsIn) {
                throw e;
            }
            unchecked("only its plug-in supports its settings");
        }
    }

    private void probe(SegmentStore store) {
        var failure = new CompletableFuture<@Nullable String>();
        WorkerPool pool = environment.tasks().pool("remote-store-check", 1);
        Runnable call =
                () -> {
                    try {
                        store.probe();
                        failure.complete(null);
                    } catch (StoreException e) {
                        failure.complete(e.getMessage());
                    }
                };
        String reason =
                pool.runAndWait(call, TIMEOUT_MS, () -> false)
                        ? failure.join()
                        : "no response within " + TIMEOUT_MS + " ms";
        pool.close(0);
        if (reason == null) {
            findings.unchecked(
                    Area.STORAGE,
                    "Permission to write to and delete from remote storage, because the test would"
                            + " modify it. Listing and reading it succeeded");
        } else {
            findings.warning(
                    Area.STORAGE,
                    "Failed to access remote storage: "
                            + reason
                            + ". The node will start, but can neither copy nor read remote segments"
                            + " until this is fixed");
        }
    }

    private void unchecked(String reason) {
        findings.unchecked(Area.STORAGE, "Access to remote storage, because " + reason);
    }
}
