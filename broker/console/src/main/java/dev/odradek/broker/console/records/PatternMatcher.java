package dev.odradek.broker.console.records;

import dev.odradek.base.text.LinearPattern;
import dev.odradek.base.text.MeteredText;
import dev.odradek.base.text.PatternCost;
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
    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    private final MeteredText text = new MeteredText(this::checkDeadline);
    private final LinearPattern pattern;
    private final Deadline deadline;

    /// See [RequiredTexts].
    private final List<TextMatcher> required;

    private CharBuffer chars = CharBuffer.allocate(0);
    private ByteBuffer source = ByteBuffer.allocate(0);

    /// @throws ConsoleException if the pattern is invalid or too expensive
    PatternMatcher(String regex, boolean matchesCase, Deadline deadline) {
        try {
            this.pattern = LinearPattern.compile(PatternCost.of(regex, !matchesCase));
        } catch (LinearPattern.RejectedException e) {
            throw ConsoleException.badRequest("The RE2 pattern was rejected: " + e.reason());
        }
        this.deadline = deadline;
        this.required =
                RequiredTexts.of(regex).stream()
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
        return pattern.isFoundIn(text.of(chars));
    }

    private boolean mayMatch(byte[] bytes, int from, int until) {
        for (TextMatcher each : required) {
            if (each.isFoundIn(bytes, from, until)) {
                return true;
            }
        }
        return required.isEmpty();
    }

    private void checkDeadline() {
        if (deadline.hasPassed()) {
            throw ConsoleException.badRequest(
                    "The pattern takes too long on these records; simplify it");
        }
    }
}
