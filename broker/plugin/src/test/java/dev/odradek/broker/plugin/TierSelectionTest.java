package dev.odradek.broker.plugin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TierSelectionTest {
    private static final String CLASS = "remote.log.storage.manager.class.name";
    private static final String PATH = "remote.log.storage.manager.class.path";
    private static final String AIVEN = "io.aiven.kafka.tieredstorage.RemoteStorageManager";

    @TempDir Path dir;

    @Test
    void selectsTheBuiltInStoreAndCatalogByDefault() {
        TierSelection selection = select(Map.of());

        assertThat(selection.store().description()).isEqualTo("the built-in store");
        assertThat(selection.catalogPlugin()).isNull();
    }

    @Test
    void replacesAivensPluginOnlyIfItIsAbsentOrOnRequest() throws IOException {
        Map<String, String> named = Map.of(CLASS, AIVEN, PATH, dir.toString());
        TierSelection.Store absent = select(named).store();
        assertThat(absent.plugin()).isNull();
        assertThat(absent.description()).endsWith("because that plug-in is not installed");

        Path file = dir.resolve(AIVEN.replace('.', '/') + ".class");
        Files.createDirectories(requireNonNull(file.getParent()));
        Files.createFile(file);
        assertThat(select(named).store().description()).isEqualTo("the plug-in " + AIVEN);

        var forced = Map.of(CLASS, AIVEN, PATH, dir.toString(), "odradek.remote.store", "builtin");
        assertThat(select(forced).store().plugin()).isNull();
    }

    @Test
    void neverReplacesAnotherMissingPlugin() {
        ManagerClass plugin = requireNonNull(select(Map.of(CLASS, "a.Missing")).store().plugin());

        assertThatThrownBy(plugin::requireInstalled)
                .hasMessageContaining("a.Missing")
                .hasMessageContaining("add its jar to " + PATH);
    }

    @Test
    void stripsTheConfiguredPrefixes() {
        TierSelection selection =
                select(
                        Map.of(
                                "remote.log.storage.manager.impl.prefix", "store.",
                                "store.a", "1",
                                "rsm.config.b", "2",
                                "rlmm.config.c", "3"));

        assertThat(selection.storeSettings()).isEqualTo(Map.of("a", "1"));
        assertThat(selection.catalogSettings()).isEqualTo(Map.of("c", "3"));
    }

    @Test
    void findsCustomCatalogOnItsClassPathAndPassesItsSettings() throws IOException {
        Files.createFile(Files.createDirectories(dir.resolve("a")).resolve("Catalog.class"));
        String prefix = "remote.log.metadata.manager.";

        TierSelection selection =
                select(
                        Map.of(
                                prefix + "class.name",
                                "a.Catalog",
                                prefix + "class.path",
                                dir.toString(),
                                prefix + "impl.prefix",
                                "catalog.",
                                "catalog.a",
                                "1",
                                "rlmm.config.b",
                                "2"));

        assertThat(requireNonNull(selection.catalogPlugin()).isInstalled()).isTrue();
        assertThat(selection.catalogSettings()).isEqualTo(Map.of("a", "1"));
    }

    private static TierSelection select(Map<String, String> settings) {
        return new TierSelection(ScriptedManagers.config(settings), new Plugins());
    }
}
