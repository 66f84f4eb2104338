package dev.odradek.broker.config.setting;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.LoggableValue;
import dev.odradek.broker.config.Secrets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlTextTest {
    private static final String SETTING = "sasl.oauthbearer.token.endpoint.url";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    https://idp:8443/keys              | https://idp:8443/keys        | https://idp:8443/[hidden]
                    https://u:hush@idp/                | https://[hidden]@idp/        | https://[hidden]@idp/
                    https://u:hu@sh@[::1]:1            | https://[hidden]@[::1]:1     | https://[hidden]@[::1]:1
                    https://u:hu/sh@idp/keys           | https://[hidden]             | https://[hidden]
                    https://u:12/sh@idp/keys           | https://[hidden]             | https://[hidden]
                    https://u:hu sh@idp                | https://[hidden]@idp         | https://[hidden]@idp
                    https://u:hu#sh@idp                | https://[hidden]             | https://[hidden]
                    https://idp/t?client_secret=hush   | https://idp/t?[hidden]       | https://idp/[hidden]?[hidden]
                    https://idp?key=hu@sh              | https://[hidden]             | https://[hidden]
                    https://idp/t&key=hush             | https://idp/t&[hidden]       | https://idp/[hidden]&[hidden]
                    https://idp#hush                   | https://idp#[hidden]         | https://idp#[hidden]
                    jdbc:sqlserver://db;password=hush  | jdbc:sqlserver://db;[hidden] | jdbc:sqlserver://db;[hidden]
                    A_1://:9092,B://u:hush@b:1         | A_1://:9092,B://[hidden]@b:1 | A_1://:9092,B://[hidden]@b:1
                    """)
    void showsOnlyTheLocation(String url, String shown, String origin) {
        for (String text : new String[] {"%s", "From %s: failed", "{\"a\":\"%s\",\"b\":1}"}) {
            assertThat(UrlText.shownIn(text.replace("%s", url)))
                    .isEqualTo(text.replace("%s", shown));
            assertThat(UrlText.originsIn(text.replace("%s", url)))
                    .isEqualTo(text.replace("%s", origin));
        }
        assertThat(UrlText.shownIn(shown)).isEqualTo(shown);
        assertThat(UrlText.originsIn(origin)).isEqualTo(origin);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "u:hush@idp/token",
                "https:/u:hush@idp",
                "idp/token?key=hush",
                "https://idp/token?key=a hush",
                "https://u:1 hush@idp"
            })
    void errorsAndLogsHideTheSecretOfAMalformedUrl(String url) {
        assertThat(InvalidSettingException.of(SETTING, url, "allow " + url).line())
                .contains(SETTING)
                .doesNotContain("hush");
        assertThat(LoggableValue.of(4, "listener.name.a.oauthbearer." + SETTING, url))
                .doesNotContain("hush");
    }

    @Test
    void appliesToMessagesThatOnlyMentionAUrl() {
        String message = "Cannot reach https://idp?key=hush";

        assertThat(new InvalidSettingException(message).line()).doesNotContain("hush");
        assertThat(new Secrets().hide(message)).doesNotContain("hush");
    }

    @Test
    void leavesListenersAndVotersAlone() {
        String message = "A://h:9093, B://${HOST}:x and [C://[::1]:1] are invalid";

        assertThat(UrlText.shownIn(message)).isEqualTo(message);
        assertThat(UrlText.shownIn("A://h:9093, unlike 1@h:9094")).doesNotContain("hidden");
    }
}
