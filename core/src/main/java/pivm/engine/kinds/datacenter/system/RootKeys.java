package pivm.engine.kinds.datacenter.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import pivm.engine.kinds.collection.ObjectDifference;
import pivm.engine.kinds.collection.ObjectFacts;
import pivm.engine.kinds.collection.ObjectReader;
import pivm.engine.kinds.collection.ObjectReview;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.NodeSystem;
import pivm.engine.model.inventory.Reading;
import pivm.engine.model.inventory.TextDigest;
import pivm.engine.model.manifest.PublicKey;
import pivm.engine.text.SpelledNumbers;
import pivm.proxmox.json.Json;

/**
 * The lines of root's authorized_keys, named by their comments. All nodes link to this one file,
 * which has their own keys too (pve-cluster, src/PVE/Cluster/Setup.pm).
 */
final class RootKeys extends SystemShape {
  private static final String FILE = "/etc/pve/priv/authorized_keys";
  private static final Pattern LINE =
      Pattern.compile(
          "\\s*+(?!#)(?:(.*?)\\s+)??((?:ssh|ecdsa|sk)-\\S+)\\s+(AAAA\\S+)\\s*(.*?)\\s*");

  private record Line(String text, String options, String key, String comment) {
    static Optional<Line> of(String text) {
      Matcher found = LINE.matcher(text);
      return found.matches()
          ? Optional.of(
              new Line(
                  text,
                  Objects.requireNonNullElse(found.group(1), ""),
                  found.group(2) + " " + found.group(3),
                  found.group(4)))
          : Optional.empty();
    }

    String name() {
      return comment.replaceAll("[^\\w@.+-]+", "-").replaceAll("^\\W+|-$", "");
    }
  }

  static String withoutComment(String key) {
    return Line.of(key).filter(line -> line.options().isEmpty()).map(Line::key).orElse(key);
  }

  static @Nullable String problem(String key) {
    return Line.of(key).filter(line -> !line.options().isEmpty()).isPresent()
        ? "begins with options; move them to the field options"
        : PublicKey.problem(key);
  }

  @Override
  public List<String> questions(String key, Map<String, String> wanted) {
    return List.of();
  }

  /** Keys that share a comment, or have none, get a part of their digest. */
  private SortedMap<String, Line> lines(NodeSystem system) {
    List<Line> lines =
        system.lines(FILE).stream().flatMap(text -> Line.of(text).stream()).distinct().toList();
    Map<String, Long> counts =
        lines.stream().collect(Collectors.groupingBy(Line::name, Collectors.counting()));
    var all = new TreeMap<String, Line>();
    for (Line line : lines) {
      String name = line.name();
      String exact = (name.isEmpty() ? "key" : name) + "-" + TextDigest.of(line.key(), 3);
      boolean plain =
          !name.isEmpty()
              && !asked(system).containsKey(exact)
              && (counts.getOrDefault(name, 0L) == 1
                  || line.key().equals(wanted(system, name, "key"))
                  || (NodeSystem.ABSENT.equals(asked(system).get(name)) && !all.containsKey(name)));
      all.put(plain ? name : exact, line);
    }
    return all;
  }

  @Override
  public SortedMap<String, Json.Obj> objects(NodeSystem system) {
    var all = new TreeMap<String, Json.Obj>();
    lines(system)
        .forEach((id, line) ->
            all.put(
                id, Json.object().put("key", line.key()).put("options", line.options()).build()));
    return all;
  }

  @Override
  public SortedMap<String, Json.Obj> list(String path, ObjectReader reader) {
    SortedMap<String, Json.Obj> all = super.list(path, reader);
    all.replaceAll((id, key) -> key.with(BUILT_IN, Json.of(isOfNode(id, reader.inventory()))));
    return all;
  }

  private static boolean isOfNode(String id, Inventory inventory) {
    return inventory.nodes().keySet().stream()
        .anyMatch(node -> id.matches("root@" + Pattern.quote(node) + "(\\..*|-\\p{XDigit}{6})?"));
  }

  @Override
  public void review(ObjectDifference change, ObjectFacts facts, ObjectReview review) {
    if (isOfNode(change.id(), facts.inventory())) {
      review.block("the nodes log in to each other with this key");
    }
    facts
        .objects()
        .forEach((id, values) -> {
          if (!id.equals(change.id())
              && change.written().containsKey("key")
              && Objects.equals(values.get("key"), change.after().get("key"))) {
            review.block("root already has this key as " + id + "; give the entry that id");
          }
        });
    super.review(change, facts, review);
  }

  @Override
  void write(String key, ObjectDifference change, SystemDraft draft) {
    Line old = lines(draft.before()).get(key);
    List<String> alike =
        lines(draft.before()).values().stream()
            .filter(line -> line.name().equals(key))
            .map(line -> key + "-" + TextDigest.of(line.key(), 3))
            .toList();
    if (alike.size() > 1) {
      draft.refuse("several keys have this comment; their ids are " + SpelledNumbers.list(alike));
    }
    var lines = new ArrayList<>(draft.after().lines(FILE));
    int place =
        old == null || !lines.contains(old.text()) ? lines.size() : lines.indexOf(old.text());
    // Another line with the same key would still let it in.
    lines.removeIf(text ->
        old != null && Line.of(text).filter(line -> line.key().equals(old.key())).isPresent());
    if (!change.removes()) {
      Map<String, String> after = change.after();
      lines.add(
          Math.min(place, lines.size()),
          String.join(
                  " ",
                  after.getOrDefault("options", ""),
                  after.getOrDefault("key", ""),
                  old != null && !change.changes("key") ? old.comment() : key)
              .strip());
    }
    draft.edit(FILE, lines);
  }

  @Override
  public Map<String, String> ignored(ObjectFacts facts) {
    var reasons = new TreeMap<String, String>();
    for (String node : facts.inventory().nodes().keySet()) {
      if (facts.inventory().online(node)
          && !Reading.attempt(() -> system(node, facts.reader()).has("node", "keys"))
              .orElse(false)) {
        asked(system("", facts.reader()))
            .keySet()
            .forEach(id ->
                reasons.put(
                    id,
                    "/root/.ssh/authorized_keys on "
                        + node
                        + " can't be read, or is no link to the cluster's keys; run there: pvecm updatecerts"));
      }
    }
    return reasons;
  }
}
