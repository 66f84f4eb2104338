package dev.odradek.broker.schema.json;

import static dev.odradek.broker.format.CompatibilityPolicy.PROVEN;
import static dev.odradek.broker.format.CompatibilityPolicy.STRICT;
import static dev.odradek.broker.schema.json.Problem.first;

import dev.odradek.broker.format.CompatibilityPolicy;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides whether a reader's schema accepts the values that a writer's allows. Each policy accepts
/// all that the one before it does:
///
/// - `PROVEN` rejects what it cannot prove. Adding a property to an open object is therefore
///   backward incompatible: the writer may have used that name for anything.
/// - `STRICT` lets the alternatives of a `oneOf` overlap and a default replace a required property,
///   and skips the keywords for which Confluent has no rule.
/// - `LENIENT` compares only the properties that both schemas declare.
///
/// Each method returns the first problem, or null. A pair that is already being compared is assumed
/// to be compatible, which ends the recursion of schemas that refer to themselves.
final class JsonCompatibility {
    private static final int DEPTH_MAX = 3 * SchemaFormat.DEPTH_MAX;

    /// The keywords that only the proof compares in [#acceptsApplicator].
    private static final Set<String> PROOF_ONLY =
            Set.of(
                    "if",
                    "unevaluatedProperties",
                    "unevaluatedItems",
                    "$dynamicRef",
                    "$recursiveRef");

    /// The identity of the first value spreads the cases of an `enum` over a hash table, even if
    /// their values have equal hash codes. Only lookups use the hash code, so no result depends on
    /// it.
    private record Pair(Subschema reader, ValueSet writer) {
        @Override
        @SuppressWarnings("ReferenceEquality") // must agree with the hash code
        public boolean equals(@Nullable Object other) {
            return other instanceof Pair pair
                    && firstValue() == pair.firstValue()
                    && reader.equals(pair.reader)
                    && writer.equals(pair.writer);
        }

        @Override
        public int hashCode() {
            return Objects.hash(reader, writer, System.identityHashCode(firstValue()));
        }

        private @Nullable Object firstValue() {
            return writer.values() instanceof List<?> values ? values.getFirst() : null;
        }

        long sizeBytes() {
            int values = writer.values() instanceof List<?> list ? list.size() : 0;
            return 200
                    + 8L
                            * (writer.all().size()
                                    + writer.none().size()
                                    + writer.split().size()
                                    + values);
        }
    }

    private final CompatibilityPolicy policy;
    private final Steps steps;
    private final Disjointness disjointness;
    private final ObjectRules objects;
    private final UnionRules unions;

    /// The pairs that are compatible if those in progress are, in the order of their assumption.
    private final SequencedSet<Pair> assumed = new LinkedHashSet<>();

    private final Map<Pair, Problem> refuted = new HashMap<>();
    private int depth;

    private JsonCompatibility(CompatibilityPolicy policy, Disjointness disjointness, Steps steps) {
        this.policy = policy;
        this.steps = steps;
        this.disjointness = disjointness;
        this.objects = new ObjectRules(this, policy, steps);
        UnionRules stricter =
                switch (policy) {
                    case PROVEN -> null;
                    case STRICT -> new JsonCompatibility(PROVEN, disjointness, steps).unions;
                    case LENIENT -> new JsonCompatibility(STRICT, disjointness, steps).unions;
                };
        this.unions = new UnionRules(this, stricter, disjointness, steps);
    }

    static List<String> check(
            Subschema reader, Subschema writer, CompatibilityPolicy policy, Steps steps) {
        Problem problem =
                new JsonCompatibility(policy, new Disjointness(steps), steps)
                        .accepts(reader, ValueSet.of(writer, steps));
        return problem == null ? List.of() : List.of(problem.message());
    }

    @Nullable Problem accepts(Subschema schema, ValueSet writer) {
        Subschema reader = schema.resolved();
        steps.take(1L + writer.all().size() + writer.valueSteps());
        if (writer.isEmpty() || reader.equals(Subschema.ANYTHING)) {
            return null;
        }
        var pair = new Pair(reader, writer);
        int assumedBefore = assumed.size();
        if (refuted.containsKey(pair) || !assumed.add(pair)) {
            return refuted.get(pair);
        }
        steps.keep(pair.sizeBytes());
        if (!writer.all().isEmpty()
                && Equivalence.holdsAtAGlance(reader, writer.all().getLast(), steps)) {
            return null;
        }
        if (++depth > DEPTH_MAX) {
            throw new DecodingException("they are nested too deeply");
        }
        Problem problem =
                acceptsWhole(reader, policy == PROVEN ? writer : writer.withImpliedType());
        if (problem != null) {
            // What was proved on a false assumption is unproved.
            forgetAssumptions(assumedBefore + 1);
            problem =
                    writer.all().stream().anyMatch(each -> Equivalence.holds(reader, each, steps))
                            ? null
                            : acceptsCases(reader, writer, problem);
        }
        if (problem != null) {
            forgetAssumptions(assumedBefore);
            steps.keep(pair.sizeBytes() + problem.sizeBytes());
            refuted.put(pair, problem);
        }
        depth--;
        return problem;
    }

