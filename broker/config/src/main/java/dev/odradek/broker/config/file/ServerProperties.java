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

/// Reads the properties of a node: first its file, in `java.util.Properties` syntax (ISO 8859-1),
/// then the command-line overrides, then the values from config providers. Files in UTF-16, as
/// PowerShell writes them, and files with a byte order mark are also accepted.
public final class ServerProperties {
    private ServerProperties() {}

    /// @param file the properties file
    /// @param overrides the `key=value` arguments of `--override`; a key without `=` sets an empty
    ///   value
    /// @param environment the environment variables of the process, for the environment variable
    ///   provider
    /// @param plugins creates the providers that are not built in
    /// @return raw values by name, sorted
    /// @throws InvalidSettingException if the file cannot be read or a provider fails
    public static Map<String, String> read(
            Path file,
            List<String> overrides,
            Map<String, String> environment,
            ValueSource.Factory plugins) {
        Map<String, String> values = load(file);
        override(values, overrides);
        return ConfigProviders.resolve(values, environment, plugins);
    }

    /// Applies `key=value` overrides; a key without `=` sets an empty value.
    public static void override(Map<String, String> values, List<String> overrides) {
        for (String override : overrides) {
            int equals = override.indexOf('=');
            String name = equals < 0 ? override : override.substring(0, equals);
            values.put(name, equals < 0 ? "" : override.substring(equals + 1));
        }
    }

    /// Loads a properties file.
    ///
    /// @throws InvalidSettingException if the file cannot be read
    public static Map<String, String> load(Path file) {
        return load(file, StandardCharsets.ISO_8859_1);
    }

    /// Loads a file for a config provider as UTF-8, or as ISO 8859-1 if it is not valid UTF-8.
    ///
    /// @throws InvalidSettingException if the file cannot be read
    static Map<String, String> loadProvided(Path file) {
        return load(file, StandardCharsets.UTF_8);
    }

    private static Map<String, String> load(Path file, Charset charset) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text(Files.readAllBytes(file), charset)));
        } catch (NoSuchFileException _) {
            throw new InvalidSettingException("Cannot read " + file + ": no such file");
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

    /// Decodes a file. UTF-16 is detected by its byte order mark, or by the zero byte in an ASCII
    /// character. Any other file is decoded with `charset`, even after a UTF-8 byte order mark. A
    /// node's properties file therefore stays ISO 8859-1, so that the name of an existing log
    /// directory does not change.
    private static String text(byte[] bytes, Charset charset) {
        int first = bytes.length < 2 ? -1 : Byte.toUnsignedInt(bytes[0]);
        int second = bytes.length < 2 ? -1 : Byte.toUnsignedInt(bytes[1]);
        if ((first == 0xFF && second == 0xFE) || (first > 0 && second == 0)) {
            return withoutBom(new String(bytes, StandardCharsets.UTF_16LE), "\uFEFF");
        }
        if ((first == 0xFE && second == 0xFF) || (first == 0 && second > 0)) {
            return withoutBom(new String(bytes, StandardCharsets.UTF_16BE), "\uFEFF");
        }
        try {
            String mark = new String("\uFEFF".getBytes(StandardCharsets.UTF_8), charset);
            return withoutBom(charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString(), mark);
        } catch (CharacterCodingException _) {
            return text(
                    bytes, StandardCharsets.ISO_8859_1); // every byte sequence is valid ISO 8859-1
        }
    }

    private static String withoutBom(String text, String mark) {
        return text.startsWith(mark) ? text.substring(mark.length()) : text;
    }
}
