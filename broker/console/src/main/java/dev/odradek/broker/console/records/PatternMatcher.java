package dev.odradek.broker.console.records;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import dev.odradek.broker.config.setting.LinearPattern;
import dev.odradek.broker.console.json.ConsoleException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Finds an RE2 pattern in data that is read as UTF-8. RE2 takes linear time, but a large pattern
/// in a large batch can still take minutes, so matching has a deadline.
final class PatternMatcher implements ByteMatcher {
    private static final int READS_PER_DEADLINE_CHECK = 16 * 1024;

    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    private final Text text = new Text();
    private final Matcher matcher;
    private final Deadline deadline;

    /// See [RequiredTexts].
    private final List<TextMatcher> required;

    private CharBuffer chars = CharBuffer.allocate(0);
    private ByteBuffer source = ByteBuffer.allocate(0);

    /// @throws ConsoleException if the pattern is invalid
    PatternMatcher(String pattern, boolean matchesCase, Deadline deadline) {
        if (LinearPattern.isTooRepetitive(pattern)) {
            throw ConsoleException.badRequest(
                    "The pattern has too many nested repetitions; use * or + instead of counts");
        }
        try {
            this.matcher =
                    Pattern.compile(pattern, matchesCase ? 0 : Pattern.CASE_INSENSITIVE)
                            .matcher("");
        } catch (PatternSyntaxException e) {
            throw ConsoleException.badRequest(
                    "The pattern is not valid RE2 syntax: " + e.getDescription());
        }
        this.deadline = deadline;
        this.required =
                RequiredTexts.of(pattern).stream()
                        .map(each -> new TextMatcher(each, matchesCase))
                        .toList();
    }

    /// @throws ConsoleException if the deadline has passed
    @Override
    @SuppressWarnings({"ByteBufferBackingArray", "ReferenceEquality"}) // `source` wraps an array
    public boolean isFoundIn(byte[] bytes, int from, int until) {
        if (!mayMatch(bytes, from, until)) {
            return false;
        }
        if (source.array() != bytes) {
            source = ByteBuffer.wrap(bytes);
        }
        if (chars.capacity() < until - from) {
            chars = CharBuffer.allocate(until - from);
        }
        decoder.reset().decode(source.limit(until).position(from), chars.clear(), true);
        chars.flip();
        return matcher.reset(text).find();
    }

    private boolean mayMatch(byte[] bytes, int from, int until) {
        for (TextMatcher each : required) {
            if (each.isFoundIn(bytes, from, until)) {
                return true;
            }
        }
        return required.isEmpty();
    }

    /// The decoded data. The matcher reads every character through it, which is the only way to
    /// interrupt the matcher.
    private final class Text implements CharSequence {
        private int reads;

        @Override
        public char charAt(int index) {
            if (++reads % READS_PER_DEADLINE_CHECK == 0 && deadline.hasPassed()) {
                throw ConsoleException.badRequest(
                        "The pattern takes too long on these records; simplify it");
            }
            return chars.get(index);
        }

        @Override
        public int length() {
            return chars.limit();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return chars.subSequence(start, end);
        }

        @Override
        public String toString() {
            return chars.toString();
        }
    }
}
