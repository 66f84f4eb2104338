package dev.odradek.base.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class BoundedRegexMatcherTest {
    private final BoundedRegexMatcher matcher = new BoundedRegexMatcher();

    @Test
    void interruptsPatternThatBacktracks() {
        Pattern pattern = BoundedRegexMatcher.compile("(.*a){20}b");

        assertThatThrownBy(() -> matcher.matches(pattern, "a".repeat(60)))
                .isInstanceOf(BoundedRegexMatcher.BudgetExceededException.class);
    }

    @Test
    void budgetGrowsWithTheInput() {
        Pattern pattern = BoundedRegexMatcher.compile("a*");

        assertThat(matcher.matches(pattern, "a".repeat(2_000_000))).isTrue();
    }
}
