package pivm.cli.laws;

import static pivm.cli.laws.Words.says;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import pivm.cli.laws.Dump.Difference;
import pivm.cli.laws.Dump.Item;

/** Law 1: every difference and every stop is in the plan's JSON, and visible in its text. */
final class WholeStory {
  private static final String STOPS =
      "stop|shut|reboot|(?<!at )restart|roll(s|ed)? ?back|destroy|re-create|power|restore";
  private static final String STARTS =
      "(re)?start(s|ed)?\\b|return|(comes?|brought|moves?) back\\b|→ running";

  /** The steps that make, move or replace all volumes of a guest. */
  private static final String RENEWS = "restore|create|clone|migrate|leave|return|template";

  private static final String DISK = "(scsi|virtio|sata|ide|mp|efidisk|tpmstate)\\d+|rootfs";

  private WholeStory() {}

  static List<Breach> judge(Run run) {
    List<Breach> breaches = new ArrayList<>();
    for (Difference difference : run.differences()) {
      String lack =
          switch (difference.item().kind()) {
            case Dump.GUESTS -> ofGuest(run, difference);
            case Dump.VOLUMES -> ofVolume(run, difference);
            case Dump.SYSTEMS -> ofSystem(run, difference);
            // These follow from the storages' and nodes' own settings.
            case "mounts", "nodes" -> "";
            default -> ofObject(run, difference);
          };
      if (!lack.isEmpty()) {
        breaches.add(Law.WHOLE_STORY.broken("not in the plan's " + lack + ": " + difference));
      }
    }
    for (String vmid : run.before().interruptedUntil(run.after())) {
      if (!says(run.plan().valuesAbout(vmid), STOPS) || !says(run.linesAbout(vmid), STOPS)) {
        breaches.add(Law.WHOLE_STORY.broken("the plan doesn't say that " + vmid + " stops"));
      } else if (run.plan().callsLive(vmid)) {
        breaches.add(Law.WHOLE_STORY.broken("the plan calls it live, but " + vmid + " stops"));
      }
    }
    return breaches;
  }

  private static String ofGuest(Run run, Difference difference) {
    String vmid = difference.item().id();
    String data = run.plan().valuesAbout(vmid);
    String lines = run.linesAbout(vmid);
    if (data.isEmpty() || lines.isEmpty()) {
      return data.isEmpty() ? "JSON" : "text";
    }
    if (difference.isWhole()) {
      return run.plan().hasStep(vmid, difference.isLoss() ? "destroy" : "create|clone|restore")
          ? ""
          : "JSON";
    }
    if (isRenewed(run, difference)
        || isDefault(run, difference)
        || isIdleFirewall(run, difference)) {
      return "";
    }
    String words = words(run, difference);
    // The text counts the safety snapshots of all guests in one line.
    boolean counted =
        difference.field().startsWith("snapshot.pre_automation_backup")
            && says(
                Printed.announced(run.text()),
                difference.from().isEmpty()
                    ? "snapshots? (\\w+ ){0,2}first"
                    : "(deletes|replaces) the \\w+ pre_automation_backup");
    // The step of a guest that HA takes off its node can't name a target.
    boolean byHa =
        difference.field().equals("node")
            && !run.before().guest(vmid, "ha").isEmpty()
            && run.plan().hasStep(vmid, "leave");
    return !byHa && !says(data, words)
        ? "JSON"
        : counted || says(lines, words + "|\\d+ more") ? "" : "text";
  }

  /** A guest that is made anew gets other volumes and ids, and a move renames its volumes. */
  private static boolean isRenewed(Run run, Difference difference) {
    return run.plan().hasStep(difference.item().id(), RENEWS)
        && difference.field().matches(DISK + "|unused\\d+|smbios1")
        && (!difference.from().isEmpty() || difference.field().equals("smbios1"))
        && !difference.isLoss();
  }

  /** A switch that is left out is off, and a VM has one core. A container has all of its node's. */
  private static boolean isDefault(Run run, Difference difference) {
    String only = difference.from() + difference.to();
    return difference.field().matches("protection|onboot")
        ? only.equals("0")
        : difference.field().equals("cores")
            && only.equals("1")
            && run.after().value(difference.item(), "type").equals("qemu");
  }

  /** Nobody can read a backup's firewall, which only matters if the cluster's is on. */
  private static boolean isIdleFirewall(Run run, Difference difference) {
    return difference.field().startsWith("firewall.")
        && says(run.plan().steps(difference.item().id()), "restore")
        && !run.after().value(new Dump.Item("firewall", "cluster"), "options.enable").equals("1");
  }

