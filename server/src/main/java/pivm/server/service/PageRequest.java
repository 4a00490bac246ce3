package pivm.server.service;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A request that a user submits through a form or URL.
 *
 * @param verb see {@link Verb}
 * @param object a VMID, a node or a run; empty for everything that is declared
 * @param detail see {@link Detail}; may be empty
 */
public record PageRequest(Verb verb, String object, String detail) {
  /** Applies everything that is declared. */
  public static final PageRequest ALL = new PageRequest(Verb.APPLY, "", "");

  /** Tests the planned changes on copies of all affected guests. */
  public static final PageRequest TRY_ALL = new PageRequest(Verb.TRY, "", "");

  /** The content of a request's {@code detail} field. */
  public enum Detail {
    NONE,
    /** How long the guest keeps this power state if git declares a different one. */
    UNTIL,
    /** See {@link MaintenanceChoices}. */
    CHOICES,
    /** The name of a snapshot. */
    NEW_SNAPSHOT,
    SNAPSHOT,
    /** The volume ID of a backup; empty for the latest backup. */
    BACKUP
  }

  /**
   * The actions of the page. The page has no access to the engine's actions, so {@code
   * PageRequests} maps these to them.
   */
  public enum Verb {
    /** Applies the manifests, either to one guest or to all guests. */
    APPLY("Apply", "Reset NAME to git", "", Detail.NONE),
    START("Start", "Start NAME", "", Detail.UNTIL),
    SHUTDOWN("Shut down", "Shut down NAME", "", Detail.UNTIL),
    RESTART("Restart", "Restart NAME", "", Detail.NONE),
    POWER_OFF("Power off", "Power off NAME", "", Detail.UNTIL),
    SNAPSHOT("Take snapshot", "Take a snapshot of NAME", "", Detail.NEW_SNAPSHOT),
    ROLL_BACK("Roll back", "Roll NAME back to DETAIL", "", Detail.SNAPSHOT),
    BACK_UP("Back up now", "Back up NAME", "", Detail.NONE),
    REHEARSE("Rehearse", "Rehearse the backup of NAME", "", Detail.NONE),
    TRY(
        "Try on copies",
        "Try the changes on a copy of NAME",
        "Try the changes on copies",
        Detail.NONE),
    RESTORE("Restore", "Restore NAME from a backup", "", Detail.BACKUP),
    RESTORE_COPY("Restore as a copy", "Restore a copy of NAME", "", Detail.BACKUP),
    /** Undoes the run specified in the request's {@code object} field. */
    UNDO("Undo", "Undo the run of NAME", "", Detail.NONE),
    FETCH_IMAGES("Fetch", "", "Fetch images", Detail.NONE),
    /** Applies the nodes' network configurations; each node's change has to be confirmed. */
    APPLY_NETWORK("Apply", "", "Apply networks", Detail.NONE),
    /** Restores a node's network to its state before the last confirmed change. */
    REVERT_NETWORK("Revert", "Revert the network of NAME", "", Detail.NONE),
    EMPTY_NODE("Empty", "Empty NAME", "", Detail.CHOICES),
    BRING_BACK_NODE("Bring back", "Bring NAME back", "", Detail.CHOICES),
    UPDATE_NODES("Update", "Update NAME", "Update all nodes", Detail.NONE),
    UPDATE_CONTAINERS("Update", "Update packages in NAME", "Update containers", Detail.NONE);

    private final String title;
    private final String one;
    private final String all;
    private final Detail detail;

    Verb(String title, String one, String all, Detail detail) {
      this.title = title;
      this.one = one;
      this.all = all;
      this.detail = detail;
    }

    /** The name in URLs and forms. */
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The label of its button. */
    public String title() {
      return title;
    }

    /** The meaning of the request's detail. */
    public Detail detail() {
      return detail;
    }
  }

  public PageRequest(Verb verb, int vmid) {
    this(verb, Integer.toString(vmid), "");
  }

  /** Returns the URL of the request's plan. */
  public String address() {
    return isAll()
        ? "/plan"
        : "/plan?do="
            + verb.word()
            + "&of="
            + URLEncoder.encode(object, StandardCharsets.UTF_8)
            + "&with="
            + URLEncoder.encode(detail, StandardCharsets.UTF_8);
  }

  /** True if the request applies everything that the manifests declare. */
  public boolean isAll() {
    return equals(ALL);
  }

  /**
   * Returns the heading of the request's plan: {@code Shut down web-01}.
   *
   * @param name the name of the guest or node
   */
  public String heading(String name) {
    return object.isEmpty() || verb.one.isEmpty()
        ? verb.all
        : verb.one.replace("DETAIL", detail).replace("NAME", name);
  }
}
