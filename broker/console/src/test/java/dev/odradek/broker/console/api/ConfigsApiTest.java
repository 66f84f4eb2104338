package dev.odradek.broker.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigsApiTest {
    @ParameterizedTest
    @ValueSource(strings = {"https://app:se/cret@idp/keys", "https://idp/keys?client_secret=cret"})
    void hidesUrlWithCredentials(String url) {
        assertThat(item(url)).contains("\"sensitive\":true").doesNotContain("cret");
    }

    @Test
    void showsOtherUrl() {
        assertThat(item("https://idp/keys")).contains("\"sensitive\":false", "https://idp/keys");
    }

    private static String item(String url) {
        return ConfigsApi.item(
                        new DescribeConfigsResourceResult()
                                .name("sasl.oauthbearer.jwks.endpoint.url")
                                .value(url))
                .toText();
    }
}
