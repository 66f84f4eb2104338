package dev.odradek.broker.health;

import dev.odradek.base.text.LogNames;
import dev.odradek.broker.config.setting.Password;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prepares a part of a log file for a bug report.
///
/// Odradek's own messages are kept as [PublicText]. Plug-ins and libraries may log anything, so
/// their entries keep only the time, the level, the logger, and the classes and frames of a stack
/// trace. Text that belongs to no entry is left out.
final class LogExcerpt {
    private static final Pattern HEADER =
            Pattern.compile("\\[\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d,\\d{3}] [A-Z]{4,5} ");
    private static final Pattern LOGGER = Pattern.compile(" \\(([a-z]\\w*+\\.[\\w.$]++)\\)$");

    /// Excludes the adapters of plug-ins, which quote them.
    private static final Pattern OWN_CLASS =
            Pattern.compile("dev\\.odradek\\.(?!broker\\.plugin\\.).*");

    private static final Set<String> OWN_LOGGERS = Set.of(LogNames.STARTUP, LogNames.STATE_CHANGES);

    private static final Pattern FRAME =
            Pattern.compile(
                    "\\t++(?:at (?:[\\w.@-]*+/){0,2}([\\w.$<>/]++)\\([\\w.: ]*+\\)|\\.{3} \\d++ more)");
    private static final Pattern PLATFORM_CLASS = Pattern.compile("(java|jdk|sun|io\\.netty)\\..*");
    private static final Pattern EXCEPTION =
            Pattern.compile(
                    "\\t*+(Caused by: |Suppressed: )?[a-z]\\w*+\\.[\\w.$]+(Exception|Error|Throwable)(?=: |$)");

    private LogExcerpt() {}

    /// @param text may begin and end within an entry
    static String of(String text) {
        List<String> lines = text.lines().toList();
        var kept = new ArrayList<String>();
        int start = nextEntry(lines, 0);
        if (start > 0) {
            kept.add("[%d lines are left out, because they have another format]".formatted(start));
        }
        while (start < lines.size()) {
            int end = nextEntry(lines, start + 1);
            addEntry(lines.get(start), lines.subList(start + 1, end), kept);
            start = end;
        }
        return String.join("\n", kept) + "\n";
    }

    private static int nextEntry(List<String> lines, int from) {
        int index = from;
        while (index < lines.size() && !HEADER.matcher(lines.get(index)).lookingAt()) {
            index++;
        }
        return index;
    }

    private static void addEntry(String first, List<String> rest, List<String> kept) {
        Matcher header = HEADER.matcher(first);
        var _ = header.lookingAt();
        Matcher logger = LOGGER.matcher(first).region(header.end(), first.length());
        boolean hasLogger = logger.find();
        boolean isOwn = hasLogger && isOwnLogger(logger.group(1));
        kept.add(
                header.group()
                        + (isOwn
                                ? PublicText.of(first.substring(header.end(), logger.start()))
                                : Password.HIDDEN)
                        + (hasLogger ? logger.group() : ""));
        boolean hasOwnTrace = isOwn && isOwnTrace(rest);
        for (String line : rest) {
            Matcher exception = EXCEPTION.matcher(line);
            if (FRAME.matcher(line).matches()) {
                kept.add(line);
            } else if (exception.lookingAt()) {
                kept.add(hasOwnTrace ? PublicText.ofOwn(line) : exception.group());
            }
        }
    }

    private static boolean isOwnLogger(String name) {
        return OWN_LOGGERS.contains(name) || OWN_CLASS.matcher(name).matches();
    }

    private static boolean isOwnTrace(List<String> lines) {
        List<String> methods =
                lines.stream()
                        .map(FRAME::matcher)
                        .filter(frame -> frame.matches() && frame.group(1) != null)
                        .map(frame -> frame.group(1))
                        .toList();
        return !methods.isEmpty()
                && methods.stream()
                        .allMatch(
                                OWN_CLASS.asMatchPredicate().or(PLATFORM_CLASS.asMatchPredicate()));
    }
}
