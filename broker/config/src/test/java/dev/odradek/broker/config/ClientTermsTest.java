package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `ClientErrorsTest` provokes the errors that need no JAAS file and no plug-in.
class ClientTermsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a file with a KafkaServer or internal_client.KafkaServer entry | a file with a KafkaClient entry
                    PLAIN of listener INTERNAL_CLIENT cannot be used               | PLAIN cannot be used
                    the JAAS login of KafkaServer failed                           | the JAAS login failed
                    Listener INTERNAL_CLIENT with GSSAPI failed to log in          | sasl.mechanism=GSSAPI failed to log in
                    listener.name.internal_client.aws_msk_iam.sasl.jaas.config     | sasl.jaas.config
                    """)
    void removesTheListener(String message, String reworded) {
        assertThat(ClientTerms.reword(message)).isEqualTo(reworded);
    }
}
