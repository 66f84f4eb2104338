package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.RealDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `preallocate` on a real node, because the simulated disk reserves no space.
class PreallocationTest {
    @Test
    void reservesSegmentOfTopicsThatEnableIt(@TempDir Path root) throws Exception {
        Map<String, Object> reserved = new ConcurrentHashMap<>();
        var real = new RealDisk();
        var disk =
                (Disk)
                        Proxy.newProxyInstance(
                                Disk.class.getClassLoader(),
                                new Class<?>[] {Disk.class},
                                (_, method, args) -> {
                                    if (method.getName().equals("reserve")) {
                                        Path file = (Path) args[0];
                                        reserved.put(
                                                file.getName(file.getNameCount() - 2).toString(),
                                                args[1]);
                                    }
                                    try {
                                        return method.invoke(real, args);
                                    } catch (InvocationTargetException e) {
                                        throw e.getCause();
                                    }
                                });

        try (var node =
                new RunningNode(root)
                        .disk(disk)
                        .with("log.preallocate", "true")
                        .with("log.segment.bytes", "2000000")
                        .format()
                        .start()) {
            node.createTopic("on", 1, Map.of());
            node.createTopic("off", 1, Map.of("preallocate", "false"));
            for (String topic : List.of("on", "off")) {
                assertThat(node.produce(topic, 0, 1, null, new byte[1]).errorCode()).isZero();
            }
        }

        assertThat(reserved).isEqualTo(Map.of("on-0", 2_000_000L));
    }
}
