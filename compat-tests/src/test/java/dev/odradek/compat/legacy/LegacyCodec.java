package dev.odradek.compat.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.hostile.Wire;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Converts between JSON and the wire format with the classes of Kafka 3.9.
final class LegacyCodec implements AutoCloseable {
    private static final String COMMON = "org.apache.kafka.common.";
    private static final String JACKSON = "com.fasterxml.jackson.databind.";

    private final URLClassLoader loader;

    LegacyCodec() throws IOException {
        List<URL> jars = new ArrayList<>();
        try (var files = Files.newDirectoryStream(KafkaRelease.LAST_OF_3.jars(), "*.jar")) {
            for (Path jar : files) {
                jars.add(jar.toUri().toURL());
            }
        }
        loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// Returns the frame of a request in a version without tagged fields.
    byte[] frame(String api, short version, String json) throws ReflectiveOperationException {
        Object mapper = loader.loadClass(JACKSON + "ObjectMapper").getConstructor().newInstance();
        Object tree = mapper.getClass().getMethod("readTree", String.class).invoke(mapper, json);
        Object request = call("message." + api + "RequestDataJsonConverter", "read", tree, version);
        var key = (short) request.getClass().getMethod("apiKey").invoke(request);
        var body = (ByteBuffer) call("protocol.MessageUtil", "toByteBuffer", request, version);
        byte[] bytes = new byte[body.remaining()];
        body.get(bytes);
        return Wire.frame(Wire.header(key, version), bytes);
    }

    /// Returns the JSON of a response that starts with its header.
    String json(String api, short version, ByteBuffer response)
            throws ReflectiveOperationException {
        assertThat(response.getInt()).isEqualTo(Wire.CORRELATION_ID);
        Object input =
                type("protocol.ByteBufferAccessor")
                        .getConstructor(ByteBuffer.class)
                        .newInstance(response);
        Object body =
                type("message." + api + "ResponseData")
                        .getConstructor(type("protocol.Readable"), short.class)
                        .newInstance(input, version);
        assertThat(response.remaining()).as("bytes after the response").isZero();
        return call("message." + api + "ResponseDataJsonConverter", "write", body, version)
                .toString();
    }

    private Object call(String type, String name, Object argument, short version)
            throws ReflectiveOperationException {
        return Stream.of(type(type).getMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == 2)
                .findFirst()
                .orElseThrow()
                .invoke(null, argument, version);
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return loader.loadClass(COMMON + name);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
