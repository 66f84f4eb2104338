package dev.odradek.broker.registry.rules;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.Steps;
import dev.odradek.broker.registry.rules.SchemaText.Likeness;
import dev.odradek.broker.registry.state.Guids;
import dev.odradek.broker.registry.state.IdentifiedSchema;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A schema from a request, for one subject in one state. Methods throw [RegistryException] if they
/// need to parse it and cannot.
public final class Candidate {
    private static final int PROBLEMS_MAX = 10;

    /// Limits the comparisons with all versions, because other changes wait for them.
    private static final long TRANSITIVE_STEPS_MAX = 20 * Steps.STEPS_MAX;

    /// Limits a search, in which each version costs as much as the request's contract, even if its
    /// own is far smaller.
    private static final long SURPLUS_VALUES_MAX = 2_000_000;

    private final SchemaParser parser;
    private final Versions versions;
    private final Subject subject;
    private final SubjectConfig config;
    private final Submission submission;
    private final @Nullable Version latest;
    private final SchemaText text;

    Candidate(
            SchemaParser parser,
            Versions versions,
            Subject subject,
            SubjectConfig config,
            Submission submission) {
        this.parser = parser;
        this.versions = versions;
        this.subject = subject;
        this.config = config;
        this.submission = submission;
        this.latest = versions.live(subject.toString()).findFirst().orElse(null);
        if (submission.omitsText() && latest == null) {
            throw Code.INVALID_SCHEMA.because(
                    "Invalid request: the field 'schema' is missing, and subject '%s' has no version to take it from",
                    subject);
        }
        this.text =
                new SchemaText(
                        parser,
                        versions,
                        subject.context(),
                        submission.omitsText()
                                ? requireNonNull(latest).schema()
                                : submission.schema());
    }

    SchemaText text() {
        return text;
    }

    SubjectConfig config() {
        return config;
    }

    /// Returns the contract of a new version: the submitted or inherited one, between the defaults
    /// and the overrides of the config.
    Contract contract() {
        return config.complete(
                submission.completedBy(
                        latest == null ? Contract.NONE : Contract.of(latest.schema())));
    }

    /// Returns the latest of the subject's versions that match this schema most closely, or null.
    public @Nullable Version find(boolean includesDeleted) {
        return find(includesDeleted, Likeness.NONE);
    }

    /// @param insufficient the closest likeness that is no match
    private @Nullable Version find(boolean includesDeleted, Likeness insufficient) {
        if (submission.omitsText()) {
            return contract().matches(Contract.of(requireNonNull(latest).schema())) ? latest : null;
        }
        Contract sent = Contract.of(submission.schema());
        Predicate<Contract> isExact =
                stored ->
                        config.hasContract()
                                ? config.complete(submission.completedBy(stored)).matches(stored)
                                : sent.isEquivalent(stored);
        Version found = closest(includesDeleted, insufficient, isExact);
        // Another version may have parts that the client has omitted, or be older than the config.
        return found != null
                ? found
                : closest(
                        includesDeleted,
                        insufficient,
                        stored ->
                                !isExact.test(stored)
                                        && submission.completedBy(stored).matches(stored));
    }

    /// Like [#find(boolean)], for a registration. Unless that normalizes, it needs a version in
    /// which the producer's message indexes are right.
    @Nullable Version findReusable(boolean includesDeleted, boolean normalizes) {
        return find(
                includesDeleted,
                normalizes || config.normalizes() ? Likeness.NONE : Likeness.RENUMBERED);
    }

    private @Nullable Version closest(
            boolean includesDeleted, Likeness insufficient, Predicate<Contract> isWanted) {
        Version found = null;
        Likeness closest = insufficient;
        long sentValues = Contract.of(submission.schema()).size();
        long surplusValues = 0;
        for (Version each : versions.of(subject.toString()).descendingMap().values()) {
            if (each.isDeleted() && !includesDeleted) {
                continue;
            }
            Contract stored = Contract.of(each.schema());
            surplusValues += sentValues - stored.size();
            if (surplusValues > SURPLUS_VALUES_MAX) {
                throw Code.INVALID_SCHEMA.because(
                        "Invalid schema: its metadata and rules are too large to compare with all versions of subject '%s'. Make them smaller, or delete old versions",
                        subject);
            }
            if (isWanted.test(stored)) {
                Likeness likeness = text.compareWith(each);
                if (likeness == Likeness.IDENTICAL) {
                    return each;
                }
                if (likeness.compareTo(closest) < 0) {
                    found = each;
                    closest = likeness;
                }
            }
        }
        return found;
    }

    /// Returns the schema of this context that has the same text, references and contract.
    Optional<IdentifiedSchema> identified(Schema schema) {
        return versions.byGuid(Guids.of(schema))
                .filter(each ->
                        each.id().context().equals(subject.context())
                                && areSame(each.schema(), schema))
                .findFirst();
    }

