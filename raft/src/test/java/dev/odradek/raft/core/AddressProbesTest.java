package dev.odradek.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import org.junit.jupiter.api.Test;

class AddressProbesTest {
    private final VoterNode voter = voter(2);
    private final QuorumConfig config = QuorumConfigs.defaults(voter(1), true);
    private final StepEffects effects = new StepEffects();
    private final AddressProbes probes =
            new AddressProbes(config, 1, new RequestManager(config, effects), effects);

    @Test
    void warnsOnceAboutVoterThatKeepsFetching() {
        completeProbe(ErrorCode.NETWORK_EXCEPTION);

        probes.onFetch(voter.key(), 1);
        probes.onFetch(voter.key(), 2);

        assertThat(effects.all())
                .singleElement()
                .asString()
                .contains("node2:9093", "cannot be stored");
    }

    @Test
    void doesNotWarnAboutVoterThatWasDown() {
        completeProbe(ErrorCode.NETWORK_EXCEPTION);

        probes.onFetch(voter.key(), config.fetchTimeoutMs());

        assertThat(effects.all()).isEmpty();
        assertThat(probes.hasFailed(voter)).isTrue();
    }

    @Test
    void doesNotWarnAfterSuccess() {
        completeProbe(ErrorCode.NONE);

        probes.onFetch(voter.key(), 1);

        assertThat(effects.all()).isEmpty();
    }

    private void completeProbe(ErrorCode result) {
        probes.start(voter, 0);
        var sent = (Effect.Send) effects.all().getFirst();
        effects.begin();
        probes.onResponse(new RaftEvent.ProbeResponded(sent.to(), sent.number(), result), 0);
    }

    private static VoterNode voter(int id) {
        return VoterNode.ofStatic(id, new QuorumEndpoint("CONTROLLER", "node" + id, 9093));
    }
}
