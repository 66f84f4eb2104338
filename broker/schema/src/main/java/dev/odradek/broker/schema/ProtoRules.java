package dev.odradek.broker.schema;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.odradek.broker.format.Flaw;
import dev.odradek.broker.format.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The rules of `protoc` that linking leaves out.
final class ProtoRules {
    private static final int FIRST_INTERNAL_NUMBER = 19_000;
    private static final int LAST_INTERNAL_NUMBER = 19_999;

    private final Steps steps = new Steps();
    private final List<Flaw> flaws = new ArrayList<>();

    private ProtoRules() {}

    static List<Flaw> flaws(FileDescriptor file) {
        var rules = new ProtoRules();
        rules.checkImports(file);
        ProtoFiles.messages(file)
                .flatMap(each -> each.getFields().stream())
                .forEach(rules::checkField);
        if (file.toProto().getSyntax().equals("proto3")) {
            ProtoFiles.enums(file).forEach(rules::checkOpenEnum);
        }
        return rules.flaws;
    }

    private void checkImports(FileDescriptor file) {
        Set<String> found =
                file.getDependencies().stream()
                        .map(FileDescriptor::getName)
                        .collect(Collectors.toSet());
        for (String path : file.toProto().getDependencyList()) {
            require(
                    found.contains(path),
                    "it imports " + path + ", which is neither built in nor among its references");
        }
    }

    private void checkField(FieldDescriptor field) {
        int number = field.getNumber();
        Descriptor message = field.getContainingType();
        steps.take(
                (long) message.toProto().getReservedRangeCount()
                        + message.toProto().getReservedNameCount());
        require(
                number <= ProtoText.NUMBER_MAX
                        && (number < FIRST_INTERNAL_NUMBER || number > LAST_INTERNAL_NUMBER),
                "field " + field.getFullName() + " has the invalid number " + number);
        require(
                !message.isReservedNumber(number) && !message.isReservedName(field.getName()),
                "field " + field.getFullName() + " has a reserved name or number");
    }

    private void checkOpenEnum(EnumDescriptor type) {
        require(
                type.getValues().getFirst().getNumber() == 0,
                "the first constant of " + type.getFullName() + " must be 0");
    }

    private void require(boolean condition, String problem) {
        if (!condition && flaws.size() < Flaw.COUNT_MAX) {
            flaws.add(new Flaw(problem));
        }
    }
}
