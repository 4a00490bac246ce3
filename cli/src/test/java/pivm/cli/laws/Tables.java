package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.laws.Walk.Step;
import pivm.cli.laws.Walk.Trait;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.CollectionField;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.proxmox.json.Json;
import pivm.proxmox.json.JsonText;

/** The traits, requests and manual changes, and the walks that are made of them. */
record Tables(List<Block> traits, List<Block> requests, List<Block> manualChanges) {
  private static final String KEEPS = "a folder that keeps";

  /** The percentage of walks and pairs in a folder that keeps. */
  private static final int KEEPING = Integer.getInteger("pivm.laws.keeping", 25);

  /** The percentage of a walk's requests that follow a manual change. */
  private static final int MANUAL = Integer.getInteger("pivm.laws.manual", 15);

  static final Tables ALL =
      new Tables(
          Block.read("traits.txt"),
          Stream.concat(
                  Block.read("requests.txt").stream(),
                  ClusterCollections.ALL.stream().map(Tables::life))
              .toList(),
          Block.read("manual-changes.txt"));

  /** Leaves out what changes the nodes, or needs what only the simulator can do. */
  Tables forRealCluster() {
    return new Tables(
        traits.stream().filter(one -> !one.needsSimulator()).toList(),
        requests.stream()
            .filter(one -> !one.needsSimulator())
            .map(Tables::withoutRunningVms)
            .filter(one -> one.suits(Target.CT) || one.suits(Target.VM))
            .toList(),
        manualChanges.stream().filter(one -> !one.needsSimulator()).toList());
  }

  /** A real cluster's VMs have no system that could shut down, and some can't be restored. */
  private static Block withoutRunningVms(Block request) {
    boolean starts =
        request.linesFor(Target.VM).stream()
            .anyMatch(line -> line.matches("(run|pivm) .*(start|reboot|running|restore).*"));
    return starts
        ? new Block(
            request.name(), Stream.concat(request.lines().stream(), Stream.of("only ct")).toList())
        : request;
  }

  /** Creates, changes and removes a collection's sample, which every collection must have. */
  static Block life(ClusterCollection row) {
    var lines =
        new ArrayList<>(List.of("only simulator", "covers " + row.word(), "covers each run"));
    Json.Obj sample = sample(row);
    if (row.word().equals("ha-rules")) {
      lines.add("maybe pvesh create /cluster/ha/resources --sid {sid}");
    }
    addWithNeeds(row, lines);
    lines.addAll(List.of("run apply", edit(row, "set", sample.get("changed")), "run apply"));
    if (!row.isPermanent()) {
      lines.addAll(List.of(edit(row, "remove", Json.of((String) null)), "run apply"));
    }
    return new Block("life of " + row.word(), lines);
  }

  private static void addWithNeeds(ClusterCollection row, List<String> lines) {
    for (Json needed : sample(row).list("needs")) {
      int first = lines.size();
      addWithNeeds(ClusterCollections.get(String.valueOf(needed.asText())), lines);
      // An earlier request of the walk may have left it.
      lines
          .subList(first, lines.size())
          .replaceAll(line -> line.replaceFirst("^pivm", "maybe pivm"));
    }
    lines.add(edit(row, row.isPermanent() ? "set" : "add", sample(row).get("first")));
  }

  static Json.Obj sample(ClusterCollection row) {
    return JsonText.read(
            Block.resource("/pivm/contract/" + row.word() + ".json")
                .replace("CT:GUEST", "{sid}")
                .replace("ct:GUEST", "{sid}")
                .replace("GUEST", "{guest}")
                .replace("NODE", "{node}")
                .replace("PEER", "{peer}")
                .replace("SDN_SERVER", "https://sdn.invalid/api"))
        .asObject();
  }

  private static String edit(ClusterCollection row, String verb, Json fields) {
    var words = new ArrayList<>(List.of("pivm", ResourceKinds.of(row).command(), verb));
    if (!row.isOnly()) {
      words.add(sample(row).text("id", ""));
    }
    for (Map.Entry<String, Json> field : fields.asObject().members().entrySet()) {
      List<Json> values =
          field.getValue() instanceof Json.Arr list ? list.elements() : List.of(field.getValue());
      List<String> items = values.stream().map(Tables::word).toList();
      (row.field(field.getKey()).form() == CollectionField.Form.SET
              ? List.of(String.join(",", items))
              : items)
          .forEach(item -> words.add(field.getKey() + "=" + item));
    }
    return Words.join(words);
  }

  private static String word(Json value) {
    return value instanceof Json.Obj parts
        ? parts.has("secret")
            ? parts.text("secret", "")
            : parts.members().entrySet().stream()
                .map(part ->
                    part.getKey()
                        + "="
                        + (part.getValue() instanceof Json.Arr list
                            ? list.elements().stream()
                                .map(Tables::word)
                                .collect(Collectors.joining(";"))
                            : word(part.getValue())))
                .collect(Collectors.joining(","))
        : value instanceof Json.Bool
            ? JsonText.write(value)
            : String.valueOf(value.asText()).replace("\n", " ");
  }

