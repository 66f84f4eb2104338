package dev.odradek.broker.schema;

import java.util.List;
import org.apache.avro.NameValidator;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;
import org.apache.avro.util.Schemas;

/// The named types of one Avro schema and its references, which resolves forward references in
/// linear time. Avro's own context starts again from each type and visits all that it can reach,
/// which takes minutes for a schema of a megabyte.
final class AvroTypes extends ParseContext {
    private List<Schema> resolved = List.of();

    /// @param referenced the [#resolved] types of the previous reference
    AvroTypes(List<Schema> referenced) {
        // Registries accept names that the specification does not.
        super(NameValidator.NO_VALIDATION);
        referenced.forEach(this::put);
        commit();
    }

    /// Returns all named types, without placeholders, once a schema has been parsed.
    List<Schema> resolved() {
        return resolved;
    }

    /// Returns a copy without placeholders. Fails if any type uses an undefined name.
    @Override
    public Schema resolve(Schema schema) {
        var resolver = new SchemaResolver.ResolvingVisitor(this::getNamedSchema);
        List<Schema> types = List.copyOf(typesByName().values());
        // A reference to a record whose copy has not been begun would start another traversal.
        types.forEach(resolver::visitNonTerminal);
        Schemas.visit(Schema.createUnion(types), resolver);
        resolved = types.stream().map(resolver::getResolved).toList();
        // If a reference defines the same type, its definition applies.
        if (isNamed(schema) && getNamedSchema(schema.getFullName()) instanceof Schema first) {
            return resolver.getResolved(first);
        }
        Schemas.visit(schema, resolver);
        return resolver.getResolved(schema);
    }

    private static boolean isNamed(Schema schema) {
        return switch (schema.getType()) {
            case RECORD, ENUM, FIXED -> true;
            default -> false;
        };
    }
}
