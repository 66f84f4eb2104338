package dev.odradek.broker.schema;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.Steps;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the type of a record. Its message indexes are the path through the nested messages of the
/// schema: their count and their values, as zigzag varints. A count of 0 selects the first message.
///
/// Some serializers count the types that maps and groups imply, and others do not, under the same
/// schema ID. Stored text does not show where those types stood. The position in the stored schema
/// therefore applies, unless the record fits only a message that another way of counting selects.
final class ProtoIndexes {
    /// Each candidate can cost a pass over the record.
    private static final int CANDIDATES_MAX = 8;

    private static final int MEMBERS_PER_STEP = 8;

    private ProtoIndexes() {}

    /// @param in reads `data` from `start`, and is left after the indexes
    static Descriptor read(
            FileDescriptor schema, CodedInputStream in, byte[] data, int start, Steps steps)
            throws IOException {
        int count = in.readSInt32();
        if (count < 0) {
            throw new DecodingException("it has " + count + " message indexes");
        }
        int first = count == 0 ? 0 : in.readSInt32();
        if (!isRecordType(schema.getMessageTypes(), first)) {
            throw missing(first);
        }
        List<Descriptor> types = List.of(schema.getMessageTypes().get(first));
        for (int i = 1; i < count; i++) {
            int index = in.readSInt32();
            types =
                    types.stream()
                            .flatMap(each -> candidates(each, index, steps))
                            .limit(CANDIDATES_MAX)
                            .toList();
            if (types.isEmpty()) {
                throw missing(index);
            }
        }
        if (types.size() == 1) {
            return types.getFirst();
        }
        int body = start + in.getTotalBytesRead();
        return types.stream()
                .filter(each -> ProtobufValidator.fits(each, data, body, steps))
                .findFirst()
                .orElse(types.getFirst());
    }

    private static Stream<Descriptor> candidates(Descriptor parent, int index, Steps steps) {
        List<Descriptor> nested = parent.getNestedTypes();
        steps.take(1L + (parent.getFieldCount() + nested.size()) / MEMBERS_PER_STEP);
        Set<Descriptor> groups =
                parent.getFields().stream()
                        .filter(each -> each.getType() == FieldDescriptor.Type.GROUP)
                        .map(FieldDescriptor::getMessageType)
                        .collect(Collectors.toSet());
        List<Descriptor> declared =
                nested.stream()
                        .filter(each -> !each.getOptions().getMapEntry() && !groups.contains(each))
                        .toList();
        Stream<Descriptor> shifted =
                IntStream.rangeClosed(0, nested.size() - declared.size())
                        .map(implied -> index - implied)
                        .filter(each -> isRecordType(declared, each))
                        .mapToObj(declared::get);
        return isRecordType(nested, index)
                ? Stream.concat(Stream.of(nested.get(index)), shifted).distinct()
                : shifted;
    }

    private static boolean isRecordType(List<Descriptor> messages, int index) {
        return index >= 0
                && index < messages.size()
                && !messages.get(index).getOptions().getMapEntry();
    }

    private static DecodingException missing(int index) {
        return new DecodingException("the schema has no message with index " + index);
    }
}
