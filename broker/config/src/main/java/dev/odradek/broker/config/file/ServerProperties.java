package dev.odradek.broker.config.file;

import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/// Reads the properties of a node: its file in the syntax of `java.util.Properties` (ISO 8859-1),
/// then what the command line overrides, then what config providers fill in. A file in UTF-16, as
/// PowerShell writes it, and one with a byte-order mark are read too.
public final class ServerProperties {
    private ServerProperties() {}

    /// @param file the properties file
    /// @param overrides `key=value` each, as given behind `--override`; a key alone stands for an
    ///   empty value
    /// @param environment variables of the process, for the provider that reads them
    /// @param others makes the providers that are not built in
    /// @return raw values by name, sorted
    /// @throws InvalidSettingException when the file cannot be read or a provider not be asked,
    ///   with one line
    public static Map<String, String> read(
            Path file,
            List<String> overrides,
            Map<String, String> environment,
            ValueSource.Factory others) {
        Map<String, String> values = load(file);
        override(values, overrides);
        return ConfigProviders.fillIn(values, environment, others);
    }

    /// Puts `key=value` texts over what is there; a key alone stands for an empty value.
    static void override(Map<String, String> values, List<String> overrides) {
        for (String override : overrides) {
            int equals = override.indexOf('=');
            String name = equals < 0 ? override : override.substring(0, equals);
            values.put(name, equals < 0 ? "" : override.substring(equals + 1));
        }
    }

    /// The entries of one properties file.
    ///
    /// @throws InvalidSettingException when it cannot be read, with one line
    public static Map<String, String> load(Path file) {
        return load(file, StandardCharsets.ISO_8859_1);
    }

    /// The entries of a file that a config provider reads, which is in UTF-8. One that cannot be is
    /// taken for ISO 8859-1.
    ///
    /// @throws InvalidSettingException when it cannot be read, with one line
    static Map<String, String> loadProvided(Path file) {
        return load(file, StandardCharsets.UTF_8);
    }

    private static Map<String, String> load(Path file, Charset charset) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text(Files.readAllBytes(file), charset)));
        } catch (NoSuchFileException _) {
            throw new InvalidSettingException("Cannot read " + file + ": there is no such file");
        } catch (AccessDeniedException _) {
            throw new InvalidSettingException("Cannot read " + file + ": permission denied");
        } catch (IOException | IllegalArgumentException e) {
            throw new InvalidSettingException("Cannot read " + file + ": " + e.getMessage());
        }
        Map<String, String> values = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(name -> values.put(name, properties.getProperty(name)));
        return values;
    }

    /// Tells UTF-16 by its mark, or by the zero in each of its ASCII characters. In a node's file
    /// every byte stays a character, behind the mark of UTF-8 too: a log directory that has been
    /// named so far must not get another name.
    private static String text(byte[] bytes, Charset charset) {
        int first = bytes.length < 2 ? -1 : Byte.toUnsignedInt(bytes[0]);
        int second = bytes.length < 2 ? -1 : Byte.toUnsignedInt(bytes[1]);
        if ((first == 0xFF && second == 0xFE) || (first > 0 && second == 0)) {
            return withoutMark(new String(bytes, StandardCharsets.UTF_16LE), "\uFEFF");
        }
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second > 0)) {
            return withoutMark(new String(bytes, StandardCharsets.UTF_16BE), "\uFEFF");
        }
        try {
            String mark = new String("\uFEFF".getBytes(StandardCharsets.UTF_8), charset);
            return withoutMark(
                    charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString(), mark);
        } catch (CharacterCodingException _) {
            return text(bytes, StandardCharsets.ISO_8859_1); // in which nothing is malformed
        }
    }

    private static String withoutMark(String text, String mark) {
        return text.startsWith(mark) ? text.substring(mark.length()) : text;
    }
}
