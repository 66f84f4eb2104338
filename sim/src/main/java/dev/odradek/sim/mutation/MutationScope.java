package dev.odradek.sim.mutation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The code from which mutants are drawn.
///
/// @param exclusions regular expressions for `package.Class.method`. Neither the code nor the calls
///   of such a method are mutated, nor the conditions that only feed those calls.
public record MutationScope(List<Part> parts, List<String> exclusions) {
    /// A row of the report.
    ///
    /// @param directory holds the class files
    /// @param classes a regular expression for the qualified names of the classes
    public record Part(String name, Path directory, String classes) {
        boolean contains(String type) {
            return type.matches(classes);
        }
    }

    /// Returns all mutants.
    public List<Mutant> mutants() throws IOException {
        Predicate<String> isExcluded =
                Pattern.compile(String.join("|", exclusions)).asMatchPredicate();
        List<Mutant> mutants = new ArrayList<>();
        for (Part part : parts) {
            try (Stream<Path> files = Files.walk(part.directory())) {
                for (Path file : files.sorted().toList()) {
                    String name = part.directory().relativize(file).toString().replace('/', '.');
                    if (name.endsWith(".class") && part.contains(name.replace(".class", ""))) {
                        mutants.addAll(ClassMutants.of(ClassFile.of().parse(file), isExcluded));
                    }
                }
            }
        }
        return mutants;
    }

    /// Draws up to `count` mutants uniformly. Each is ranked by a hash of the seed and itself, so a
    /// larger sample extends a smaller one, and a change to other methods rarely displaces it.
    public static List<Mutant> sample(List<Mutant> mutants, long seed, int count) {
        SortedMap<UUID, Mutant> ranked = new TreeMap<>();
        for (Mutant mutant : mutants) {
            ranked.put(UUID.nameUUIDFromBytes((seed + " " + mutant.key()).getBytes(UTF_8)), mutant);
        }
        return ranked.values().stream().limit(count).toList();
    }

    Part partOf(Mutant mutant) {
        return parts.stream().filter(it -> it.contains(mutant.type())).findFirst().orElseThrow();
    }
}
