package dev.odradek.broker.schema;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prepares Protobuf text for the libraries, some of whose work is quadratic: Wire joins
/// consecutive comments and nested types one by one, and protobuf-java converts integers of any
/// length.
final class ProtoTokens {
    /// The length of a number, or of a type's full name with a leading dot.
    static final int WORD_CHARS_MAX = 2 * SchemaFormat.NAME_CHARS_MAX + 1;

    /// Nested messages, and within them an option whose values nest lists and messages.
    private static final int DEPTH_MAX = 4 * SchemaFormat.DEPTH_MAX;

    private static final String STRING = "\"(?:[^\"\\\\]|\\\\.)*+\"?|'(?:[^'\\\\]|\\\\.)*+'?";

    private static final Pattern WORD = Pattern.compile(STRING + "|(\\w++)", Pattern.DOTALL);

    /// Matches a string, a comment, a bracket, or the sign of an exponent.
    private static final Pattern TOKEN =
            Pattern.compile(
                    STRING
                            + "|//[^\n]*+|/\\*.*?(?:\\*/|\\z)|[\\[\\]{}<>]|(?<=[0-9.][eE])\\+(?=[0-9])",
                    Pattern.DOTALL);

    private ProtoTokens() {}

    /// Replaces comments with spaces, so that errors keep their positions. Also removes the sign in
    /// `1e+30`, which `protoc` writes and Wire rejects.
    ///
    /// @throws DecodingException if the text is nested too deeply
    static String forParser(String text) {
        var prepared = new StringBuilder(text.length());
        int depth = 0;
        int copied = 0;
        for (Matcher tokens = TOKEN.matcher(text); tokens.find(); copied = tokens.end()) {
            String token = tokens.group();
            prepared.append(text, copied, tokens.start()).append(replacement(token));
            switch (token) {
                case "{", "[", "<" -> depth++;
                case "}", "]", ">" -> depth--;
                default -> {}
            }
            if (depth > DEPTH_MAX) {
                throw new DecodingException("it is nested too deeply");
            }
        }
        return prepared.append(text, copied, text.length()).toString();
    }

    /// An unterminated comment is left for the parser to report.
    private static CharSequence replacement(String token) {
        if (token.startsWith("//") || (token.startsWith("/*") && token.indexOf("*/", 2) >= 0)) {
            var spaces = new StringBuilder(token.length());
            token.chars().forEach(each -> spaces.append(each == '\n' ? '\n' : ' '));
            return spaces;
        }
        return token.equals("+") ? "" : token;
    }

    /// @throws DecodingException if a name or a number outside strings is too long
    static void checkWords(String text) {
        WORD.matcher(text).results().forEach(each -> checkLength(each.end(1) - each.start(1)));
    }

    /// @throws DecodingException if a name or a number of this length is too long
    static void checkLength(int chars) {
        if (chars > WORD_CHARS_MAX) {
            throw new DecodingException(
                    "it has a name or a number of more than " + WORD_CHARS_MAX + " characters");
        }
    }
}
