package dev.odradek.broker.health;

import dev.odradek.broker.config.Secrets;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.UrlText;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prepares one of Odradek's own messages for a bug report. Its wording is harmless, but it may
/// quote a URL, a value, or the exception of a plug-in or a library.
///
/// The end of a quoted value or exception is unknown, so the rest of its line is hidden.
final class PublicText {
    private static final Pattern INVALID_VALUE =
            Pattern.compile("(?<=Invalid value )(?!for configuration ).*(?= for configuration )");

    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?<![\\w.-])([\\w.-]++) ?= ?(?=(\\S*+))");

    /// A config in the JSON of the audit log, under its own name or as the `value` of a change.
    private static final Pattern JSON_CONFIG =
            Pattern.compile("\"(value|[\\w-]++\\.[\\w.-]++)\":\"((?:[^\"\\\\]|\\\\.)*+)");

    private static final Pattern SCALAR = Pattern.compile("-?[\\d.]*|true|false");

    /// A field such as `leaderEpoch`, unlike a setting, a JVM option or an environment variable.
    private static final Pattern FIELD = Pattern.compile("[a-z][A-Za-z]*");

    /// The beginning of an exception's message, unless it is from Odradek or the operating system.
    private static final Pattern FOREIGN_MESSAGE =
            Pattern.compile(
                    "(?<![\\w.$])(?!dev\\.odradek\\.|java\\.nio\\.|java\\.lang\\.OutOfMemoryError"
                            + "|java\\.net\\.(Bind|Connect|NoRouteToHost|Socket|SocketTimeout)Ex)"
                            + "[a-z]\\w*+\\.[\\w.$]+(Exception|Error|Throwable): "
                            + "(?!No space left on device|Disk quota exceeded|Input/output error"
                            + "|Read-only file system|Too many open files|Broken pipe)");

    private PublicText() {}

    static String of(String line) {
        Matcher foreign = FOREIGN_MESSAGE.matcher(line);
        return ofOwn(foreign.find() ? line.substring(0, foreign.end()) + Password.HIDDEN : line);
    }

    /// Like [#of], for a line whose exception is known to come from Odradek's own code.
    static String ofOwn(String line) {
        String text = UrlText.originsIn(INVALID_VALUE.matcher(line).replaceAll(Password.HIDDEN));
        text =
                JSON_CONFIG
                        .matcher(text)
                        .replaceAll(config -> Matcher.quoteReplacement(shown(config)));
        for (Matcher each = ASSIGNMENT.matcher(text); each.find(); ) {
            if (!isHarmless(each.group(1), each.group(2).replaceFirst("[.,:;)}]{1,3}$", ""))) {
                return text.substring(0, each.end()) + Password.HIDDEN;
            }
        }
        return text;
    }

    private static String shown(MatchResult config) {
        String name = config.group(1);
        String value = config.group(2);
        boolean isScalar = name.equals("value") && SCALAR.matcher(value).matches();
        return "\"%s\":\"%s".formatted(name, isScalar ? value : PublicSettings.value(name, value));
    }

    private static boolean isHarmless(String name, String value) {
        return FIELD.matcher(name).matches()
                ? !Secrets.isSecret(name)
                : PublicSettings.value(name, value).equals(value);
    }
}
