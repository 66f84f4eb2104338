package dev.odradek.broker.config;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Rewords the errors of the listener that [ClientSecurity] defines, so that they name only what a
/// client's properties contain. The TLS, JAAS, Kerberos and OAuth code that creates those errors
/// serves listeners too, and would otherwise need two wordings for each of them.
public final class ClientTerms {
    private record Rule(Pattern pattern, String replacement) {
        Rule(String regex, String replacement) {
            this(Pattern.compile(regex), replacement);
        }
    }

    private static final String LISTENER = "[Ll]istener " + ClientSecurity.LISTENER;
    private static final String PREFIX = ClientSecurity.LISTENER.toLowerCase(Locale.ROOT) + "\\.";

    /// Applied in this order.
    private static final List<Rule> RULES =
            List.of(
                    new Rule("listener\\.name\\." + PREFIX + "\\S*?(?=sasl\\.|ssl\\.)", ""),
                    new Rule("KafkaServer or " + PREFIX + "KafkaServer", "KafkaClient"),
                    new Rule("JAAS login of \\S*KafkaServer", "JAAS login"),
                    new Rule(LISTENER + " with (\\S+?)(?=:?\\s)", "sasl.mechanism=$1"),
                    new Rule(" (for|of|on|to) " + LISTENER, ""),
                    new Rule(" to other nodes", ""),
                    new Rule("\\b([Tt]his) node\\b", "$1 client"));

    private ClientTerms() {}

    public static String reword(String message) {
        String text = message;
        for (Rule rule : RULES) {
            text = rule.pattern.matcher(text).replaceAll(rule.replacement);
        }
        return text;
    }
}
