package dev.odradek.broker.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The files of the console's pages, which lie in the jar below `web/`. Browsers keep them, and ask
/// whether the first page has changed. That names all others below a folder that stands for their
/// content, so that browsers need not ask for those again.
///
/// Threads: any but event loops.
final class WebFiles {
    private static final String FOLDER =
            WebFiles.class.getPackageName().replace('.', '/') + "/web/";
    private static final int NOT_MODIFIED = 304;

    /// Folders and a file, none of which is hidden or leads upwards.
    private static final Pattern NAME =
            Pattern.compile("(\\w[\\w-]*(\\.[\\w-]+)*/){0,8}\\w[\\w-]*(\\.[\\w-]+)+");

    private static final String INDEX = "index.html";
    private static final Pattern VERSION = Pattern.compile("v\\d+-\\p{XDigit}{8}/");
    private static final Pattern NAMED = Pattern.compile("(?:src|href)=\"([^\"]+)\"");
    private static final Pattern IMPORTED = Pattern.compile("from '(\\.[\\w./-]+)'");

    /// By ending; nothing else is served.
    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "mjs", "text/javascript; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "json", "application/json",
                    "svg", "image/svg+xml",
                    "png", "image/png",
                    "ico", "image/x-icon",
                    "woff2", "font/woff2",
                    "txt", "text/plain; charset=utf-8");

    private static final Map<String, String> HEADERS =
            Map.of(
                    "Cache-Control",
                    "no-cache",
                    "Content-Security-Policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:;"
                            + " connect-src 'self'; font-src 'self'; base-uri 'none';"
                            + " form-action 'none'; frame-ancestors 'none'",
                    "Referrer-Policy",
                    "same-origin",
                    "Cross-Origin-Resource-Policy",
                    "same-origin");

    /// Of files that were asked for; there are only as many as the jar has.
    private final Map<String, String> tags = new ConcurrentHashMap<>();

    /// Whoever comes at the same time may make it twice.
    private volatile @Nullable Index index;

    /// The first page as browsers get it.
    ///
    /// @param version the folder in which it names the other files
    private record Index(String html, String version) {}

    /// @param path below the folder, with or without a version before it
    /// @param known what the browser has, as it names that; null when it has nothing
    /// @return null when there is no such file
    @Nullable HttpAnswer find(String path, @Nullable String known) {
        Matcher version = VERSION.matcher(path);
        boolean hasVersion = version.lookingAt();
        String name = hasVersion ? path.substring(version.end()) : path;
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || !NAME.matcher(name).matches()) {
            return null;
        }
        var headers = new HashMap<>(HEADERS);
        headers.put("Content-Type", type);
        // Behind a proxy the first page may have come from a node of another release.
        if (hasVersion && version.group().equals(index().version())) {
            headers.put("Cache-Control", "max-age=31536000, immutable");
        }
        String tag = tags.get(name);
        if (tag != null && tag.equals(known)) {
            headers.put("ETag", tag);
            return new HttpAnswer(NOT_MODIFIED, headers, new byte[0]);
        }
        byte[] content =
                name.equals(INDEX) ? index().html().getBytes(StandardCharsets.UTF_8) : read(name);
        if (content == null) {
            return null;
        }
        headers.put("ETag", tags.computeIfAbsent(name, _ -> "\"" + digest(content) + "\""));
        return new HttpAnswer(200, headers, content);
    }

    private Index index() {
        Index known = index;
        if (known == null) {
            known = makeIndex();
            index = known;
        }
        return known;
    }

    /// It also names all modules, which a browser would otherwise find import by import.
    private static Index makeIndex() {
        String html = text(INDEX);
        var files = new LinkedHashMap<URI, String>();
        List<URI> named =
                NAMED.matcher(html).results().map(each -> URI.create(each.group(1))).toList();
        named.forEach(each -> collect(each, files));
        byte[] all = String.join("", files.values()).getBytes(StandardCharsets.UTF_8);
        String version = "v" + digest(all) + "/";
        String links =
                files.keySet().stream()
                        .filter(each -> !named.contains(each))
                        .map(each -> "  <link rel=\"modulepreload\" href=\"" + each + "\">\n  ")
                        .collect(Collectors.joining());
        return new Index(
                html.replace("</head>", links + "</head>")
                        .replace(ConsolePages.FILES, ConsolePages.FILES + version),
                version);
    }

    /// Adds the text of a file, and of all that it imports.
    private static void collect(URI file, Map<URI, String> files) {
        if (!files.containsKey(file)) {
            String text = text(file.getPath().substring(ConsolePages.FILES.length()));
            files.put(file, text);
            IMPORTED.matcher(text)
                    .results()
                    .forEach(each -> collect(file.resolve(each.group(1)), files));
        }
    }

    private static String text(String name) {
        byte[] content = read(name);
        if (content == null) {
            throw new IllegalStateException("web/" + name + " is missing from the jar");
        }
        return new String(content, StandardCharsets.UTF_8);
    }

    private static byte @Nullable [] read(String name) {
        // The class itself would look through all modules of the JDK first.
        try (InputStream file = WebFiles.class.getModule().getResourceAsStream(FOLDER + name)) {
            return file == null ? null : file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("web/" + name + " cannot be read from the jar", e);
        }
    }

    private static String digest(byte[] content) {
        var sum = new CRC32C();
        sum.update(content);
        return content.length + "-" + HexFormat.of().toHexDigits((int) sum.getValue());
    }
}
