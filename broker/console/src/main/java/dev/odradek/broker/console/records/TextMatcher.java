package dev.odradek.broker.console.records;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.IntUnaryOperator;

/// Finds a text in UTF-8 or binary data without decoding or copying the data, with Horspool's
/// algorithm ("Practical fast searching in strings", 1980).
final class TextMatcher implements ByteMatcher {
    /// The spellings of the text: as given, and in lower and upper case if case is ignored. A
    /// character is at the same indexes in all of them.
    private final byte[][] spellings;

    /// The index after each character in a spelling.
    private final int[] characterEnds;

    private final int length;

    /// How far the text can move if a byte is under its last position.
    private final int[] shifts = new int[256];

    private final boolean[] isLastByte = new boolean[256];

    /// @param text not empty
    TextMatcher(String text, boolean matchesCase) {
        spellings =
                matchesCase
                        ? new byte[][] {spell(text, each -> each)}
                        : new byte[][] {
                            spell(text, Character::toLowerCase),
                            spell(text, Character::toUpperCase),
                            spell(text, each -> each)
                        };
        length = spellings[0].length;
        characterEnds = text.codePoints().map(each -> utf8(each).length).toArray();
        for (int i = 1; i < characterEnds.length; i++) {
            characterEnds[i] += characterEnds[i - 1];
        }
        Arrays.fill(shifts, length);
        for (int i = 0; i < length; i++) {
            for (byte[] spelling : spellings) {
                if (i == length - 1) {
                    isLastByte[spelling[i] & 0xFF] = true;
                } else {
                    shifts[spelling[i] & 0xFF] = length - 1 - i;
                }
            }
        }
    }

    /// Converts each character, except the few whose other case has a different size in UTF-8.
    private static byte[] spell(String text, IntUnaryOperator convert) {
        var converted = new StringBuilder();
        text.codePoints()
                .forEach(each -> {
                    int other = convert.applyAsInt(each);
                    converted.appendCodePoint(
                            utf8(other).length == utf8(each).length ? other : each);
                });
        return converted.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] utf8(int codePoint) {
        return Character.toString(codePoint).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isFoundIn(byte[] bytes, int from, int until) {
        for (int last = from + length - 1; last < until; ) {
            int value = bytes[last] & 0xFF;
            if (isLastByte[value] && isAt(bytes, last + 1 - length)) {
                return true;
            }
            last += shifts[value];
        }
        return false;
    }

    private boolean isAt(byte[] bytes, int at) {
        int start = 0;
        for (int end : characterEnds) {
            if (!hasCharacter(bytes, at, start, end)) {
                return false;
            }
            start = end;
        }
        return true;
    }

    private boolean hasCharacter(byte[] bytes, int at, int start, int end) {
        for (byte[] spelling : spellings) {
            int i = start;
            while (i < end && bytes[at + i] == spelling[i]) {
                i++;
            }
            if (i == end) {
                return true;
            }
        }
        return false;
    }
}
