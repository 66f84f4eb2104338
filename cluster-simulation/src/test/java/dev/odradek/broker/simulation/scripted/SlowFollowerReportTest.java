package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.simulation.settings.SettingsFixture;
import dev.odradek.wire.message.Apis;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowFollowerReportTest extends SettingsFixture {
    @Test
    void leaderReportsHeldFollowerToConsole() {
        launch(setup(1, 3, ""));
        createTopic(TOPIC, 1, 2, 3, 1);
        write(1, 1);
        cluster.cut(2, 3);
        write(1, 1);
        assertThat(problems())
                .containsExactly(NodeProblem.of(NodeProblem.Kind.FOLLOWER_SLOW, "follower 3"));

        cluster.reconnect(2, 3);
        run(35_000);
        assertThat(problems()).isEmpty();
    }

    private List<NodeProblem> problems() {
        var response = call(2, Apis.DESCRIBE_LOG_DIRS, NodeReportTag.probe());
        return requireNonNull(NodeReportTag.read(response.unknownTaggedFields())).problems();
    }
}
