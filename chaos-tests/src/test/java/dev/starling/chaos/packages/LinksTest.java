package dev.starling.chaos.packages;

import static dev.starling.chaos.packages.PackageFiles.HOME;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the links of every page, and the paths of pages that other files name. */
final class LinksTest {
  private static final Path DOCS = HOME.resolve("docs");
  private static final Pattern LINK = Pattern.compile("]\\((?!\\w+://)([^)#\\s]*)#?([^)\\s]*)\\)");
  private static final Pattern PATH = Pattern.compile("(docs/[a-z0-9/-]+\\.md)#?([\\w-]*)");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
  private static final Pattern ID = Pattern.compile("<a id=\"([^\"]+)\"");

  private record Link(Path source, Path target, String anchor) {}

  @Test
  void everyLinkLeadsToAFileAndAnAnchor() throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path page : pages(HOME)) {
      links.addAll(links(page));
    }

    assertThat(links).hasSizeGreaterThan(100);
    assertThat(broken(links)).isEmpty();
  }

  @Test
  void everyPageThatASourceScriptOrManifestNamesExists() throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path file : files(HOME)) {
      // The stored examples of an earlier manual name the pages of that manual.
      if (file.getParent().endsWith("compat/files/manuals")) {
        continue;
      }
      // This charset also reads binary files.
      PATH.matcher(Files.readString(file, ISO_8859_1))
          .results()
          .forEach(path -> links.add(new Link(file, HOME.resolve(path.group(1)), path.group(2))));
    }

    assertThat(links).extracting(Link::source).contains(HOME.resolve("packaging/starling.service"));
    assertThat(broken(links)).isEmpty();
  }

  @Test
  void theIndexListsEveryPage() throws IOException {
    List<Path> unlisted = new ArrayList<>(pages(DOCS));
    Path index = DOCS.resolve("README.md");
    unlisted.remove(index);
    links(index).forEach(link -> unlisted.remove(link.target()));

    assertThat(unlisted).isEmpty();
  }

  @Test
  void aMissingFileOrHeadingIsFound(@TempDir Path folder) throws IOException {
    String text =
        """
        # The `node`'s name
        ```
        # comment
        ```
        [good](#the-nodes-name) [in code](#comment) [no file](gone.md#top)
        """;
    Path page = Files.writeString(folder.resolve("page.md"), text);

    assertThat(broken(links(page))).extracting(Link::anchor).containsExactly("comment", "top");
  }

  private static List<Link> links(Path page) throws IOException {
    return LINK.matcher(prose(page))
        .results()
        .map(
            link -> {
              Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
              return new Link(page, target.normalize(), link.group(2));
            })
        .toList();
  }

  private static List<Link> broken(List<Link> links) throws IOException {
    List<Link> broken = new ArrayList<>();
    for (Link link : links) {
      if (!Files.exists(link.target())
          || !(link.anchor().isEmpty() || anchors(link.target()).contains(link.anchor()))) {
        broken.add(link);
      }
    }
    return broken;
  }

  /** The names that GitHub gives to the headings of a page, and its explicit anchors. */
  private static List<String> anchors(Path page) throws IOException {
    String text = prose(page);
    Stream<String> headings =
        HEADING
            .matcher(text)
            .results()
            .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
            .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'));
    return Stream.concat(headings, ID.matcher(text).results().map(id -> id.group(1))).toList();
  }

  private static String prose(Path page) throws IOException {
    return CODE.matcher(Files.readString(page)).replaceAll("");
  }

  private static List<Path> pages(Path root) throws IOException {
    return files(root).stream().filter(file -> file.toString().endsWith(".md")).toList();
  }

  /** Without what a build has left, which may vanish meanwhile, and what an editor or Git keeps. */
  private static List<Path> files(Path root) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<Path>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = String.valueOf(folder.getFileName());
            boolean ours =
                name.startsWith(".")
                    ? Set.of(".ci", ".github").contains(name)
                    : !Set.of("target", "node_modules").contains(name);
            return ours || folder.equals(root)
                ? FileVisitResult.CONTINUE
                : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return files;
  }
}
