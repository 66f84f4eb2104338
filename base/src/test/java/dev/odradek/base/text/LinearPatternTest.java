package dev.odradek.base.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The timeout only turns a compilation that never returns into a failure.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LinearPatternTest {
    static List<Arguments> expensivePatterns() {
        String repetitions = "too many repetitions";
        String expensive = "too expensive to compile";
        return List.of(
                argumentSet("nested counts", "((a{1000}){1000}){1000}", repetitions),
                argumentSet("many counts", "a{0,1000}".repeat(3_000), repetitions),
                argumentSet("counts after flags", "a{1000}(?i){1000}", repetitions),
                argumentSet("counts after an empty quotation", "a{1000}\\Q\\E{1000}", repetitions),
                argumentSet("a range up to a bracket", "[A-[:alpha:](a{999}){999}]", repetitions),
                argumentSet("merged Unicode classes", "\\pL|".repeat(8_000), expensive),
                argumentSet(
                        "letters merged into Unicode classes",
                        "\\pL|".repeat(500) + "a|".repeat(14_000),
                        expensive),
                argumentSet("folded ranges", "(?i)" + "[B-\\x{1E942}]".repeat(2_000), expensive),
                argumentSet("literal folded ranges", "(?si)" + "[B-\uFF3A]".repeat(999), expensive),
                argumentSet("a long literal", "a".repeat(100_000), expensive));
    }

    @ParameterizedTest
    @MethodSource("expensivePatterns")
    void rejectsExpensivePattern(String regex, String reason) {
        assertThatThrownBy(() -> LinearPattern.compile(regex))
                .isInstanceOf(LinearPattern.RejectedException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void countsFoldedRangesIfTheCallerIgnoresCase() {
        String regex = "[B-\\x{1E942}]".repeat(500);

        assertThat(LinearPattern.compile(regex).matches("B".repeat(500))).isTrue();
        assertThatThrownBy(() -> LinearPattern.compile(PatternCost.of(regex, true)))
                .hasMessageContaining("too expensive");
    }

    @Test
    void acceptsLongAndRepetitivePatterns() {
        assertThat(matches("orders\\.eu|".repeat(2_900) + "x", "orders.eu")).isTrue();
        assertThat(matches("([a-z]{1,63}\\.){1,10}[a-z]{1,249}", "orders.eu")).isTrue();
        assertThat(matches("([0-9a-f]{4}-){3}x|".repeat(100) + "y", "1a2b-3c4d-5e6f-x")).isTrue();
        assertThat(matches("(?i)" + "\\p{L}[а-я]".repeat(50), "aЯ".repeat(50))).isTrue();
    }

    /// RE2/J 1.8 never finishes this compilation.
    @Test
    void ignoresCaseInRangeWithAsymmetricLetters() {
        assertThat(matches("(?i)orders-[a-z\\x{80}-\\x{FFFF}]+", "ORDERS-\u1C80")).isTrue();
    }

    static List<Arguments> deeplyRecursivePatterns() {
        return List.of(
                argumentSet("a large count", ".{0,1000}"),
                argumentSet("nested loops", "a" + "*(?i)".repeat(6_000)),
                argumentSet("nested groups", "(".repeat(10_000) + "a" + ")?".repeat(10_000)),
                argumentSet("optional parts", "(?:(?:a?){1000}){30}"),
                argumentSet("the most assertions", "(?:^{1000}){240}a"));
    }

    @ParameterizedTest
    @MethodSource("deeplyRecursivePatterns")
    void resultDoesNotDependOnTheStack(String regex) {
        LinearPattern pattern = onSmallStack(() -> LinearPattern.compile(regex));

        assertThat(onSmallStack(() -> pattern.matches("a"))).isTrue();
        assertThat(onSmallStack(() -> pattern.matches("\n"))).isFalse();
        assertThat(onSmallStack(() -> pattern.isFoundIn("a\n"))).isTrue();
    }

    @Test
    void meteredTextInterruptsMatchThatOverflowsTheStack() {
        var text =
                new MeteredText(() -> {
                    throw new IllegalStateException("interrupted");
                });
        LinearPattern pattern = LinearPattern.compile("(?:^{1000}){240}a*");

        assertThatThrownBy(() -> onSmallStack(() -> pattern.matches(text.of("a".repeat(1_000)))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("interrupted");
    }

    @Test
    void meteredTextInterruptsMatch() {
        var text =
                new MeteredText(() -> {
                    throw new IllegalStateException("interrupted");
                });
        LinearPattern pattern = LinearPattern.compile("b");

        assertThat(pattern.isFoundIn(text.of("ab"))).isTrue();
        assertThatThrownBy(() -> pattern.isFoundIn(text.of("a".repeat(1_000))))
                .hasMessage("interrupted");
    }

    @ParameterizedTest
    @CsvSource({"a+b*, 0", "^[a-z]{9}, 0", "[a-z]{9}, 1", "^.{9}x{9}\\d{9}, 2", "\\x{41}[{1}], 0"})
    void eachCountedCharacterWidensAMatchUnlessItIsAnchored(String regex, long widthPerChar) {
        assertThat(PatternCost.of(regex).widthPerChar()).isEqualTo(widthPerChar);
    }

    @ParameterizedTest
    @ValueSource(strings = {"^(a?){9}", "^{9}", "\\b{9}", "a?(?i){9}", "a?\\Q\\E{9}"})
    void countedGroupMayActivateAllInstructionsAtOnce(String regex) {
        assertThat(PatternCost.of(regex).widthPerChar())
                .isGreaterThanOrEqualTo(LinearPattern.compile(regex).size());
    }

    @Test
    void estimateBoundsTheSizeOfEveryValidPattern() {
        String[] parts =
                """
                a b . ^ $ | * + ? ( ( ( ) ) ) (?: (?i) (?s: (?P<n> (?<m> [ [ [^ ] ] - : [:alpha:] \
                { } , {0} {7} {9} {9,} {0,} {0,9} {3,8} {007} \\ \\Q \\E \\d \\pL \\p{Greek} \\x28 \
                \\x{29} \\135 \\b \uD83D\uDE00\
                """
                        .split(" ");
        var random = new Random(1);
        int valid = 0;
        for (int i = 0; i < 100_000; i++) {
            var regex = new StringBuilder();
            random.ints(1 + random.nextInt(12), 0, parts.length)
                    .forEach(part -> regex.append(parts[part]));
            try {
                int size = Pattern.compile(regex.toString()).programSize();
                assertThat(PatternCost.of(regex.toString()).instructions())
                        .as("%s", regex)
                        .isGreaterThanOrEqualTo(size);
                valid++;
            } catch (PatternSyntaxException _) {
                // The estimate must still not fail.
                assertThat(PatternCost.of(regex.toString()).micros()).isFinite();
            }
        }
        assertThat(valid).isGreaterThan(10_000);
    }

    /// The stack is below a quarter of the default size, or glibc could reuse one of that size.
    private static <T> T onSmallStack(Supplier<T> call) {
        return LargeStack.call(200 << 10, call);
    }

    private static boolean matches(String regex, String text) {
        return LinearPattern.compile(regex).matches(text);
    }
}
