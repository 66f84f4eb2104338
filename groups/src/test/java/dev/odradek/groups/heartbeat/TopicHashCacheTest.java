package dev.odradek.groups.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.ScenarioTopics;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopicHashCacheTest {
    private static final Set<String> NAMES = Set.of("a", "b", "missing");

    private final ScenarioTopics topics = new ScenarioTopics();
    private final TopicHashCache hashes = new TopicHashCache();

    @Test
    void cachedHashFollowsTopicChanges() {
        assertCurrent();
        topics.put("a", 3);
        topics.put("b", 1);
        assertCurrent();
        assertCurrent();
        topics.put("a", 4);
        assertCurrent();
        topics.delete("a");
        assertCurrent();
        topics.put("a", 4);
        assertCurrent();
    }

    private void assertCurrent() {
        assertThat(hashes.of(NAMES, topics.view())).isEqualTo(TopicsHash.of(NAMES, topics.view()));
    }
}
