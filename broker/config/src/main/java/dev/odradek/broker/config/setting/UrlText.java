package dev.odradek.broker.config.setting;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decides which parts of a URL may be shown: its scheme, host, port and path. Any other part may
/// hold a credential.
///
/// URLs are not parsed by RFC 3986, because error messages quote exactly those that violate it,
/// such as one whose password contains a slash.
public final class UrlText {
    private static final String SCHEME = "[A-Za-z][\\w+.-]*+://";

    /// The rest begins at a query, a fragment or a parameter, even if its `?` was forgotten.
    private static final Pattern PARTS =
            Pattern.compile(
                    "(?s)(?<scheme>"
                            + SCHEME
                            + ")?+(?<user>[^/?#;&=]*@)?+(?<host>[^/?#;&=]*+)"
                            + "(?<path>[^?#;&=]*+)(?<rest>.*)");

    private static final Pattern HOST_AND_PORT =
            Pattern.compile("([\\w.-]*+|\\[[\\p{XDigit}:.]++])(:\\d++)?");

    private static final Pattern START =
            Pattern.compile("(?<![\\w+.-])[\\d_+.-]*+(" + SCHEME + ")");

    /// A URL in a text ends at a space, at the next URL of a list, or at the end of a JSON string.
    private static final Pattern END =
            Pattern.compile("\\s|$|," + SCHEME + "|\\\\?\"(?=[,:}\\]\\s]|$)");

    private UrlText() {}

    /// Returns the value of a setting for a message. Settings other than URLs are unchanged.
    public static String ofSetting(String name, String value) {
        return name.endsWith(".url") ? shown(value) : value;
    }

    /// Returns a URL for the operator. It may be malformed, or a list of URLs.
    public static String shown(Object url) {
        return reduce(url.toString(), true);
    }

    /// Applies [#shown] to each URL in a text.
    public static String shownIn(String text) {
        return replace(text, url -> reduce(url, true));
    }

    /// Like [#shownIn], but also hides paths, which some services use as tokens. Intended for text
    /// that leaves the operator's organization.
    public static String originsIn(String text) {
        return replace(text, url -> reduce(url, false));
    }

    private static String reduce(String url, boolean showsPath) {
        Matcher parts = PARTS.matcher(url);
        var _ = parts.matches();
        String scheme = parts.group("scheme") instanceof String found ? found : "";
        String host = parts.group("host");
        String path = parts.group("path");
        String rest = parts.group("rest");
        // A later @ belongs either to a password, which then precedes it, or to a query, which then
        // continues after it. Neither side is known to be the host.
        if ((path + rest).contains("@") || !(showsPath || HOST_AND_PORT.matcher(host).matches())) {
            return scheme + Password.HIDDEN;
        }
        return scheme
                + (parts.group("user") == null ? "" : Password.HIDDEN + "@")
                + host
                + (showsPath || path.length() <= 1 ? path : "/" + Password.HIDDEN)
                + (rest.isEmpty() ? "" : rest.charAt(0) + Password.HIDDEN);
    }

    private static String replace(String text, UnaryOperator<String> reduce) {
        var result = new StringBuilder();
        int done = 0;
        int lastAt = text.lastIndexOf('@');
        for (Matcher start = START.matcher(text); start.find(done); ) {
            int end = endOf(text, start.end(), lastAt);
            result.append(text, done, start.start(1))
                    .append(reduce.apply(text.substring(start.start(1), end)));
            done = end;
        }
        return result.append(text, done, text.length()).toString();
    }

    /// @param authority the index after the scheme
    /// @param lastAt the index of the last `@` in the text, or -1
    private static int endOf(String text, int authority, int lastAt) {
        int end = endOfWord(text, authority);
        String word = text.substring(authority, end);
        // A password with a space looks like an invalid port.
        boolean continues =
                lastAt > end
                        && !word.contains("@")
                        && !HOST_AND_PORT.matcher(word.split("[/?#;]", 2)[0]).matches();
        return continues ? endOfWord(text, lastAt) : end;
    }

    /// Excludes the punctuation of the surrounding sentence.
    private static int endOfWord(String text, int from) {
        Matcher delimiter = END.matcher(text);
        int end = delimiter.find(from) ? delimiter.start() : text.length();
        // A closing bracket may belong to an IPv6 address.
        String punctuation = text.indexOf('[', from, end) < 0 ? ".,:;')]" : ".,:;')";
        while (end > from && punctuation.indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return end;
    }
}
