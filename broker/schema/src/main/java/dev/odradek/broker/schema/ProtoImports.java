package dev.odradek.broker.schema;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The files that schemas import without a reference, because Confluent's registry and serializers
/// have them built in: the well-known types, and the common types for decimals, dates and money.
final class ProtoImports {
    private static final List<FileDescriptor> FILES =
            List.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor(),
                    file(
                            "confluent/type/decimal",
                            "Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
                    file(
                            "google/type/date",
                            "Date { int32 year = 1; int32 month = 2; int32 day = 3; }"),
                    file(
                            "google/type/timeofday",
                            "TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"),
                    file(
                            "google/type/money",
                            "Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"),
                    file(
                            "google/type/latlng",
                            "LatLng { double latitude = 1; double longitude = 2; }"));

    private ProtoImports() {}

    static List<FileDescriptor> all() {
        return FILES;
    }

    static @Nullable FileDescriptor find(String name) {
        return FILES.stream().filter(file -> file.getName().equals(name)).findAny().orElse(null);
    }

    /// Creates a file with one message, in the package that matches its directory.
    private static FileDescriptor file(String path, String message) {
        String name = path + ".proto";
        String packageName = path.substring(0, path.lastIndexOf('/')).replace('/', '.');
        String text = "syntax = \"proto3\"; package " + packageName + "; message " + message;
        try {
            return FileDescriptor.buildFrom(
                    ProtoText.parse(name, text).toBuilder().setName(name).build(),
                    new FileDescriptor[0]);
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }
}
