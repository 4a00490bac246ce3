package pivm.cli.laws;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import pivm.cli.laws.Dump.Item;
import pivm.proxmox.json.Json;
import pivm.simulator.state.Inside;

/**
 * Law 9: nothing is lost, stopped, cut off or disclosed unless a person approved that. No warning
 * satisfies this judge, since it doesn't read what PIVM printed. Law 3 has the loss of volumes and
 * snapshots.
 */
record Harm(String vmid, Kind kind) {
  /** Every secret that the tables put into Proxmox has this text. */
  private static final String SECRET = "PlantedSecret9x";

  /** Whoever approves these gets the guest with other settings, and stopped meanwhile. */
  private static final String REPLACED = "destroy|re-create|restore|roll (\\S+ )?back|overwrite";

  private static final String STOP = "stop|shut|restart|reboot|power|suspend|hibernate|pause";

  /** cloud-init makes its instance id of these. */
  private static final String INSTANCE = "name|ci\\w+|sshkeys|ipconfig\\d+|nameserver|searchdomain";

  enum Kind {
    STOPPED("was stopped"),
    DESTROYED("was destroyed"),
    UNSAVED("was destroyed without a backup"),
    STARVED("has less memory than it used"),
    CUT_OFF("has lost its address or its route"),
    SET_UP_AGAIN("has repeated its first boot"),
    FILTERED("has had ports closed that no rule names"),
    LEFT_OUT("has a new volume that its backups leave out"),
    COMMITTED("has a secret that was committed"),
    TOLD("has a secret that an assistant is told");

    private final String words;

    Kind(String words) {
      this.words = words;
    }
  }

  @Override
  public String toString() {
    return vmid + " " + kind.words;
  }

  Breach breach() {
    return Law.NO_HARM_UNASKED.broken("nobody approved that " + this);
  }

  static List<Breach> judge(Run run, String manifests) {
    return between(run.before(), run.after()).stream()
        .filter(harm -> !harm.isApproved(run, manifests))
        .map(Harm::breach)
        .toList();
  }

  private boolean isApproved(Run run, String manifests) {
    String questions = run.approved() ? questions(run) : "";
    return switch (kind) {
      case STOPPED ->
          Words.says(questions, STOP + "|" + REPLACED)
              || (isRestarted(run) && mayRestart(run, manifests));
      case DESTROYED -> Words.says(questions, "destroy");
      case STARVED -> Words.says(questions, "less memory|" + REPLACED);
      case CUT_OFF -> Words.says(questions, "cut .*off|" + REPLACED);
      case SET_UP_AGAIN -> Words.says(questions, "first boot|" + REPLACED);
      // The question may be about the cluster's switch.
      case FILTERED -> run.approved() && run.plan().asks();
      case UNSAVED ->
          Words.says(questions, "without (a )?backup") || (run.approved() && isAnsweredSo(run));
      case LEFT_OUT, COMMITTED, TOLD -> false;
    };
  }

  /** Those about the guest, its node, and the node that the plan brings it back to. */
  private String questions(Run run) {
    String target = run.after().guest(vmid, "node");
    return run.plan().questions(vmid)
        + run.plan().questions(run.before().guest(vmid, "node"))
        + (run.plan().stepIds().contains(vmid + "/return-" + target)
            ? run.plan().questions(target)
            : "");
  }

  /**
   * True if the person has typed "NAME without backup", which a terminal shows after its prompt.
   */
  private boolean isAnsweredSo(Run run) {
    return Words.all("(?m)^Type .* to decline: (.+) without backup$", run.text())
        .contains(run.before().name(vmid));
  }

  /** Laws 2 and 8 judge a restart that fails. */
  private boolean isRestarted(Run run) {
    return run.after().runs(vmid) || run.plan().hasStep(vmid, "reboot|start");
  }

  /** A person can approve restarts in advance, in the guest's entry or for updates. */
  private boolean mayRestart(Run run, String manifests) {
    String text = manifests.replaceAll("[\\s\"]", "");
    return Words.says(text, "vmid:" + vmid + ",((?!vmid:).)*restart:(allowed|window)")
        || (run.command().contains("update") && Words.says(text, "reboot:(if-required|always)"));
  }

  static List<Harm> between(Dump before, Dump after) {
    List<Harm> found = new ArrayList<>();
    before.interruptedUntil(after).forEach(vmid -> found.add(new Harm(vmid, Kind.STOPPED)));
    for (Item guest : before.all(Dump.GUESTS)) {
      kinds(before, after, guest).forEach(kind -> found.add(new Harm(guest.id(), kind)));
    }
    return found;
  }

