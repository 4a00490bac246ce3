package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A reader can follow every link in the manual, and reach every page. */
class ManualLinksTest {
  private static final Path ROOT = Path.of("..");
  private static final Path DOCS = ROOT.resolve("docs");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *(`{3,})\\w*$.*?^ *\\1$");
  private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]*)#?([^)\\s]*)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");

  private record Link(Path from, Path to, String anchor) {}

  @Test
  void everyLinkLeadsToAFileAndItsHeading() throws IOException {
    List<Link> broken = new ArrayList<>();
    for (Link link : links()) {
      if (!Files.exists(link.to())
          || (!link.anchor().isEmpty() && !anchors(link.to()).contains(link.anchor()))) {
        broken.add(link);
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageIsWithinTwoLinksOfTheReadme() throws IOException {
    Path index = DOCS.resolve("README.md");
    assertThat(targets(ROOT.resolve("README.md"))).contains(index);
    List<Path> pages = new ArrayList<>(pages(DOCS, 2));
    pages.remove(index);
    assertThat(pages).isNotEmpty().isSubsetOf(targets(index));
  }

  @Test
  void thePackageHasThePageThatTheUnitsName() throws IOException {
    var link =
        Pattern.compile("ln -s (\\S+) \"\\$stage/usr/share/doc/pivm/setup.md\"")
            .matcher(Files.readString(ROOT.resolve("packaging/make-deb.sh")));
    assertThat(link.find()).isTrue();
    assertThat(ROOT.resolve(link.group(1))).isRegularFile();
  }

  private static List<Path> targets(Path page) throws IOException {
    return links(List.of(page)).stream().map(Link::to).toList();
  }

  private static List<Link> links() throws IOException {
    List<Path> pages = new ArrayList<>(pages(ROOT, 1));
    pages.addAll(pages(DOCS, 2));
    pages.addAll(pages(ROOT.resolve("examples"), 2));
    return links(pages);
  }

  private static List<Link> links(List<Path> pages) throws IOException {
    List<Link> links = new ArrayList<>();
    for (Path page : pages) {
      for (var found : LINK.matcher(prose(page)).results().toList()) {
        Path to = found.group(1).isEmpty() ? page : page.resolveSibling(found.group(1));
        links.add(new Link(page, to.normalize(), found.group(2)));
      }
    }
    return links;
  }

  private static List<Path> pages(Path folder, int depth) throws IOException {
    try (Stream<Path> files = Files.walk(folder, depth)) {
      return files.filter(file -> file.toString().endsWith(".md")).toList();
    }
  }

  /** The anchors that forges make from a page's headings. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static String prose(Path page) throws IOException {
    return CODE.matcher(Files.readString(page)).replaceAll("");
  }
}
