package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MirrorConsoleTest {
    @Test
    void overviewListsOnlyHaltedMirrors(@TempDir Path root) throws Exception {
        TopicMirror copying = TopicMirror.copying("old", Uuid.ZERO, -1, 7, 1);
        TopicMirror halted = copying.halted("a gap");
        RunningNode node = new RunningNode(root);
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        try (node) {
            node.format().start();
            for (String topic : List.of("a", "b")) {
                node.createTopic(
                        topic,
                        1,
                        Map.of(
                                TopicMirror.CONFIG,
                                copying.toString(),
                                TopicMirror.SIZE_LIMIT,
                                "0"));
            }
            node.alterConfig(ConfigResource.Type.TOPIC, "b", TopicMirror.CONFIG, halted.toString());
            node.awaitImage(image -> halted.equals(TopicMirror.of(image, "b")));

            assertThat(browser.awaitOpen().get("overview").at("haltedMirrors"))
                    .isEqualTo(List.of("b"));
        }
    }
}