  /**
   * Returns a walk for each trait with each request or manual change. The seed picks their guests
   * and manners.
   */
  List<Walk> pairs(long seed) {
    var only = Pattern.compile(System.getProperty("pivm.laws.only", ".*")).asMatchPredicate();
    var random = new Random(seed);
    List<Walk> walks = new ArrayList<>();
    for (Block trait : traits) {
      for (Block request : requests) {
        Target wanted = target(trait, anyTarget(random));
        Step step = step(request, wanted, random);
        if (only.test(trait.name()) || only.test(request.name())) {
          walks.add(
              new Walk(List.of(new Trait(trait, target(trait, step.target()))), List.of(step)));
        }
      }
    }
    Block apply = named(requests, "the timer's round");
    for (Block trait : traits) {
      for (Block change : manualChanges) {
        Step manual = manualStep(change, target(trait, anyTarget(random)), random);
        Step step = step(apply, manual.target(), random);
        if (only.test(trait.name()) || only.test(change.name())) {
          walks.add(
              new Walk(
                  List.of(new Trait(trait, target(trait, step.target()))), List.of(manual, step)));
        }
      }
    }
    walks.replaceAll(walk -> sometimesKeeping(walk, random));
    return walks;
  }

  /** Most people's folders keep, so this trait is more frequent than the others. */
  private Walk sometimesKeeping(Walk walk, Random random) {
    Block keeps = named(traits, KEEPS);
    var all = new ArrayList<>(walk.traits());
    if (random.nextInt(100) < KEEPING && all.stream().noneMatch(one -> one.block().equals(keeps))) {
      all.add(new Trait(keeps, Target.CT));
    }
    return new Walk(all, walk.steps());
  }

  private static Step manualStep(Block change, Target wanted, Random random) {
    return new Step(
        change,
        target(change, wanted),
        ManualStep.MANNERS.get(random.nextInt(ManualStep.MANNERS.size())),
        random.nextInt(1_000_000));
  }

  /** Returns a walk with a few traits and this many requests. */
  Walk walk(long seed, int length) {
    var random = new Random(new Random(seed).nextLong());
    Target main = anyTarget(random);
    List<Trait> chosen = new ArrayList<>();
    for (int i = Integer.getInteger("pivm.laws.traits", 2) + random.nextInt(5); i > 0; i--) {
      Block trait = traits.get(random.nextInt(traits.size()));
      if (chosen.stream()
          .noneMatch(one ->
              one.block().equals(trait)
                  || one.block().all("group").stream().anyMatch(trait.all("group")::contains))) {
        chosen.add(new Trait(trait, target(trait, main)));
      }
    }
    List<Step> steps = new ArrayList<>();
    while (steps.size() < length) {
      Block request = requests.get(random.nextInt(requests.size()));
      // The collections' samples have little to do with the guests.
      if (!request.name().startsWith("life of ") || random.nextInt(4) == 0) {
        if (random.nextInt(100) < MANUAL) {
          steps.add(
              manualStep(manualChanges.get(random.nextInt(manualChanges.size())), main, random));
        }
        steps.add(step(request, random.nextInt(4) == 0 ? main.other() : main, random));
      }
    }
    return sometimesKeeping(new Walk(chosen, steps), random);
  }

  private static Step step(Block request, Target wanted, Random random) {
    List<Manner> manners = new ArrayList<>(List.of(Manner.values()));
    manners.addAll(List.of(Manner.UNDONE, Manner.TYPED));
    if (request.all("same").isEmpty() && request.all("ask").isEmpty()) {
      manners.remove(Manner.COMPARED);
    }
    if (!request.lines().contains("run apply")) {
      manners.remove(Manner.TIMER);
    }
    return new Step(
        request,
        target(request, wanted),
        manners.get(random.nextInt(manners.size())),
        random.nextInt(1_000_000));
  }

  private static Target anyTarget(Random random) {
    return random.nextInt(2) == 0 ? Target.VM : Target.CT;
  }

  private static Target target(Block block, Target wanted) {
    return block.suits(wanted) ? wanted : wanted.other();
  }

  /** Reads a walk as a failure prints it. */
  Walk parse(String text) {
    List<Trait> chosen = new ArrayList<>();
    List<Step> steps = new ArrayList<>();
    for (String part : text.split(";", -1)) {
      String[] words = part.split("/", -1);
      Target target = Target.valueOf(words[1]);
      if (words.length == 2) {
        chosen.add(new Trait(named(traits, words[0]), target));
      } else {
        steps.add(
            new Step(
                named(Stream.concat(requests.stream(), manualChanges.stream()).toList(), words[0]),
                target,
                Manner.valueOf(words[2]),
                Long.parseLong(words[3])));
      }
    }
    return new Walk(chosen, steps);
  }

  private static Block named(List<Block> blocks, String name) {
    return blocks.stream()
        .filter(one -> one.name().equals(name))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("not in the tables: " + name));
  }

  /** {@code -Dpivm.collections=PATTERN} limits the proofs to some kinds. */
  static boolean isSelected(String kind) {
    return kind.matches(System.getProperty("pivm.collections", ".*"));
  }
}
