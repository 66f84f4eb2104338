package dev.odradek.broker.schema.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.path.NodePath;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Steps;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// One application of a schema to a value. It counts the library's work and memory, together with
/// [MeteredKeyword]. Not thread-safe.
final class Evaluation extends ExecutionContext {
    /// The library passes no context when it loads a schema or matches a pattern.
    private static final ScopedValue<Evaluation> CURRENT = ScopedValue.newInstance();

    private static final ExecutionConfig CONFIG =
            ExecutionConfig.builder().locale(Locale.ENGLISH).formatAssertionsEnabled(false).build();

    /// The keywords that print a part of the schema for each error.
    private static final Set<String> PRINTING_KEYWORDS =
            Set.of("not", "contains", "minContains", "maxContains", "dependencies");

    private static final int ERROR_STEPS = 2;
    private static final int ARGUMENT_CHARS_PER_STEP = 8;
    private static final int LEVELS_PER_STEP = 8;
    private static final int ANNOTATION_BYTES = 128;
    private static final int ANNOTATED_MEMBER_BYTES = 40;

    private final Steps steps;
    private final LongConsumer loading;
    private final int errorsMax;
    private final boolean assumesMatch;
    private final Annotations annotations = new MeteredAnnotations();
    private boolean hasAssumed;
    private long heldBytes;

    /// @param loading counts the parts of the schema that the library loads
    /// @param assumesMatch the result of a pattern that cannot be evaluated
    Evaluation(Steps steps, LongConsumer loading, int errorsMax, boolean assumesMatch) {
        super(CONFIG);
        this.steps = steps;
        this.loading = loading;
        this.errorsMax = errorsMax;
        this.assumesMatch = assumesMatch;
    }

    static Evaluation current() {
        return CURRENT.get();
    }

    /// Returns the first errors.
    ///
    /// @throws DecodingException if the schema is invalid, or the work exceeds a limit
    List<com.networknt.schema.Error> apply(Supplier<Schema> schema, JsonNode value) {
        try {
            ScopedValue.where(CURRENT, this).run(() -> schema.get().validate(this, value));
            return getErrors();
        } catch (StackOverflowError _) {
            throw new DecodingException("it is nested too deeply");
        } catch (RuntimeException e) {
            // The library links lazily, and reports an invalid schema with several exceptions.
            throw e.getCause() instanceof DecodingException limit
                    ? limit
                    : new DecodingException(String.valueOf(e.getMessage()));
        }
    }

    Steps steps() {
        return steps;
    }

    /// Whether the result depends on a pattern that cannot be evaluated.
    boolean hasAssumed() {
        return hasAssumed;
    }

    boolean matches(String regex, String text) {
        Patterns.Result result = Patterns.find(regex, text, steps);
        hasAssumed |= result == Patterns.Result.UNKNOWN;
        return result.orElse(assumesMatch);
    }

    void onLoad(long parts) {
        loading.accept(parts);
    }

    /// @param bytes negative for memory that is released
    void hold(long bytes) {
        heldBytes += bytes;
        steps.requireRoom(heldBytes);
    }

    /// Returns the steps for one walk from the current schema back to the root.
    long pathSteps() {
        return getEvaluationSchema().size() / LEVELS_PER_STEP;
    }

    /// Counts a pass over the annotations of a value, which compares the path of each.
    void onAnnotationScan(NodePath location) {
        if (!annotations.asMap().isEmpty()) {
            long pathSteps = pathSteps();
            for (Annotation each : annotations.asMap().getOrDefault(location, List.of())) {
                steps.take(1 + pathSteps + memberCount(each) / LEVELS_PER_STEP);
            }
        }
    }

    private static int memberCount(Annotation annotation) {
        Object value = annotation.getValue();
        return value instanceof Collection<?> members ? members.size() : 0;
    }

    /// The library would keep all errors.
    void dropSurplusErrors() {
        List<com.networknt.schema.Error> errors = getErrors();
        if (errors.size() > errorsMax) {
            errors.subList(errorsMax, errors.size()).clear();
        }
    }

    @Override
    public void evaluationPathAddLast(String keyword) {
        steps.take();
        super.evaluationPathAddLast(keyword);
    }

    @Override
    public void evaluationPathAddLast(int index) {
        steps.take();
        super.evaluationPathAddLast(index);
    }

    @Override
    public void addError(com.networknt.schema.Error error) {
        steps.take(ERROR_STEPS);
        if (PRINTING_KEYWORDS.contains(error.getKeyword())) {
            for (Object each : error.getArguments()) {
                steps.take(
                        each instanceof String text ? text.length() / ARGUMENT_CHARS_PER_STEP : 0);
            }
        }
        if (getErrors().size() < errorsMax) {
            super.addError(error);
        }
    }

    @Override
    public Annotations getAnnotations() {
        return annotations;
    }

    private final class MeteredAnnotations extends Annotations {
        @Override
        public void put(Annotation annotation) {
            int members = memberCount(annotation);
            steps.take(1L + members);
            hold(ANNOTATION_BYTES + (long) ANNOTATED_MEMBER_BYTES * members);
            super.put(annotation);
        }
    }
}
