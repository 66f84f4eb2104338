package dev.odradek.broker.registry.rules;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.SchemaType;
import dev.odradek.broker.registry.rules.SchemaParser.Forms;
import dev.odradek.broker.registry.state.Guids;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.RegistryException;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Schema;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.registry.state.Versions;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The text and the references of a request's schema. It is parsed only when needed, because
/// another registry may have stored text that this one cannot parse. Not thread-safe.
final class SchemaText {
    private static final Comparator<Reference> REFERENCE_ORDER =
            Comparator.comparing(Reference::name)
                    .thenComparing(Reference::subject)
                    .thenComparingInt(Reference::version);
    private static final Pattern PROTOBUF_HEADER = Pattern.compile("\\b(syntax|edition)\\s*+=");

    /// How closely a stored schema resembles this one, the closest first.
    enum Likeness {
        IDENTICAL,
        CANONICAL,
        /// Release 1.0.0 stored this request without some options.
        FORMER,
        /// Karapace stores JSON with sorted keys, and generated classes inline their references.
        EQUIVALENT,
        /// Equivalent, but nested Protobuf messages or enum constants have other indexes.
        RENUMBERED,
        NONE
    }

    private final SchemaParser parser;
    private final Versions versions;
    private final String context;
    private final Schema schema;
    private final Set<Map.Entry<String, VersionKey>> targets;
    private @Nullable ParsedSchema parsed;
    private @Nullable RegistryException failure;
    private @Nullable Forms forms;
    private @Nullable UUID formerForm;
    private @Nullable PlainJson json;

    SchemaText(SchemaParser parser, Versions versions, String context, Schema requested) {
        this.parser = parser;
        this.versions = versions;
        this.context = context;
        this.schema =
                requested.withReferences(
                        requested.references().stream().map(this::pinned).toList());
        this.targets = targets(schema);
    }

    private Reference pinned(Reference reference) {
        if (reference.version() != Reference.LATEST) {
            return reference;
        }
        String target = reference.target(context).subject();
        Version latest =
                versions.live(target)
                        .findFirst()
                        .orElseThrow(() ->
                                Code.INVALID_SCHEMA.because(
                                        "Invalid schema: it refers to subject '%s', which does not exist",
                                        target));
        return new Reference(reference.name(), reference.subject(), latest.number());
    }

    Schema asSent() {
        return schema;
    }

    boolean canBeParsed() {
        if (parsed == null && failure == null) {
            try {
                parsed = parser.parseRequested(versions, context, schema);
            } catch (RegistryException e) {
                failure = e;
            }
        }
        return parsed != null;
    }

    /// @throws RegistryException if the schema is invalid
    ParsedSchema parsed() {
        if (!canBeParsed()) {
            throw requireNonNull(failure);
        }
        return requireNonNull(parsed);
    }

    /// Returns the schema as a new one is stored.
    Schema printed(boolean isNormalized) {
        return isNormalized
                ? schema.withText(parsed().normalized())
                        .withReferences(
                                schema.references().stream()
                                        .distinct()
                                        .sorted(REFERENCE_ORDER)
                                        .toList())
                : schema.withText(parsed().canonical());
    }

    /// Returns the schema as an imported one is stored. Its GUID depends on the exact text, which
    /// only needs to look like a schema. A serialized descriptor becomes text.
    Schema imported() {
        boolean isText =
                schema.type().equals(SchemaType.PROTOBUF.name())
                        ? PROTOBUF_HEADER.matcher(schema.text()).find()
                        : PlainJson.of(schema.text()).isContainer();
        return (isText && SchemaType.named(schema.type()).isPresent())
                        || (canBeParsed() && !parsed().wasSerialized())
                ? schema
                : printed(false);
    }

    /// @param version in the same context
    Likeness compareWith(Version version) {
        Schema other = version.schema();
        boolean hasSameReferences = targets(other).equals(targets);
        if (!other.type().equals(schema.type())
                || !(hasSameReferences || schema.references().isEmpty())) {
            return Likeness.NONE;
        }
        if (hasSameReferences && other.text().equals(schema.text())) {
            return Likeness.IDENTICAL;
        }
        if (!canBeParsed()) {
            json = json == null ? PlainJson.of(schema.text()) : json;
            return hasSameReferences && parser.hasJson(version, json)
                    ? Likeness.EQUIVALENT
                    : Likeness.NONE;
        }
        if (forms == null) {
            forms = Forms.of(parsed());
            formerForm = Guids.fingerprint(parsed().formerlyNormalized());
        }
        Forms stored = parser.forms(versions, version);
        if (stored == null) {
            return Likeness.NONE;
        }
        if (!forms.normalized()
                .equals(hasSameReferences ? stored.normalized() : stored.inlined())) {
            return hasSameReferences && stored.normalized().equals(formerForm)
                    ? Likeness.FORMER
                    : Likeness.NONE;
        }
        if (!forms.indexes().equals(stored.indexes())) {
            return Likeness.RENUMBERED;
        }
        return hasSameReferences && stored.canonical().equals(forms.canonical())
                ? Likeness.CANONICAL
                : Likeness.EQUIVALENT;
    }

    private Set<Map.Entry<String, VersionKey>> targets(Schema of) {
        return of.references().stream()
                .map(each -> Map.entry(each.name(), each.target(context)))
                .collect(Collectors.toSet());
    }

    /// @throws RegistryException if a new version must not have these references
    void requireLiveReferences() {
        for (Reference reference : schema.references()) {
            VersionKey key = reference.target(context);
            Version target = versions.get(key);
            if (target == null || target.isDeleted()) {
                throw Code.INVALID_SCHEMA.because(
                        "Invalid schema: it refers to %s, which %s",
                        key, target == null ? "does not exist" : "is deleted");
            }
        }
    }
}
