package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.RemoveRaftVoterResponse;
import org.junit.jupiter.api.Test;

class NotControllerErrorsTest {
    @Test
    void voterChangesThatReachAFormerLeaderAreSentAgain() {
        short error = ErrorCode.NOT_LEADER_OR_FOLLOWER.code();

        assertThat(NotControllerErrors.isPresentIn(new AddRaftVoterResponse().errorCode(error)))
                .isTrue();
        assertThat(NotControllerErrors.isPresentIn(new RemoveRaftVoterResponse().errorCode(error)))
                .isTrue();
        assertThat(NotControllerErrors.isPresentIn(new AddRaftVoterResponse())).isFalse();
    }
}
