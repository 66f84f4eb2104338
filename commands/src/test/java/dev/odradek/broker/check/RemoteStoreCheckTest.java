package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.DryRunDisk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStore;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.bucket.DirectoryStore;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.store.StoreException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemoteStoreCheckTest {
    private static final String ROOT = "rsm.config.storage.root";

    @TempDir Path dir;

    private final NodeEnvironment environment =
            new NodeEnvironment(
                    Clock.system(),
                    new ThreadTasks(Clock.system(), (_, _) -> {}),
                    new HandleCache(new DryRunDisk(_ -> false, _ -> false), 10),
                    new SecureRandom());
    private final List<Finding> found = new ArrayList<>();

    @Test
    void rehearsesTheWriteToADirectory() {
        assertThat(check(ROOT, dir.toString())).startsWith("UNCHECKED Real writes");
        assertThat(dir).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "put, MISCONFIGURED, write to, false",
        "put, UNAVAILABLE, write to, true",
        "get, MISCONFIGURED, read from, false",
        "delete, MISCONFIGURED, delete from, true"
    })
    void namesTheFailedOperationAndAlwaysTriesToDelete(
            String failing, StoreException.Kind kind, String verb, boolean mayRemain) {
        var directory = new DirectoryStore(environment.disk(), dir);
        var calls = new CopyOnWriteArrayList<String>();
        InvocationHandler faults =
                (_, method, arguments) -> {
                    calls.add(method.getName());
                    if (method.getName().equals(failing)) {
                        throw new StoreException(kind, "the cause");
                    }
                    return method.invoke(directory, arguments);
                };
        var objects =
                (ObjectStore)
                        Proxy.newProxyInstance(
                                ObjectStore.class.getClassLoader(),
                                new Class<?>[] {ObjectStore.class},
                                faults);

        try (BucketStore store =
                BucketStores.over(objects, BucketSettings.parse(Map.of()), environment)) {
            assertThat(new RemoteStoreCheck(environment, new Findings(found::add)).probe(store))
                    .isFalse();
            assertThat(calls).endsWith("delete");
        }

        assertThat(found).extracting(Finding::kind).containsExactly(Finding.Kind.WARNING);
        String message = found.getFirst().message();
        assertThat(message).startsWith("Failed to " + verb + " remote storage: the cause");
        assertThat(message.contains("Delete the test object odradek-check-")).isEqualTo(mayRemain);
    }

    @Test
    void warnsAboutAStoreThatFails() {
        assertThat(check(ROOT, dir.resolve("unmounted").toString()))
                .startsWith("WARNING Failed to access remote storage")
                .contains("unmounted is not a directory", "The node will start");
    }

    @Test
    void doesNotRepeatTheProblemOfInvalidSettings() {
        assertThat(check("rsm.config.chunk.size", "0"))
                .isEqualTo("UNCHECKED Access to remote storage, because its settings are invalid");
    }

    @Test
    void doesNotTestTheStoreOfAnUnknownPlugin() {
        assertThat(check("remote.log.storage.manager.class.name", "java.lang.String"))
                .isEqualTo(
                        "UNCHECKED Access to remote storage, because its plug-in offers no test");
    }

    /// Returns the only finding.
    private String check(String setting, String value) {
        var settings = new HashMap<>(QuickStart.properties(dir, List.of()));
        settings.put("remote.log.storage.system.enable", "true");
        settings.put(setting, value);

        new RemoteStoreCheck(environment, new Findings(found::add))
                .run(BrokerConfig.of(settings), new Plugins());

        assertThat(found).hasSize(1);
        return found.getFirst().kind() + " " + found.getFirst().message();
    }
}
