package dev.odradek.broker.console.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.usage.NodeStatus.Software;
import org.junit.jupiter.api.Test;

class ControllerPollTest {
    @Test
    void identifiesOnlyUnknownSoftwareAgainAndNotInEveryPoll() {
        var unknown = new ControllerPoll.Result(new NodeStatus(Software.UNKNOWN, null), 0);
        var known = new ControllerPoll.Result(new NodeStatus(Software.KAFKA, null), 0);

        assertThat(unknown.isReusable(ControllerPoll.IDENTIFY_RETRY_MS - 1)).isTrue();
        assertThat(unknown.isReusable(ControllerPoll.IDENTIFY_RETRY_MS)).isFalse();
        assertThat(known.isReusable(ControllerPoll.IDENTIFY_RETRY_MS)).isTrue();
    }
}
