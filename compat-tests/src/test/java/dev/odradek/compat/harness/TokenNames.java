package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Placeholders in transcripts for the IDs and HMACs of delegation tokens, which vary between runs.
/// `<token 1>` is the first token created, `<hmac 1>` is its HMAC, and `<login by token 1>` is a
/// client configuration file that authenticates with it.
public final class TokenNames {
    private static final Pattern CREATED = Pattern.compile("with tokenId : (\\S+)");
    private static final Pattern ROW = Pattern.compile("^<token (\\d+)>\\s+(\\S{88})\\s");
    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d");

    private final Path folder;
    private final Map<String, String> values = new LinkedHashMap<>();
    private int tokenCount;

    /// Creates an empty set of placeholders.
    ///
    /// @param folder the directory for client configuration files
    public TokenNames(Path folder) {
        this.folder = folder;
    }

    /// Adds a placeholder such as `<login of ann>` for a user's client configuration file.
    public TokenNames with(SaslLogin login) {
        values.put("<login of " + login.user() + ">", login.file(folder));
        return this;
    }

    /// Replaces the placeholders in a command with their values.
    public String expand(String command) {
        String expanded = command;
        for (Map.Entry<String, String> named : values.entrySet()) {
            expanded = expanded.replace(named.getKey(), named.getValue());
        }
        return expanded;
    }

    /// Replaces the values in a line of tool output with placeholders, and collapses whitespace.
    public String named(String line) {
        Matcher created = CREATED.matcher(line);
        if (created.find()) {
            tokenCount++;
            values.put("<token " + tokenCount + ">", created.group(1));
        }
        String named = line;
        for (Map.Entry<String, String> each : values.entrySet()) {
            named = named.replace(each.getValue(), each.getKey());
        }
        Matcher row = ROW.matcher(named);
        if (row.find()) {
            String number = row.group(1);
            String hmac = row.group(2);
            var login =
                    new SaslLogin(
                            "SCRAM-SHA-256",
                            Objects.requireNonNull(values.get("<token " + number + ">")),
                            hmac,
                            true);
            values.put("<hmac " + number + ">", hmac);
            values.put("<login by token " + number + ">", login.file(folder));
            named = named.replace(hmac, "<hmac " + number + ">");
        }
        return DATE.matcher(named).replaceAll("<date>").replaceAll("\\s+", " ").strip();
    }
}
