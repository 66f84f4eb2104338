package dev.odradek.broker.registry.rules;

import dev.odradek.broker.registry.state.Fields;
import dev.odradek.broker.registry.state.Reference;
import dev.odradek.broker.registry.state.Schema;
import java.util.HashMap;
import java.util.List;

/// A schema as a client has sent it. Serializers send neither metadata nor rules, so a part that is
/// omitted matches any, and a new version inherits it. An empty object is not omitted.
///
/// @param omitsText whether the request changes only the contract of the latest version
public record Submission(
        Schema schema, boolean omitsText, boolean omitsMetadata, boolean omitsRules) {
    private static final List<String> UNSUPPORTED =
            List.of("schemaTagsToAdd", "schemaTagsToRemove", "propagateSchemaTags");

    /// @throws IllegalArgumentException if a field is missing, malformed or not supported
    public static Submission read(Fields body) {
        ContractChecks.checkMetadata(body, "metadata");
        ContractChecks.checkRules(body, "ruleSet");
        UNSUPPORTED.forEach(name -> ConfigFields.requireOff(body, name));
        boolean omitsText =
                !body.has("schema")
                        && body.objects("references").isEmpty()
                        && (body.has("metadata") || body.has("ruleSet"));
        var fields = new HashMap<>(body.values());
        if (omitsText) {
            fields.put("schema", "");
        }
        return new Submission(
                Schema.read(new Fields(fields)),
                omitsText,
                !body.has("metadata"),
                !body.has("ruleSet"));
    }

    public Submission withReferences(List<Reference> references) {
        return new Submission(
                schema.withReferences(references), omitsText, omitsMetadata, omitsRules);
    }

    /// Returns the submitted contract with the omitted parts of another one.
    Contract completedBy(Contract other) {
        Contract own = Contract.of(schema);
        return new Contract(
                omitsMetadata ? other.metadata() : own.metadata(),
                omitsRules ? other.rules() : own.rules());
    }
}
