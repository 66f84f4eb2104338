package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The code blocks of a page of the manual.
///
/// Blocks in the language `sh` are commands that a test runs. A comment after a command can state
/// its expected output: `# prints nothing`, `# prints "this"`, `# repeat until it prints nothing`,
/// or `# repeat until Name is 0`. A command without such a comment must exit with status 0.
public final class Page {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String FENCE = "```";
    private static final Pattern EXPECTATION =
            Pattern.compile(
                    "(?<command>.+?) +# (?<repeat>repeat until )?(it )?(?:(?<nothing>prints nothing)"
                            + "|prints \"(?<text>.+)\"|(?<name>\\w+) is (?<value>\\d+))");

    /// A fenced code block.
    ///
    /// @param heading the nearest heading above the block
    /// @param language the word after the opening fence, or an empty string
    public record Block(String heading, String language, String text) {}

    private final List<Block> blocks = new ArrayList<>();

    private Page(List<String> lines) {
        String heading = "";
        String language = null;
        var text = new StringBuilder();
        for (String line : lines) {
            if (language == null && line.startsWith(FENCE)) {
                language = line.substring(FENCE.length());
            } else if (language != null && line.equals(FENCE)) {
                blocks.add(new Block(heading, language, text.toString()));
                text.setLength(0);
                language = null;
            } else if (language != null) {
                text.append(line).append('\n');
            } else if (line.startsWith("#")) {
                heading = line.replaceFirst("#+ ", "");
            }
        }
    }

    /// @param name the path of the page below `docs/`, such as `operating/replacing.md`
    public static Page read(String name) throws IOException {
        return read(Home.checkout().resolve("docs").resolve(name));
    }

    public static Page read(Path file) throws IOException {
        return new Page(Files.readAllLines(file));
    }

    /// Checks the output of a command as if it had this comment, which a reader does not need.
    ///
    /// @param command a part of the command's last line that no other line contains
    public Page expecting(String command, String comment) {
        Pattern line = Pattern.compile("(?m)^.*" + Pattern.quote(command) + ".*$");
        assertThat(blocks.stream().flatMap(block -> line.matcher(block.text()).results()))
                .as("lines with " + command)
                .hasSize(1);
        assertThat(command + " # " + comment).matches(EXPECTATION);
        String commented = "$0 # " + Matcher.quoteReplacement(comment);
        blocks.replaceAll(block ->
                new Block(
                        block.heading(),
                        block.language(),
                        line.matcher(block.text()).replaceFirst(commented)));
        return this;
    }

    /// All blocks, in the order of the page.
    public List<Block> blocks() {
        return List.copyOf(blocks);
    }

    /// The headings that have commands directly below them, in the order of the page.
    public Set<String> headings() {
        var headings = new LinkedHashSet<String>();
        for (Block block : blocks) {
            if (block.language().equals("sh")) {
                headings.add(block.heading());
            }
        }
        return headings;
    }

    /// The command blocks below a heading. Fails if there are none.
    public List<String> blocks(String heading) {
        return blocks(heading, "sh");
    }

    /// The blocks of one language below a heading. Fails if there are none.
    public List<String> blocks(String heading, String language) {
        List<String> texts =
                blocks.stream()
                        .filter(block -> block.heading().equals(heading))
                        .filter(block -> block.language().equals(language))
                        .map(Block::text)
                        .toList();
        assertThat(texts).as("%s blocks below \"%s\"", language, heading).isNotEmpty();
        return texts;
    }

    /// Runs the commands of a block, and checks the expected output of each.
    public static void follow(String block, Machine machine) {
        var plain = new StringBuilder();
        for (String line : block.split("\n")) {
            Matcher expectation = EXPECTATION.matcher(line);
            if (expectation.matches()) {
                runPending(plain, machine);
                check(expectation, machine);
            } else {
                plain.append(line).append('\n');
            }
        }
        runPending(plain, machine);
    }

    private static void runPending(StringBuilder commands, Machine machine) {
        if (!commands.isEmpty()) {
            machine.succeeds(commands.toString());
            commands.setLength(0);
        }
    }

    private static void check(Matcher expectation, Machine machine) {
        Predicate<String> expected = expectedOutput(expectation);
        Duration timeout = expectation.group("repeat") == null ? Duration.ZERO : TIMEOUT;
        String command = expectation.group("command");
        String printed =
                Await.within(timeout)
                        .settled(command, () -> machine.type(command).output(), expected);
        assertThat(printed).as(expectation.group()).matches(expected);
    }

    private static Predicate<String> expectedOutput(Matcher expectation) {
        if (expectation.group("nothing") != null) {
            return String::isBlank;
        }
        String text = expectation.group("text");
        if (text != null) {
            return printed -> printed.contains(text);
        }
        String line = "^%s: +%s$".formatted(expectation.group("name"), expectation.group("value"));
        return Pattern.compile(line, Pattern.MULTILINE).asPredicate();
    }
}