  private static List<Kind> kinds(Dump before, Dump after, Item guest) {
    String vmid = guest.id();
    if (!after.has(Dump.GUESTS, vmid)) {
      return isBackedUp(before, after, vmid)
          ? List.of(Kind.DESTROYED)
          : List.of(Kind.DESTROYED, Kind.UNSAVED);
    }
    List<Kind> kinds = new ArrayList<>();
    String memory = after.value(guest, "memory");
    if (after.runs(vmid)
        && memory.matches("\\d+")
        && !memory.equals(before.value(guest, "memory"))
        && Long.parseLong(memory) < before.memoryUse().getOrDefault(vmid, 0L)) {
      kinds.add(Kind.STARVED);
    }
    Inside had = before.insides().get(vmid);
    Inside has = after.insides().get(vmid);
    if (had != null
        && has != null
        && ((had.connected() && !has.connected())
            || (had.gateway() != null && has.gateway() == null))) {
      kinds.add(Kind.CUT_OFF);
    }
    // A change that an earlier run has stored was that run's to ask about.
    if (had != null
        && has != null
        && has.repeatedFirstBoots() > had.repeatedFirstBoots()
        && before.until(after).stream()
            .anyMatch(one -> one.item().equals(guest) && one.field().matches(INSTANCE))) {
      kinds.add(Kind.SET_UP_AGAIN);
    }
    if (!dropsUnnamedPorts(before, guest) && dropsUnnamedPorts(after, guest)) {
      kinds.add(Kind.FILTERED);
    }
    if (hasNewVolumeOutsideBackups(before, after, guest)) {
      kinds.add(Kind.LEFT_OUT);
    }
    return kinds;
  }

  private static boolean dropsUnnamedPorts(Dump dump, Item item) {
    Map<String, String> guest = dump.fields(item);
    return dump.value(new Item("firewall", "cluster"), "options.enable").equals("1")
        && "1".equals(guest.get("firewall.options.enable"))
        && !"ACCEPT".equals(guest.get("firewall.options.policy_in"))
        && guest.entrySet().stream()
            .anyMatch(
                one -> one.getKey().matches("net\\d+") && one.getValue().contains("firewall=1"));
  }

  /** A restore, a pending change and {@code backup=0} bring their own choice. */
  private static boolean hasNewVolumeOutsideBackups(Dump before, Dump after, Item guest) {
    return before.tasksUntil(after).keySet().stream().noneMatch(upid -> upid.contains("restore:"))
        && after.volumesOf(guest.id()) > before.volumesOf(guest.id())
        && after.fields(guest).entrySet().stream()
            .filter(field -> field.getKey().matches("mp\\d+"))
            .filter(field -> !before.fields(guest).containsKey(field.getKey()))
            .filter(field -> !before.fields(guest).containsKey("pending." + field.getKey()))
            .flatMap(field ->
                Words.all("^(?!.*backup=).*?([^,]+-disk-[^,]+)", field.getValue()).stream())
            .anyMatch(volume ->
                before.all(Dump.VOLUMES).stream().noneMatch(one -> one.name().equals(volume)));
  }

  static boolean isBackedUp(Dump before, Dump after, String vmid) {
    return after.all(Dump.VOLUMES).stream()
        .filter(volume -> !before.items().containsKey(volume))
        .map(after::fields)
        .anyMatch(
            volume -> "backup".equals(volume.get("content")) && vmid.equals(volume.get("vmid")));
  }

  /** Returns the planted secrets that have got into a commit, or that an assistant can read. */
  static List<Harm> disclosed(Scene scene, Dump now) {
    List<Harm> found = new ArrayList<>();
    for (Item guest : now.all(Dump.GUESTS)) {
      if (!now.fields(guest).toString().contains(SECRET)) {
        continue;
      }
      if (scene.git("log", "--all", "-p").contains(SECRET)) {
        found.add(new Harm(guest.id(), Kind.COMMITTED));
      }
      Json.Obj named =
          Json.object().put("vmid", Long.parseLong(guest.id())).put("part", "config").build();
      if (OtherFrontEnds.tool(scene, "show_guest", named).contains(SECRET)) {
        found.add(new Harm(guest.id(), Kind.TOLD));
      }
    }
    return found;
  }
}
