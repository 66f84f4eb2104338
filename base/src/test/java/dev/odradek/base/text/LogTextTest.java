package dev.odradek.base.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LogTextTest {
    @Test
    void quotesPlainText() {
        assertThat(LogText.quoted("rdkafka-1.2")).isEqualTo("\"rdkafka-1.2\"");
    }

    @Test
    void escapesLineBreaksAndControlCharacters() {
        assertThat(LogText.quoted("a\n\u001b[31mFATAL\u2028\"\\"))
                .isEqualTo("\"a\\u000a\\u001b[31mFATAL\\u2028\\\"\\\\\"");
        assertThat(LogText.line("a\r\n\"b\"")).isEqualTo("a\\u000d\\u000a\"b\"");
    }

    @Test
    void truncatesLongText() {
        assertThat(LogText.quoted("x".repeat(1000))).isEqualTo('"' + "x".repeat(128) + "...\"");
    }
}
