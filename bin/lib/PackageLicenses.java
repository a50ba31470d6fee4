import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the file copyright and the folder licenses of a package. Fails if a library's licence text
 * is in neither its jar nor TEXTS/GROUP.txt, unless that licence is Apache-2.0, like Starling's.
 *
 * <p>Arguments: BOM JARS TEXTS OUTPUT. The class path needs the speaker's jars, for Jackson.
 */
final class PackageLicenses {
  private static final Pattern LEGAL =
      Pattern.compile("(META-INF/)?[\\w-]*(LICENSE|NOTICE)[\\w-]*(\\.txt|\\.md)?");
  private static final String HEAD =
      """
      Starling is licensed under the Apache License 2.0, which is in licenses/Apache-2.0.txt.

      The Java runtime is OpenJDK, under GPL-2.0-only WITH Classpath-exception-2.0. Its licences and
      notices are in the folder runtime/legal of the installation (/usr/lib/starling for the .deb
      and the RPM). sbom.cdx.json names its vendor and version; the vendor publishes its source.

      The libraries follow, with their Maven coordinates, under which their sources are published.
      Their licence texts and notices are in the folder licenses.

      """;

  public static void main(String[] arguments) throws IOException {
    Path texts = Path.of(arguments[2]);
    Path licenses = Files.createDirectories(Path.of(arguments[3], "licenses"));
    Files.copy(texts.resolve("../../LICENSE"), licenses.resolve("Apache-2.0.txt"));
    Files.copy(texts.resolve("MIT.txt"), licenses.resolve("MIT.txt"));
    Files.copy(Path.of("/usr/share/common-licenses/LGPL-2.1"), licenses.resolve("LGPL-2.1.txt"));
    var copyright = new StringBuilder(HEAD);
    JsonNode bom = new JsonMapper().readTree(Path.of(arguments[0]));
    for (JsonNode library : bom.path("components")) {
      String group = library.path("group").asString();
      String name = library.path("name").asString();
      String version = library.path("version").asString();
      Path jar = Path.of(arguments[1], name + "-" + version + ".jar");
      Path text = texts.resolve(group + ".txt");
      // The BOM also has libraries that only the compiler needs.
      if (group.equals("dev.starling") || !(Files.exists(jar) || Files.exists(text))) {
        continue;
      }
      Path folder = licenses.resolve(name + "-" + version);
      extract(jar, folder);
      if (Files.exists(text)) {
        Files.copy(text, Files.createDirectories(folder).resolve("COPYING"));
      }
      List<String> names =
          library.path("licenses").valueStream().map(PackageLicenses::name).toList();
      if (!Files.exists(folder) && !names.contains("Apache-2.0")) {
        System.err.printf("%s %s has no licence text; add it as %s%n", name, names, text);
        System.exit(1);
      }
      copyright.append("%s:%s:%s  %s%n".formatted(group, name, version, String.join(", ", names)));
    }
    Files.writeString(licenses.resolveSibling("copyright"), copyright);
  }

  private static String name(JsonNode choice) {
    JsonNode license = choice.path("license");
    String expression = choice.path("expression").asString("");
    return license.path("id").asString(license.path("name").asString(expression));
  }

  private static void extract(Path jar, Path folder) throws IOException {
    if (!Files.exists(jar)) {
      return;
    }
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        if (LEGAL.matcher(entry.getName()).matches()) {
          String name = entry.getName().replace("META-INF/", "");
          Path file = Files.createDirectories(folder).resolve(name);
          Files.write(file, zip.getInputStream(entry).readAllBytes());
        }
      }
    }
  }
}