    static boolean areSame(Schema one, Schema other) {
        return Contract.NONE.applyTo(one).equals(Contract.NONE.applyTo(other))
                && Contract.of(one).isEquivalent(Contract.of(other));
    }

    /// Rejects text that cannot be parsed, unless it is already stored.
    public void requireValid() {
        if (!text.canBeParsed() && !isStored()) {
            var _ = text.parsed();
        }
    }

    private boolean isStored() {
        return identified(text.asSent()).isPresent()
                || (text.canBeParsed() && identified(text.printed(false)).isPresent())
                || closest(true, Likeness.NONE, _ -> true) != null;
    }

    /// Applies the rules for new schemas. Unless the config demands them, they do not keep a stored
    /// schema from being copied, or from evolving with a flaw that it already has.
    public void checkStrictly() {
        requireValid();
        if (Boolean.TRUE.equals(config.validates())) {
            try {
                text.parsed().checkStrictly();
                text.parsed().checkDefaults();
            } catch (DecodingException e) {
                throw Code.INVALID_SCHEMA.because("Invalid schema: %s", e.reason());
            }
        } else if (config.validates() == null && text.canBeParsed()) {
            List<Flaw> flaws = newFlaws();
            if (!flaws.isEmpty() && !isStored()) {
                throw Code.INVALID_SCHEMA.because(
                        "Invalid schema: %s", flaws.getFirst().description());
            }
        }
    }

    /// Returns the flaws that the latest version does not have.
    private List<Flaw> newFlaws() {
        List<Flaw> flaws = flawsOf(text.asSent());
        if (flaws.isEmpty() || latest == null) {
            return flaws;
        }
        Set<String> inherited =
                flawsOf(latest.schema()).stream().map(Flaw::key).collect(Collectors.toSet());
        return flaws.stream().filter(each -> !inherited.contains(each.key())).toList();
    }

    private List<Flaw> flawsOf(Schema schema) {
        try {
            return parser.parse(versions, subject.context(), schema).flaws();
        } catch (DecodingException e) {
            return List.of(new Flaw(e.reason()));
        }
    }

    /// Compares with the live versions that the level covers.
    ///
    /// @return empty if the schema is compatible
    public List<String> incompatibilities() {
        return incompatibilities(versions.live(subject.toString()));
    }

    /// Compares with the latest version of the compatibility group, if there is one.
    public List<String> incompatibilitiesWithLatest() {
        return incompatibilities(inGroup(versions.live(subject.toString())).limit(1));
    }

    private Stream<Version> inGroup(Stream<Version> all) {
        Contract own = contract();
        return all.filter(each -> config.areInOneGroup(own, Contract.of(each.schema())));
    }

    /// Like [#incompatibilities()], for the given versions, the latest first.
    public List<String> incompatibilities(Stream<Version> earlier) {
        var problems = new ArrayList<String>();
        var total =
                new Steps(
                        TRANSITIVE_STEPS_MAX,
                        "Delete old versions, or use a level that is not transitive");
        for (Version each :
                inGroup(earlier)
                        .limit(config.level().isTransitive() ? Long.MAX_VALUE : 1)
                        .toList()) {
            if (config.level() != Level.NONE
                    && problems.isEmpty()
                    && (text.canBeParsed() || text.compareWith(each) == Likeness.NONE)) {
                compare(each, problems, total);
            }
        }
        return problems.stream().limit(PROBLEMS_MAX).toList();
    }

    private void compare(Version other, List<String> problems, Steps total) {
        ParsedSchema parsed = text.parsed();
        int number = other.number();
        if (!other.schema().type().equals(text.asSent().type())) {
            problems.add(
                    "Version %d has the schema type %s, not %s"
                            .formatted(number, other.schema().type(), text.asSent().type()));
            return;
        }
        try {
            ParsedSchema old = parser.parse(versions, subject.context(), other.schema());

            if (config.level().isBackward()) {
                incompatibilities(parsed, old, total)
                        .forEach(each ->
                                problems.add(
                                        "The new schema cannot read the data of version %d: %s"
                                                .formatted(number, each)));
            }
            if (config.level().isForward()) {
                incompatibilities(old, parsed, total)
                        .forEach(each ->
                                problems.add(
                                        "Version %d cannot read the data of the new schema: %s"
                                                .formatted(number, each)));
            }
        } catch (DecodingException e) {
            problems.add(
                    "The new schema cannot be compared with version %d: %s"
                            .formatted(number, e.reason()));
        }
    }

    private List<String> incompatibilities(ParsedSchema reader, ParsedSchema writer, Steps total) {
        var steps = new Steps();
        List<String> problems =
                LargeSchemas.incompatibilities(reader, writer, config.policy(), steps);
        total.take(steps.taken());
        return problems;
    }
}
