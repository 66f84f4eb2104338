package dev.odradek.broker.format;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;

/// Builds the JSON text of one key or value, and limits the cost of doing so.
///
/// A few bytes can describe an enormous value, such as an Avro array of a billion nulls. The size
/// of the text and the number of [steps][#step] are therefore limited in proportion to the input.
/// Nesting is limited too, which bounds the recursion of the readers. Every method throws
/// [DecodingException] at a limit.
public final class BoundedJson {
    public static final int CHARS_MAX = 4 * 1024 * 1024;
    public static final int DEPTH_MAX = 100;

    /// Null and default fields take at most one byte, but their names are written in full.
    private static final int CHARS_PER_BYTE = 256;

    private static final int CHARS_FLOOR = 64 * 1024;
    private static final int CHARS_PER_STEP = 8;

    /// Converting longer numbers to text takes more than linear time.
    private static final int DECIMAL_BYTES_MAX = 512;

    private static final int DECIMAL_SCALE_MAX = 1_000;

    private final StringBuilder text = new StringBuilder();
    private final int charsMax;
    private int stepsLeft;
    private int depth;
    private boolean needsComma;

    public BoundedJson(int inputBytes) {
        this.charsMax = (int) Math.min(CHARS_MAX, CHARS_FLOOR + (long) CHARS_PER_BYTE * inputBytes);
        this.stepsLeft = charsMax / CHARS_PER_STEP;
    }

    public static DecodingException tooDeep() {
        return new DecodingException("it is nested more than " + DEPTH_MAX + " levels deep");
    }

    /// Accounts for a unit of work or memory that may produce no text.
    public void step() {
        if (--stepsLeft < 0) {
            throw new DecodingException("it has too many fields to display");
        }
    }

    public void beginObject() {
        begin("{");
    }

    public void endObject() {
        end('}');
    }

    public void beginArray() {
        begin("[");
    }

    public void endArray() {
        end(']');
    }

    private void begin(String bracket) {
        if (++depth > DEPTH_MAX) {
            throw tooDeep();
        }
        literal(bracket);
        needsComma = false;
    }

    private void end(char bracket) {
        depth--;
        text.append(bracket);
        needsComma = true;
        reserve(0);
    }

    /// Begins a field, whose value must be written next.
    public void name(String name) {
        string(name);
        text.append(':');
        needsComma = false;
    }

    public void string(String value) {
        reserve(value.length());
        literal("\"");
        JsonStringEncoder.getInstance().quoteAsString(value, text);
        text.append('"');
        reserve(0);
    }

    /// Writes bytes as a Base64 string.
    public void bytes(byte[] value) {
        reserve(value.length);
        string(Base64.getEncoder().encodeToString(value));
    }

    public void number(long value) {
        literal(Long.toString(value));
    }

    /// Writes NaN and the infinities as strings, because JSON has no such numbers.
    public void number(double value) {
        floatingPoint(Double.toString(value), Double.isFinite(value));
    }

    /// Like [#number(double)], without the digits that widening would add.
    public void number(float value) {
        floatingPoint(Float.toString(value), Float.isFinite(value));
    }

    private void floatingPoint(String value, boolean isFinite) {
        if (isFinite) {
            literal(value);
        } else {
            string(value);
        }
    }

    /// @param unscaled a big-endian two's complement integer
    public void decimal(byte[] unscaled, int scale) {
        if (unscaled.length > DECIMAL_BYTES_MAX || Math.abs((long) scale) > DECIMAL_SCALE_MAX) {
            throw new DecodingException("it has a decimal with too many digits to display");
        }
        BigInteger digits = unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled);
        literal(new BigDecimal(digits, scale).toPlainString());
    }

    public void bool(boolean value) {
        literal(Boolean.toString(value));
    }

    public void nullValue() {
        literal("null");
    }

    /// Writes a token that is valid JSON already.
    public void literal(String token) {
        reserve(token.length() + 1);
        if (needsComma) {
            text.append(',');
        }
        text.append(token);
        needsComma = true;
    }

    private void reserve(int chars) {
        if (chars > charsMax - text.length()) {
            throw new DecodingException("its JSON form exceeds " + charsMax + " characters");
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