  /** Returns the words with which a plan may name a field. */
  private static String words(Run run, Difference difference) {
    String field = difference.field().replaceFirst("^pending\\.", "");
    if (field.startsWith("snapshot.")) {
      return "snapshot";
    }
    if (field.startsWith("firewall.")) {
      return "firewall|IP set";
    }
    if (field.matches("unused\\d+")) {
      String volume = difference.isLoss() ? difference.from() : difference.to();
      // A move may rename the volume that its restart detaches.
      boolean moves = says(run.plan().steps(difference.item().id()), "migrate|leave|return");
      Stream<String> slots =
          Stream.of(run.before(), run.after())
              .flatMap(dump -> dump.fields(difference.item()).entrySet().stream())
              .filter(one ->
                  one.getValue().contains(volume)
                      || (moves
                          && !difference.isLoss()
                          && one.getKey().matches("pending\\.mp\\d+")))
              .map(one -> Pattern.quote(one.getKey().replaceFirst("^pending\\.", "")));
      return String.join(
          "|", Stream.concat(Stream.of("unused", Pattern.quote(volume)), slots).toList());
    }
    return switch (field) {
      case "power" -> difference.to().equals("running") ? STARTS : STOPS;
      case "node" ->
          Pattern.quote(difference.to())
              + "|(?-i:HA) (may |will |then )?(move|bring|choose)|by (?-i:HA) (to|and restarted)|(to|on) another node";
      // Proxmox drops a device from the boot order together with the device.
      case "boot" -> "boot|net\\d|scsi\\d|ide\\d";
      case "name", "hostname" -> "(host|re)?name";
      case "ha" -> "\\bha\\b|" + STOPS + "|start";
      case "rootfs", "scsi0" -> field + "|storage";
      default -> Pattern.quote(field);
    };
  }

  private static String ofSystem(Run run, Difference difference) {
    return difference.isWhole()
            || run.plan()
                .hasStep(difference.item().id(), "upgrade|rollback|restore|create|clone|setup")
        ? ""
        : "JSON";
  }

  /** A volume is named by its file or its key, or by a step that concerns all of a guest's. */
  private static String ofVolume(Run run, Difference difference) {
    Item volume = difference.item();
    String owner = run.owner(volume);
    String file = volume.name().replaceFirst(".*[:/]", "");
    if (run.isReplica(volume)) {
      return "";
    }
    if (run.plan().toString().contains(file)
        && (!difference.isLoss() || Printed.announced(run.text()).contains(file))) {
      return "";
    }
    if (volume.name().contains(":backup/")) {
      String words = difference.isLoss() ? "backup\\b[^;\n]* (removed|deleted)" : "back(ed|s)? ?up";
      return difference.isLoss() && !run.plan().steps(owner).contains(file)
          ? "JSON"
          : says(run.linesAbout(owner), words) ? "" : "text";
    }
    if (run.plan().hasStep(owner, RENEWS + "|destroy|rollback")
        || !run.before().guest(owner, "node").equals(run.after().guest(owner, "node"))) {
      return "";
    }
    String keys =
        Stream.concat(
                Stream.of(file.contains("-state-") ? "snapshot" : Pattern.quote(file)),
                Stream.of(run.before(), run.after()).flatMap(dump -> dump.keysOf(volume).stream()))
            .collect(Collectors.joining("|"));
    return !says(run.plan().valuesAbout(owner), keys)
        ? "JSON"
        : says(run.linesAbout(owner), keys + "|storage|\\d+ more") ? "" : "text";
  }

  private static String ofObject(Run run, Difference difference) {
    String data = run.plan().toString();
    String kind = difference.item().kind();
    // A permission is named by its holder, and a node's object by its last part.
    String name =
        difference
            .item()
            .id()
            .replaceFirst(kind.equals("permissions") ? " .*" : "^.*?[ /](?=.)", "");
    if (List.of("users", "groups").contains(kind) && difference.field().matches("users|groups")) {
      name = (difference.isLoss() ? difference.from() : difference.to()).replaceFirst(",.*", "");
    }
    String words = Pattern.quote(name.equals("cluster") ? kind.replaceFirst("-.*", "") : name);
    return !says(data, words) ? "JSON" : !says(Printed.announced(run.text()), words) ? "text" : "";
  }
}
