package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.text.LinearPattern;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests the texts by which a search rejects records without running its pattern.
class RequiredTextsTest {
    private static final List<String> SYNTAX =
            List.of(
                    "a",
                    "a",
                    "b",
                    "b",
                    "ab",
                    "|",
                    "(",
                    ")",
                    "(",
                    ")",
                    "(?:",
                    "(?i)",
                    "[",
                    "]",
                    "[^",
                    "[ab]",
                    "-",
                    "*",
                    "+",
                    "?",
                    "{0}",
                    "{1,2}",
                    "{01}",
                    "{",
                    "}",
                    ".",
                    "^",
                    "$",
                    "\\",
                    "\\w",
                    "\\x61",
                    "\\Q",
                    "\\E",
                    "[:alpha:]");
    private static final List<String> DATA =
            List.of("a", "a", "b", "b", "A", "|", "]", "[", "(", ")", "{", "}", "-", ".", "\\");

    @Test
    void findsTheLongestTextOfEachAlternative() {
        assertThat(RequiredTexts.of("[a-z]+-4711")).containsExactly("-4711");
        assertThat(RequiredTexts.of("^orders?-\\d{4}")).containsExactly("order");
        assertThat(RequiredTexts.of("\\w+@example\\.com")).containsExactly("@example.com");
        assertThat(RequiredTexts.of("error|fatal.*!")).containsExactly("error", "fatal");
        assertThat(RequiredTexts.of("\\b(?:paid|open)\"")).containsExactly("paid", "open");
        assertThat(RequiredTexts.of("(refunded)?x")).containsExactly("x");
        assertThat(RequiredTexts.of("error|\\d+")).isEmpty();
        assertThat(RequiredTexts.of("(?i)error")).isEmpty();
    }

    @Test
    void neverRejectsDataThatThePatternMatches() {
        var random = new Random(1);
        int checked = 0;
        for (int i = 0; i < 50_000; i++) {
            String pattern = join(random, SYNTAX, random.nextInt(1, 8));
            LinearPattern compiled;
            try {
                compiled = LinearPattern.compile(pattern);
            } catch (LinearPattern.RejectedException _) {
                continue;
            }
            List<String> texts = RequiredTexts.of(pattern);
            for (int j = 0; j < 30 && !texts.isEmpty(); j++) {
                String data = join(random, DATA, random.nextInt(8));
                if (texts.stream().noneMatch(data::contains)) {
                    checked++;
                    assertThat(compiled.isFoundIn(data)).as("%s in %s", pattern, data).isFalse();
                }
            }
        }
        assertThat(checked).isGreaterThan(10_000);
    }

    private static String join(Random random, List<String> parts, int count) {
        var text = new StringBuilder();
        random.ints(count, 0, parts.size()).forEach(i -> text.append(parts.get(i)));
        return text.toString();
    }
}
