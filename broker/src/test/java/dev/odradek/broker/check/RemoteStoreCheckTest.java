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
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RemoteStoreCheckTest {
    private static final String ROOT = "rsm.config.storage.root";

    @TempDir Path dir;

    @Test
    void leavesOnlyWritesUncheckedIfTheStoreResponds() {
        assertThat(check(ROOT, dir.toString())).startsWith("UNCHECKED Permission to write");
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
        var environment =
                new NodeEnvironment(
                        Clock.system(),
                        new ThreadTasks(Clock.system(), (_, _) -> {}),
                        new HandleCache(new DryRunDisk(_ -> false, _ -> false), 10),
                        new SecureRandom());
        List<Finding> found = new ArrayList<>();

        new RemoteStoreCheck(environment, new Findings(found::add))
                .run(BrokerConfig.of(settings), new Plugins());

        assertThat(found).hasSize(1);
        return found.getFirst().kind() + " " + found.getFirst().message();
    }
}
