package dev.odradek.broker.registry.rules;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.format.CompatibilityPolicy;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.Steps;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the parsed schemas that are too large for each thread to have its own.
///
/// Callers get a handle, which keeps only the text. One thread at a time works on the parsed forms,
/// and parses them again if they have been evicted. So they never take more than the limit and the
/// other schema of a comparison, however many requests use them. Thread-safe.
final class LargeSchemas {
    private final long bytesMax;

    /// The least recently used comes first.
    @GuardedBy("this")
    private final SequencedMap<Handle, Loaded> loaded = new LinkedHashMap<>();

    @GuardedBy("this")
    private long usedBytes;

    /// @param bytesMax a schema that weighs more is held alone
    LargeSchemas(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Parses a schema, and returns its handle.
    ///
    /// @param parser returns an equivalent schema each time, or throws the first time
    ParsedSchema parse(Supplier<ParsedSchema> parser, long weightBytes) {
        var handle = new Handle(parser, weightBytes);
        return with(handle, _ -> handle);
    }

    /// Like [ParsedSchema#incompatibilities(ParsedSchema, CompatibilityPolicy, Steps)], for a
    /// writer that may be a handle.
    static List<String> incompatibilities(
            ParsedSchema reader, ParsedSchema writer, CompatibilityPolicy policy, Steps steps) {
        return writer instanceof Handle handle
                ? handle.call(parsed -> reader.incompatibilities(parsed, policy, steps))
                : reader.incompatibilities(writer, policy, steps);
    }

    private synchronized <T extends @Nullable Object> T with(
            Handle handle, Function<Loaded, T> action) {
        Loaded found = loaded.get(handle);
        if (found == null) {
            while (!loaded.isEmpty() && usedBytes + handle.weightBytes > bytesMax) {
                usedBytes -= loaded.pollFirstEntry().getKey().weightBytes;
            }
            found = new Loaded(handle.parser.get());
            usedBytes += handle.weightBytes;
        }
        loaded.putLast(handle, found);
        return action.apply(found);
    }

    private static final class Loaded {
        private final ParsedSchema schema;
        private @Nullable PayloadReader reader;

        Loaded(ParsedSchema schema) {
            this.schema = schema;
        }

        PayloadReader reader() {
            if (reader == null) {
                reader = schema.reader();
            }
            return reader;
        }
    }

    private final class Handle implements ParsedSchema {
        private final Supplier<ParsedSchema> parser;
        private final long weightBytes;

        Handle(Supplier<ParsedSchema> parser, long weightBytes) {
            this.parser = parser;
            this.weightBytes = weightBytes;
        }

        private <T extends @Nullable Object> T call(Function<ParsedSchema, T> method) {
            return with(this, found -> method.apply(found.schema));
        }

        private void run(Consumer<Loaded> method) {
            var _ =
                    with(
                            this,
                            found -> {
                                method.accept(found);
                                return true;
                            });
        }

        @Override
        public String canonical() {
            return call(ParsedSchema::canonical);
        }

        @Override
        public String normalized() {
            return call(ParsedSchema::normalized);
        }

        @Override
        public String formerlyNormalized() {
            return call(ParsedSchema::formerlyNormalized);
        }

        @Override
        public @Nullable String inlined() {
            return this.<@Nullable String>call(ParsedSchema::inlined);
        }

        @Override
        public @Nullable String serialized() {
            return this.<@Nullable String>call(ParsedSchema::serialized);
        }

        @Override
        public boolean wasSerialized() {
            return call(ParsedSchema::wasSerialized);
        }

        @Override
        public boolean definesRecord(String name) {
            return call(schema -> schema.definesRecord(name));
        }

        @Override
        public List<Flaw> flaws() {
            return call(ParsedSchema::flaws);
        }

        @Override
        public void checkDefaults() {
            run(found -> found.schema.checkDefaults());
        }

        @Override
        public List<String> incompatibilities(ParsedSchema writer, Steps steps) {
            return incompatibilities(writer, CompatibilityPolicy.PROVEN, steps);
        }

        @Override
        public List<String> incompatibilities(
                ParsedSchema writer, CompatibilityPolicy policy, Steps steps) {
            return call(schema -> LargeSchemas.incompatibilities(schema, writer, policy, steps));
        }

        @Override
        public void validate(byte[] data, int start, Steps steps) {
            run(found -> found.schema.validate(data, start, steps));
        }

        @Override
        public PayloadReader reader() {
            return (data, start, out) -> run(found -> found.reader().read(data, start, out));
        }

        @Override
        public byte[] encode(String json, @Nullable String message) {
            return call(schema -> schema.encode(json, message));
        }

        @Override
        public List<String> messageNames() {
            return call(ParsedSchema::messageNames);
        }

        @Override
        public List<Integer> declarationIndexes() {
            return call(ParsedSchema::declarationIndexes);
        }
    }
}