    private void forgetAssumptions(int kept) {
        while (assumed.size() > kept) {
            steps.keep(-assumed.removeLast().sizeBytes());
        }
    }

    /// @param ofWhole the result if the values cannot be divided
    private @Nullable Problem acceptsCases(Subschema reader, ValueSet writer, Problem ofWhole) {
        Iterator<ValueSet> cases = writer.cases(steps).iterator();
        Problem problem = cases.hasNext() ? null : ofWhole;
        while (problem == null && cases.hasNext()) {
            ValueSet each = cases.next();
            problem = accepts(reader, each);
            if (problem != null && !each.split().isEmpty()) {
                problem = problem.inAlternative(each.split().getLast().chosen().name);
            }
        }
        return problem;
    }

    private @Nullable Problem acceptsWhole(Subschema reader, ValueSet writer) {
        if (ScalarRules.problem(reader, writer, steps) instanceof String reason) {
            return new Problem(reason);
        }
        Problem problem =
                first(reader.keywords(), keyword -> acceptsApplicator(keyword, reader, writer));
        if (problem == null && writer.kinds().contains(Kind.OBJECT)) {
            problem = objects.problem(reader, writer);
        }
        return problem == null && writer.kinds().contains(Kind.ARRAY)
                ? acceptsArrays(reader, writer)
                : problem;
    }

    private @Nullable Problem acceptsApplicator(String keyword, Subschema reader, ValueSet writer) {
        if (policy != PROVEN && PROOF_ONLY.contains(keyword)) {
            return null;
        }
        Problem undecided =
                new Problem(
                        "the reader's '" + keyword + "' may reject values that the writer allows");
        return switch (keyword) {
            case "$ref" ->
                    reader.target != null
                            ? accepts(reader.target, writer)
                            : writer.all().stream()
                                            .anyMatch(each ->
                                                    each.target == null
                                                            && each.get(keyword)
                                                                    .equals(reader.get(keyword)))
                                    ? null
                                    : undecided;
            case "allOf" -> first(reader.list(keyword), each -> accepts(each, writer));
            case "anyOf", "oneOf" -> unions.problem(new Union(reader, keyword), writer);
            case "not" -> excludes(writer, reader.orAnything(keyword)) ? null : undecided;
            case "if" ->
                    first(
                            List.of("then", "else"),
                            branch ->
                                    accepts(
                                            reader.orAnything(branch),
                                            underCondition(reader, branch, writer)));
            case "unevaluatedProperties" ->
                    reader.evaluatesAlone() || !writer.kinds().contains(Kind.OBJECT)
                            ? null
                            : undecided;
            case "unevaluatedItems" ->
                    (reader.evaluatesAlone() && !reader.has("contains"))
                                    || !writer.kinds().contains(Kind.ARRAY)
                            ? null
                            : undecided;
            case "$dynamicRef", "$recursiveRef" -> undecided;
            default -> null;
        };
    }

    private boolean excludes(ValueSet writer, Subschema negated) {
        return disjointness.excludes(writer, negated)
                || (policy != PROVEN
                        && writer.none().stream()
                                .anyMatch(each ->
                                        accepts(each, ValueSet.of(negated, steps)) == null));
    }

    /// Adds the writer's own `then` or `else`, if it has the same condition as the reader.
    private ValueSet underCondition(Subschema reader, String branch, ValueSet writer) {
        return writer.and(
                writer.all().stream()
                        .filter(each ->
                                each.has("if")
                                        && Equivalence.holds(
                                                reader.orAnything("if"),
                                                each.orAnything("if"),
                                                steps))
                        .map(each -> each.orAnything(branch))
                        .toList(),
                steps);
    }

    private @Nullable Problem acceptsArrays(Subschema reader, ValueSet writer) {
        // The last index stands for all later ones.
        int last = Math.max(reader.leadingItemCount(), writer.leadingItemCount());
        Problem problem =
                Problem.<Integer>first(
                        () -> IntStream.rangeClosed(0, last).iterator(),
                        i ->
                                Problem.within(
                                        i == last ? "(items)" : i.toString(),
                                        accepts(reader.item(i), writer.item(i, steps))));
        if (problem != null || policy != PROVEN || !reader.has("contains")) {
            return problem;
        }
        boolean isSame =
                writer.all().stream()
                        .anyMatch(each ->
                                each.has("contains")
                                        && Stream.of("minContains", "maxContains")
                                                .allMatch(limit ->
                                                        each.get(limit).equals(reader.get(limit)))
                                        && Equivalence.holds(
                                                reader.orAnything("contains"),
                                                each.orAnything("contains"),
                                                steps));
        return isSame
                ? null
                : new Problem("the reader's 'contains' may reject arrays that the writer allows");
    }
}
