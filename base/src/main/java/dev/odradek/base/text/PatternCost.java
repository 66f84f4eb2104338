package dev.odradek.base.text;

import java.util.ArrayDeque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Estimates what RE2/J needs to compile and match a regular expression. A compilation cannot be
/// interrupted, and some expressions of a few kilobytes take minutes or exhaust the heap.
///
/// The estimate takes linear time, and errs on the high side. The constants were measured with
/// RE2/J 1.9 on the slowest expressions known, which `LinearPatternTest` lists.
public final class PatternCost {
    /// Allows a list of topics of the 32 KB that a request can carry.
    private static final int MICROS_MAX = 1_000_000;

    private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");

    /// The end of a range that may span most of Unicode.
    private static final Pattern WIDE_RANGE = Pattern.compile("-(?:[^\\x00-\\x{7FF}]|\\\\x\\{)");

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*+i");

    /// The parser copies the rest of the expression, or the ranges that it has collected, up to
    /// once for each character.
    private static final int COPIES_PER_MICRO = 2_000;

    /// A class such as `\pL` expands to this many ranges, and so does a wide range that ignores
    /// case.
    private static final int RANGES_PER_TABLE = 700;

    private static final int UNICODE_CLASS_MICROS = 200;

    /// To ignore the case of a range, the parser visits each of its code points.
    private static final int FOLDED_RANGE_MICROS = 2_500;

    private static final int INSTRUCTIONS_PER_MICRO = 5;

    private final String regex;
    private final boolean ignoresCase;
    private final double instructions;
    private final double micros;
    private final long widthPerChar;

    private PatternCost(String regex, boolean ignoresCase) {
        var counter = new InstructionCounter(regex);
        long classes = unicodeClasses(regex);
        long folded =
                ignoresCase || IGNORES_CASE.matcher(regex).find()
                        ? WIDE_RANGE.matcher(regex).results().count()
                        : 0;
        double length = regex.length();
        this.regex = regex;
        this.ignoresCase = ignoresCase;
        this.instructions = counter.count();
        this.micros =
                length * (length + RANGES_PER_TABLE * (classes + folded)) / COPIES_PER_MICRO
                        + UNICODE_CLASS_MICROS * classes
                        + FOLDED_RANGE_MICROS * folded
                        + instructions / INSTRUCTIONS_PER_MICRO;
        this.widthPerChar =
                counter.hasCountedGroup ? (long) instructions : counter.countedCharacters;
    }

    public static PatternCost of(String regex) {
        return of(regex, false);
    }

    public static PatternCost of(String regex, boolean ignoresCase) {
        return new PatternCost(regex, ignoresCase);
    }

    /// Counts the classes such as `\pL`, each of which gets its own table of ranges.
    public static long unicodeClasses(String regex) {
        return UNICODE_CLASS.matcher(regex).results().count();
    }

    String regex() {
        return regex;
    }

    boolean ignoresCase() {
        return ignoresCase;
    }

    /// Returns an upper bound for the size of the compiled pattern.
    public double instructions() {
        return instructions;
    }

    /// Returns the approximate time of the compilation, in microseconds.
    public double micros() {
        return micros;
    }

    /// Whether [LinearPattern] rejects the expression for the time of its compilation.
    public boolean isTooSlow() {
        return micros > MICROS_MAX;
    }

    /// Returns how many of the copies that counts create can become active with each character of a
    /// text. A match takes time for each active instruction at each character.
    public long widthPerChar() {
        return widthPerChar;
    }

    /// Counts the instructions of an expression, in which RE2/J expands `x{n}` to `n` copies of
    /// `x`. The count means nothing for an invalid expression, which fails before it is expanded.
    private static final class InstructionCounter {
        /// The start and the end of a program, a group or an alternative, or a loop.
        private static final int OVERHEAD = 3;

        private static final Pattern COUNT =
                Pattern.compile("\\{(0|[1-9]\\d{0,8})(?:,(0|[1-9]\\d{0,8})?)?}");
        private static final Pattern FLAGS = Pattern.compile("\\(\\?[imsU-]*+\\)");
        private static final Pattern GROUP_START =
                Pattern.compile("\\((?:\\?[imsU-]*+:|\\?P?<\\w*+>)?");
        private static final Pattern ASSERTION = Pattern.compile("[$^]|\\\\[bBAz]");
        private static final Pattern QUOTATION = Pattern.compile("(?s)\\\\Q(.*?)(?:\\\\E|\\z)");

