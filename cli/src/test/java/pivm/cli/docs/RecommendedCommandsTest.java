package pivm.cli.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import pivm.cli.CommandCatalogue;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;

/** Every command mentioned in messages and documentation exists with the given options. */
class RecommendedCommandsTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern COMMENT = Pattern.compile("(?m)^\\s*(?:/?\\*|//).*$");
  private static final Pattern JOINED = Pattern.compile("\"\\s*\\+\\s*\"");
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\\n]|\\\\.)*)\"");

  /** The rest of a command, up to the end of the sentence. */
  private static final String REST = "[^.;,)&|\"`\\n]*";

  private static final Pattern PIVM =
      Pattern.compile("(?<![\\w./!-])pivm ([a-z][a-z-]*(?: [a-z][a-z-]*)?)(" + REST + ")");
  private static final Pattern OPTION = Pattern.compile("(?<= )--?[a-z][a-z-]*");

  /** Words after {@code pivm} where it is the program's name in a sentence. */
  private static final Set<String> PROSE = Set.of("alone", "as", "is", "without");

  /** Commands in comments on pull requests. */
  private static final Set<String> COMMENTED = Set.of("try");

  /**
   * The options of Proxmox's own commands, by their first words. From their command tables
   * (qemu-server, src/PVE/CLI/qm.pm; pve-container, src/PVE/CLI/pct.pm; pve-access-control,
   * src/PVE/CLI/pveum.pm; pve-storage, src/PVE/CLI/pvesm.pm; pve-manager, PVE/CLI/pvenode.pm and
   * pvesh.pm; pve-cluster, src/PVE/CLI/pvecm.pm; pve-ha-manager, src/PVE/CLI/ha_manager.pm).
   */
  private static final Map<String, Set<String>> NODE =
      Map.ofEntries(
          Map.entry("qm list", Set.of()),
          Map.entry("qm disk move", Set.of("--format", "--target-vmid")),
          Map.entry("pvesm status", Set.of()),
          Map.entry("qm config", Set.of()),
          Map.entry("qm pending", Set.of()),
          Map.entry("qm unlock", Set.of()),
          Map.entry("qm resume", Set.of()),
          Map.entry("qm destroy", Set.of("--purge", "--skiplock")),
          Map.entry("qm guest exec", Set.of("--timeout", "--pass-stdin")),
          Map.entry("qm guest cmd", Set.of()),
          Map.entry("qm clone", Set.of("--full", "--snapname")),
          Map.entry("qm set", Set.of("--cicustom", "--delete", "--usb")),
          Map.entry("qm terminal", Set.of("--iface", "--escape")),
          Map.entry("pct list", Set.of()),
          Map.entry("pct fstrim", Set.of()),
          Map.entry("pct mount", Set.of()),
          Map.entry("pct unmount", Set.of()),
          Map.entry("pct set", Set.of("--memory", "--tags", "--cores")),
          Map.entry("pct config", Set.of()),
          Map.entry("pct snapshot", Set.of("--description")),
          Map.entry("pct restore", Set.of()),
          Map.entry("pct unlock", Set.of()),
          Map.entry("pct destroy", Set.of("--purge", "--force")),
          Map.entry("pct enter", Set.of("--keep-env")),
          Map.entry("pct exec", Set.of("--keep-env")),
          Map.entry("pct move-volume", Set.of("--target-vmid", "--delete")),
          Map.entry("pct reboot", Set.of("--timeout")),
          Map.entry("pveum acl modify", Set.of("--users", "--tokens", "--groups", "--roles")),
          Map.entry("pveum acl list", Set.of()),
          Map.entry("pveum passwd", Set.of()),
          Map.entry("pveum role add", Set.of("--privs")),
          Map.entry("pveum role modify", Set.of("--privs", "--append")),
          Map.entry("pveum user permissions", Set.of("--path")),
          Map.entry("pveum user add", Set.of("--comment")),
          Map.entry("pveum user modify", Set.of("--enable")),
          Map.entry("pveum user token add", Set.of("--privsep", "--output-format")),
          Map.entry("pveum user token remove", Set.of()),
          Map.entry("ha-manager crm-command arm-ha", Set.of()),
          Map.entry("ha-manager crm-command disarm-ha", Set.of()),
          Map.entry("pvecm status", Set.of()),
          Map.entry("pvecm add", Set.of()),
          Map.entry("pvecm create", Set.of()),
          Map.entry("pvecm delnode", Set.of()),
          Map.entry("pvecm expected", Set.of()),
          Map.entry("pvecm qdevice remove", Set.of()),
          Map.entry("pvecm updatecerts", Set.of()),
          Map.entry("pvesm add", Set.of()),
          Map.entry("pvecm qdevice setup", Set.of("--force")),
          Map.entry("pvenode cert info", Set.of()),
          Map.entry("pvenode cert delete", Set.of()),
          Map.entry("pvenode cert set", Set.of("--force", "--restart")),
          Map.entry("pvenode acme cert order", Set.of("--force")),
          Map.entry("pvesm set", Set.of("--content")),
          Map.entry("pvesm remove", Set.of()),
          Map.entry("ha-manager set", Set.of("--state")),
          Map.entry("pveum acl delete", Set.of("--users", "--tokens", "--groups", "--roles")),
          Map.entry("pvesm list", Set.of()),
          Map.entry("pvesm free", Set.of()),
          Map.entry("pvesm path", Set.of()),
          Map.entry("ha-manager status", Set.of()),
          Map.entry("ha-manager remove", Set.of()),
          Map.entry(
              "ha-manager add", Set.of("--state", "--failback", "--max_restart", "--max_relocate")),
          Map.entry("ha-manager crm-command node-maintenance", Set.of()),
          Map.entry("pvesh create /pools", Set.of("--poolid")));

  private static final Pattern TOOL =
      Pattern.compile(
          "(?<![\\w/-])(?:qm|pct|pveum|pvecm|pvenode|pvesm|ha-manager) (?!of )[a-z]" + REST);

  /** All messages and documentation, with their positions. */
  private static Map<String, List<String>> texts() throws IOException {
    var texts = new TreeMap<String, List<String>>();
    for (String folder : List.of("core", "engine", "cli", "proxmox-client")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(folder).resolve("src/main/java"))) {
        for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
          String code = COMMENT.matcher(Files.readString(file)).replaceAll("");
          code = JOINED.matcher(code).replaceAll("");
          texts.put(
              file.toString(), LITERAL.matcher(code).results().map(one -> one.group(1)).toList());
        }
      }
    }
    try (Stream<Path> pages = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : pages.filter(one -> one.toString().endsWith(".md")).toList()) {
        texts.put(page.toString(), List.of(Files.readString(page)));
      }
    }
    // Generated from the help texts above; the bar that ends a table row would count as a word.
    texts.remove(ROOT.resolve("docs/reference/commands.md").toString());
    for (String page : List.of("README.md", "GEMINI.md", "CONTRIBUTING.md")) {
      texts.put(page, List.of(Files.readString(ROOT.resolve(page))));
    }
    return texts;
  }

  private static List<String> options(String rest) {
    return OPTION.matcher(rest).results().map(MatchResult::group).toList();
  }

  @Test
  void everyPivmCommandExistsWithItsOptions() throws IOException {
    var catalogue = new CommandCatalogue();
    var wrong = new TreeSet<String>();
    var seen = new TreeSet<String>();
    texts()
        .forEach((file, all) -> {
          for (String text : all) {
            for (MatchResult found : PIVM.matcher(text).results().toList()) {
              List<String> words = new ArrayList<>(List.of(found.group(1).split(" ")));
              CommandEntry entry = catalogue.find(words);
              if (entry != null) {
                seen.add(entry.name());
                var spec = CommandSpec.create();
                CommandOptions declared = CommandOptions.of(entry.command().get(), spec);
                options(found.group(2)).stream()
                    .filter(option ->
                        spec.findOption(option) == null && !declared.isField(option.substring(2)))
                    .forEach(option -> wrong.add(file + ": " + found.group() + ": " + option));
              } else if (!words.getFirst().equals("help")
                  && !PROSE.contains(words.getFirst())
                  && !COMMENTED.contains(found.group(1))
                  && !(words.size() == 1 && catalogue.isGroup(words.getFirst()))) {
                wrong.add(file + ": " + found.group());
              }
            }
          }
        });
    assertThat(wrong).isEmpty();
    assertThat(seen).contains("apply", "guest reboot", "guest release", "import");
  }

  @Test
  void everyCommandOfANodeIsOneOfItsTools() throws IOException {
    var wrong = new TreeSet<String>();
    var seen = new TreeSet<String>();
    texts()
        .forEach((file, all) -> {
          for (String text : all) {
            for (MatchResult found : TOOL.matcher(text).results().toList()) {
              String line = found.group();
              String form =
                  NODE.keySet().stream().filter(line::startsWith).findFirst().orElse(null);
              if (form == null) {
                wrong.add(file + ": " + line);
              } else {
                seen.add(form);
                options(line).stream()
                    .filter(option -> !NODE.getOrDefault(form, Set.of()).contains(option))
                    .forEach(option -> wrong.add(file + ": " + line + ": " + option));
              }
            }
          }
        });
    assertThat(wrong).isEmpty();
    assertThat(seen).contains("pveum acl modify", "pveum role add", "pvecm status");
  }
}
