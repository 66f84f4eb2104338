package dev.odradek.broker.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler.Source;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Protobuf for the registry, which loads it by name. A serialized descriptor becomes text.
public final class ProtobufFormat implements SchemaFormat {
    @Override
    public ParsedSchema parse(List<Source> sources) {
        return parse(sources, sources);
    }

    private static Parsed parse(List<Source> sources, List<Source> submitted) {
        ProtoFiles files = ProtoFiles.link(sources, false);
        FileDescriptor file = files.main();
        if (ProtoFiles.isSerialized(sources.getLast())) {
            return parse(asText(sources, file, ProtoOptions.visibleIn(file)), submitted);
        }
        return new Parsed(
                submitted,
                files,
                file,
                ProtoPrinter.print(file.toProto(), false),
                ProtoPrinter.print(ProtoResolver.normalize(file), true));
    }

    private static List<Source> asText(
            List<Source> sources, FileDescriptor file, ProtoOptions options) {
        if (file.toProto().hasEdition()) {
            throw new DecodingException(
                    "Protobuf editions are not supported; use proto2 or proto3");
        }
        var asText = new ArrayList<>(sources.subList(0, sources.size() - 1));
        asText.add(
                new Source(
                        sources.getLast().name(),
                        ProtoPrinter.print(ProtoResolver.resolve(file, options), false)));
        return asText;
    }

    private record Parsed(
            List<Source> submitted,
            ProtoFiles files,
            FileDescriptor file,
            String canonical,
            String normalized)
            implements ParsedSchema {
        /// Release 1.0.0 omitted some of a descriptor's custom options from the text that it
        /// stored.
        @Override
        public String formerlyNormalized() {
            if (!wasSerialized()) {
                return normalized;
            }
            try {
                FileDescriptor former = ProtoFiles.link(submitted, false).main();
                List<Source> stored = asText(submitted, former, ProtoOptions.topLevelOf(former));
                return stored.getLast().text().equals(canonical)
                        ? normalized
                        : parse(stored, stored).normalized();
            } catch (DecodingException _) {
                // That release rejected the descriptor.
                return normalized;
            }
        }

        /// Includes the indexes of constants, because the first one is a default, and the first
        /// alias names its number.
        @Override
        public List<Integer> declarationIndexes() {
            Stream<Integer> constants =
                    ProtoFiles.enums(file)
                            .flatMap(type ->
                                    type.getValues().stream()
                                            .sorted(
                                                    Comparator.comparing(
                                                            EnumValueDescriptor::toProto,
                                                            ProtoPrinter.CONSTANT_ORDER)))
                            .map(EnumValueDescriptor::getIndex);
            return Stream.concat(recordTypes().map(Descriptor::getIndex), constants).toList();
        }

        @Override
        public boolean wasSerialized() {
            return ProtoFiles.isSerialized(submitted.getLast());
        }

        @Override
        public String serialized() {
            return Base64.getEncoder()
                    .encodeToString(
                            ProtoResolver.resolve(file, ProtoOptions.visibleIn(file))
                                    .toByteArray());
        }

        @Override
        public boolean definesRecord(String name) {
            return ProtoFiles.messages(file).anyMatch(each -> each.getFullName().equals(name));
        }

        @Override
        public List<Flaw> flaws() {
            return ProtoText.isEmpty(submitted.getLast().text())
                    ? List.of(new Flaw("it is empty, or has only comments"))
                    : ProtoRules.flaws(file);
        }

        @Override
        public List<String> incompatibilities(ParsedSchema writer, Steps steps) {
            return ProtobufCompatibility.check(file, ((Parsed) writer).file, steps);
        }

        @Override
        public void validate(byte[] data, int start, Steps steps) {
            ProtobufValidator.validate(file, data, start, steps);
        }

        @Override
        public PayloadReader reader() {
            return ProtobufPayload.reader(files);
        }

        @Override
        public byte[] encode(String json, @Nullable String message) {
            Descriptor type =
                    recordTypes()
                            .filter(each -> message == null || each.getFullName().equals(message))
                            .findFirst()
                            .orElseThrow(() ->
                                    new DecodingException(
                                            "the schema has no message"
                                                    + (message == null ? "" : " " + message)));
            return new ProtobufEncoder(files.types()).encode(type, JsonInput.parse(json));
        }

        @Override
        public List<String> messageNames() {
            return recordTypes().map(Descriptor::getFullName).toList();
        }

        private Stream<Descriptor> recordTypes() {
            return ProtoFiles.messages(file).filter(each -> !each.getOptions().getMapEntry());
        }
    }
}
