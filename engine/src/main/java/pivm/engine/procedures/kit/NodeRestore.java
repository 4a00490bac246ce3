package pivm.engine.procedures.kit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import pivm.engine.store.OwnerOnly;
import pivm.proxmox.command.NodeShell;

/** Gives a node those files of a former one that guests and backup jobs need. It replaces none. */
public final class NodeRestore {
  private static final Pattern RANGE =
      Pattern.compile("(?m)^(?:root|0):(\\d{1,10}):([1-9]\\d{0,9})\\s*$");

  /** The installer writes these, or the rebuild takes care of them. */
  private static final Pattern SET_UP =
      Pattern.compile("[^/]*|etc/(hostname|resolv\\.conf|sub[ug]id|network/interfaces\\.d/sdn)");

  private final Kit kit;
  private final String former;
  private final KitScript script;

  public NodeRestore(Kit kit, String former, NodeShell shell, String node) {
    this.kit = kit;
    this.former = former;
    script = new KitScript(shell, node);
  }

  private String kept(String path) {
    return KitFiles.NODES + former + "/" + path;
  }

  /**
   * Returns notes for the person.
   *
   * @param copies gets the files that differ, which only a person can fit to another machine
   */
  public List<String> run(Path copies) throws IOException, InterruptedException {
    if (kit.files().below(kept("")).isEmpty()) {
      return List.of();
    }
    snippets();
    idRanges();
    List<String> hooks = hooks();
    List<String> notes = new ArrayList<>();
    for (String hook : hooks) {
      script.add(hook, "700", kit.files().bytes(kept(hook)));
      notes.add("A backup job runs /" + hook + ". Install what it needs, or the job fails.");
    }

    KitFiles present = script.read("node");
    List<String> others =
        kit.files().below(kept("")).stream()
            .filter(path ->
                !SET_UP.matcher(path).matches()
                    && !hooks.contains(path)
                    && !settings(present.text(path))
                        .containsAll(settings(kit.files().text(kept(path)))))
            .toList();
    for (String path : others) {
      OwnerOnly.replace(copies.resolve(former).resolve(path), kit.files().bytes(kept(path)));
    }
    if (!others.isEmpty()) {
      notes.add(
          former
              + " had other settings in /"
              + String.join(", /", others)
              + ". Take what you need from "
              + copies.resolve(former)
              + ".");
    }
    return List.copyOf(notes);
  }

  /** Hook scripts must be executable; the others may have passwords for cloud-init. */
  private void snippets() throws IOException, InterruptedException {
    for (var snippet : kit.files().snippets(former).entrySet()) {
      String path = KitFiles.SNIPPETS + snippet.getKey();
      script.add(
          path, kit.files().text(kept(path)).startsWith("#!") ? "755" : "600", snippet.getValue());
    }
  }

  /** A container with {@code lxc.idmap} can be neither restored nor started without them. */
  private void idRanges() throws IOException, InterruptedException {
    for (String file : List.of("subuid", "subgid")) {
      for (MatchResult range :
          RANGE.matcher(kit.files().text(kept("etc/" + file))).results().toList()) {
        script.allowIds(file, Long.parseLong(range.group(1)), Long.parseLong(range.group(2)));
      }
    }
  }

  /** Returns the backup jobs' scripts, except those on a storage, which may not be mounted yet. */
  private List<String> hooks() {
    return kit.answer("/cluster/backup").objects().stream()
        .map(job -> job.text("script", "").replaceFirst("^/+", ""))
        .filter(path -> kit.files().has(kept(path)) && !path.startsWith("mnt/"))
        .distinct()
        .toList();
  }

  private static Set<String> settings(String file) {
    return file.lines()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .collect(Collectors.toSet());
  }
}
