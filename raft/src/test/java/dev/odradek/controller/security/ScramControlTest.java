package dev.odradek.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ScramMechanism;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest.ScramCredentialUpsertion;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeUserScramCredentialsRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScramControlTest {
    @ParameterizedTest
    @CsvSource({
        "SHA_256, 1024, 32, NONE",
        "SHA_512, 16, 64, NONE",
        "SHA_256, 1025, 32, UNACCEPTABLE_CREDENTIAL",
        "SHA_256, 16, 0, UNACCEPTABLE_CREDENTIAL",
        "SHA_256, 16, 64, UNACCEPTABLE_CREDENTIAL",
        "SHA_512, 16, 32, UNACCEPTABLE_CREDENTIAL"
    })
    void checksLengthsOfSaltAndSaltedPassword(
            ScramMechanism mechanism, int saltBytes, int passwordBytes, ErrorCode expected) {
        var credential =
                new ScramCredentialUpsertion()
                        .name("ann")
                        .mechanism(mechanism.type())
                        .iterations(ScramMechanism.ITERATIONS_MIN)
                        .salt(new byte[saltBytes])
                        .saltedPassword(new byte[passwordBytes]);
        var request = new AlterUserScramCredentialsRequest().upsertions(List.of(credential));

        var response = TestCluster.fresh().call(Apis.ALTER_USER_SCRAM_CREDENTIALS, request);

        assertThat(response.results().getFirst().errorCode()).isEqualTo(expected.code());
    }

    @Test
    void requestForAllUsersHasAnErrorResponse() {
        var all = new DescribeUserScramCredentialsRequest().users(null);
        ErrorCode denied = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

        assertThat(
                        Apis.DESCRIBE_USER_SCRAM_CREDENTIALS
                                .errorReply(all, (short) 0, denied)
                                .errorCode())
                .isEqualTo(denied.code());
    }
}
