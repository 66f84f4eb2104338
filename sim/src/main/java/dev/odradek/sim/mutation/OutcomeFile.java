package dev.odradek.sim.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/// The outcomes of one sample, so that an interrupted run can continue. Each line has a mutant's
/// number, a [Check] and an [Outcome], separated by tabs. A later line replaces an earlier one.
public final class OutcomeFile {
    /// The number of the runs without a mutant.
    static final int CONTROL = 0;

    private record Key(int number, Check check) {}

    private final Path file;
    private final Map<Key, Outcome> outcomes = new LinkedHashMap<>();

    /// Opens or creates the file.
    ///
    /// @param isObsolete selects the outcomes to delete, by mutant number and check
    public OutcomeFile(Path file, BiPredicate<Integer, Check> isObsolete) throws IOException {
        this.file = file;
        String text = Files.exists(file) ? Files.readString(file) : "";
        var kept = new StringBuilder();
        // An interrupted write leaves a line without an end.
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            String[] fields = line.split("\t", 3);
            var key = new Key(Integer.parseInt(fields[0]), Check.decode(fields[1]));
            if (!isObsolete.test(key.number(), key.check())) {
                outcomes.put(key, Outcome.decode(fields[2]));
                kept.append(line).append('\n');
            }
        }
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), kept);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    Optional<Outcome> find(int number, Check check) {
        return Optional.ofNullable(outcomes.get(new Key(number, check)));
    }

    void add(int number, Check check, Outcome outcome) throws IOException {
        outcomes.put(new Key(number, check), outcome);
        String line = number + "\t" + check.encode() + "\t" + outcome.encode() + "\n";
        // Unlike Files.writeString, this accepts a reason with half of a surrogate pair.
        Files.write(file, line.getBytes(UTF_8), APPEND);
    }
}