        /// A member of a character class that cannot start a range.
        private static final Pattern SET =
                Pattern.compile("(?s)\\[:\\^?[a-z]++:]|\\\\[dDsSwW]|\\\\[pP](?:\\{[^}]*+}?|.)");

        private static final Pattern CHARACTER =
                Pattern.compile("(?s)\\\\x\\{[^}]*+}?|\\\\x..|\\\\[0-7]{1,3}|\\\\?.");
        private static final Pattern RANGE_DASH = Pattern.compile("-(?=[^]])");

        private final String regex;
        private final Matcher token;
        private int position;

        /// The instructions that precede each open group in its enclosing group.
        private final ArrayDeque<Double> enclosing = new ArrayDeque<>();

        /// The instructions of the innermost open group so far.
        private double size = OVERHEAD;

        /// The instructions of the part to which a repetition would apply.
        private double last;

        /// The position of the previous token if it matches exactly one character, or else -1.
        private int characterAt = -1;

        /// The counts after a single character or class, each of which activates one more copy with
        /// each character. That excludes `^[a-z]{1,255}`, which starts only once.
        private long countedCharacters;

        /// Whether a count follows a part that may match the empty string, or contain other counts.
        private boolean hasCountedGroup;

        InstructionCounter(String regex) {
            this.regex = regex;
            this.token = COUNT.matcher(regex);
        }

        double count() {
            while (position < regex.length()) {
                readToken();
            }
            return size + enclosing.stream().mapToDouble(each -> each).sum();
        }

        private void readToken() {
            int start = position;
            int operandAt = characterAt;
            characterAt = -1;
            if (skip(FLAGS)) {
                return;
            }
            if (skip(GROUP_START)) {
                enclosing.push(size);
                size = OVERHEAD;
                last = 0;
            } else if (!enclosing.isEmpty() && skip(')')) {
                double group = size;
                size = enclosing.pop();
                add(group);
            } else if (skip('|')) {
                size += OVERHEAD;
                last = 0;
            } else if (skip('*') || skip('+') || skip('?')) {
                replaceLast(last + OVERHEAD);
            } else if (skip(COUNT)) {
                int required = Integer.parseInt(token.group(1));
                int most = token.group(2) == null ? required : Integer.parseInt(token.group(2));
                int optional = Math.max(0, most - required);
                replaceLast(Math.max(1, required + optional) * last + optional + OVERHEAD);
                if (operandAt < 0) {
                    hasCountedGroup = true;
                } else if (operandAt != 1 || !regex.startsWith("^")) {
                    countedCharacters++;
                }
            } else if (skip(QUOTATION)) {
                token.group(1).chars().forEach(_ -> add(1));
            } else if (skip(ASSERTION)) {
                add(1);
            } else {
                skipAtom();
                add(1);
                characterAt = start;
            }
        }

        private void skipAtom() {
            if (!skip('[')) {
                var _ = skip(SET) || skip(CHARACTER);
                return;
            }
            skip('^');
            // The first member may be a closing bracket.
            do {
                if (!skip(SET) && skip(CHARACTER) && skip(RANGE_DASH)) {
                    skip(CHARACTER);
                }
            } while (position < regex.length() && !skip(']'));
        }

        private void add(double instructions) {
            size += instructions;
            last = instructions;
        }

        private void replaceLast(double instructions) {
            // The cap keeps the sums finite.
            double capped = Math.min(instructions, Integer.MAX_VALUE);
            size += capped - last;
            last = capped;
        }

        private boolean skip(char expected) {
            boolean isNext = position < regex.length() && regex.charAt(position) == expected;
            position += isNext ? 1 : 0;
            return isNext;
        }

        private boolean skip(Pattern expected) {
            boolean isNext =
                    token.usePattern(expected).region(position, regex.length()).lookingAt();
            position = isNext ? token.end() : position;
            return isNext;
        }
    }
}
