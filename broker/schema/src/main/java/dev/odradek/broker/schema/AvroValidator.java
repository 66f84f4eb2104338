package dev.odradek.broker.schema;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.SchemaFormat;
import dev.odradek.broker.format.Steps;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/// Checks that bytes are exactly one value in Avro's binary encoding, without keeping the value.
final class AvroValidator {
    private static final int DEPTH_MAX = 10 * SchemaFormat.DEPTH_MAX;

    private final ByteArrayInputStream bytes;
    private final BinaryDecoder in;
    private final Steps steps;

    private AvroValidator(byte[] data, int start, Steps steps) {
        this.bytes = new ByteArrayInputStream(data, start, data.length - start);
        this.in = DecoderFactory.get().directBinaryDecoder(bytes, null);
        this.steps = steps;
    }

    /// @param steps limits the nulls and empty records, which take no bytes
    /// @throws DecodingException if they are not
    static void validate(Schema schema, byte[] data, int start, Steps steps) {
        if (schema.getType() == Schema.Type.BYTES) {
            // Confluent's serializers write top-level bytes without a length.
            return;
        }
        var validator = new AvroValidator(data, start, steps);
        try {
            validator.skip(schema, 0);
        } catch (EOFException _) {
            throw new DecodingException("it ends in the middle of a value");
        } catch (IOException e) {
            throw new DecodingException(String.valueOf(e.getMessage()));
        }
        if (validator.bytes.available() > 0) {
            throw new DecodingException(
                    validator.bytes.available() + " bytes remain after the value");
        }
    }

    private void skip(Schema schema, int depth) throws IOException {
        steps.take();
        if (depth > DEPTH_MAX) {
            throw new DecodingException("it is nested too deeply");
        }
        switch (schema.getType()) {
            case NULL -> {}
            case BOOLEAN -> in.readBoolean();
            case INT -> in.readInt();
            case LONG -> in.readLong();
            case FLOAT -> skipBytes(Float.BYTES);
            case DOUBLE -> skipBytes(Double.BYTES);
            case STRING, BYTES -> skipBytes(in.readLong());
            case FIXED -> skipBytes(schema.getFixedSize());
            case ENUM -> index(schema, schema.getEnumSymbols().size());
            case UNION ->
                    skip(schema.getTypes().get(index(schema, schema.getTypes().size())), depth);
            case RECORD -> {
                for (Schema.Field field : schema.getFields()) {
                    skip(field.schema(), depth + 1);
                }
            }
            case ARRAY -> skipBlocks(schema.getElementType(), false, depth + 1);
            case MAP -> skipBlocks(schema.getValueType(), true, depth + 1);
        }
    }

    private void skipBlocks(Schema element, boolean hasKeys, int depth) throws IOException {
        for (long count = AvroPayload.blockCount(in);
                count > 0;
                count = AvroPayload.blockCount(in)) {
            for (long i = 0; i < count; i++) {
                if (hasKeys) {
                    skipBytes(in.readLong());
                }
                skip(element, depth);
            }
        }
    }

    private int index(Schema schema, int count) throws IOException {
        int index = in.readInt();
        if (index < 0 || index >= count) {
            throw new DecodingException(
                    "the " + schema.getType().getName() + " has no member " + index);
        }
        return index;
    }

    private void skipBytes(long length) throws IOException {
        if (length < 0 || bytes.skip(length) != length) {
            throw new EOFException();
        }
    }
}
