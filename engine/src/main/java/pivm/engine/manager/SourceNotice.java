package pivm.engine.manager;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.manager.GitSource.Pause;
import pivm.engine.model.inventory.Cluster;
import pivm.proxmox.ApiCall;
import pivm.proxmox.Proxmox;
import pivm.proxmox.ProxmoxException;
import pivm.proxmox.json.Json;

/**
 * Uses the comment of an empty resource pool to tell managers on other machines which repository
 * the cluster follows. Managers that run on nodes read this information from the cluster file
 * system instead.
 */
final class SourceNotice {
  private static final String POOL = Cluster.SOURCE_POOL;

  private final Proxmox proxmox;

  SourceNotice(Proxmox proxmox) {
    this.proxmox = proxmox;
  }

  /** Reads the comment; null if there is none, or if pools can't be read. */
  @Nullable GitSource read() {
    for (Json.Obj pool : proxmox.call(ApiCall.get("/pools")).objects()) {
      if (pool.text("poolid", "").equals(POOL)) {
        return SourceComment.read(pool.text("comment", ""));
      }
    }
    return null;
  }

  /**
   * Publishes the repository.
   *
   * @return false if the user lacks the permission to create pools
   */
  boolean write(GitSource source) {
    String comment = SourceComment.write(source);
    try {
      proxmox.call(ApiCall.put("/pools").with("poolid", POOL).with("comment", comment));
      return true;
    } catch (ProxmoxException missing) {
      try {
        proxmox.call(ApiCall.post("/pools").with("poolid", POOL).with("comment", comment));
        return true;
      } catch (ProxmoxException refused) {
        return false;
      }
    }
  }

  void remove() {
    try {
      proxmox.call(ApiCall.delete("/pools").with("poolid", POOL));
    } catch (ProxmoxException gone) {
      // The pool doesn't exist, so there is nothing to remove.
    }
  }

  /** The pool's comment. Its text is a stored format that other versions read: don't reword it. */
  static final class SourceComment {
    private static final Pattern COMMENT =
        Pattern.compile(
            "PIVM: this cluster follows git, (\\S+), branch (\\S+), since (\\S+) by (\\S+)"
                + "(?:; suspended since (\\S+) until (\\S+) by (\\S+))?");

    static String write(GitSource source) {
      Pause pause = source.pause();
      return "PIVM: this cluster follows git, "
          + source.repository()
          + ", branch "
          + source.branch()
          + ", since "
          + source.since()
          + " by "
          + source.by()
          + (pause == null
              ? ""
              : "; suspended since "
                  + pause.since()
                  + " until "
                  + pause.until()
                  + " by "
                  + pause.by());
    }

    /** Returns null for any other text. */
    static @Nullable GitSource read(String comment) {
      Matcher matcher = COMMENT.matcher(comment);
      if (!matcher.matches()) {
        return null;
      }
      Pause pause =
          matcher.group(5) == null
              ? null
              : new Pause(
                  matcher.group(7),
                  Instant.parse(matcher.group(5)),
                  Instant.parse(matcher.group(6)));
      return new GitSource(
          matcher.group(1),
          matcher.group(2),
          matcher.group(4),
          Instant.parse(matcher.group(3)),
          pause);
    }

    private SourceComment() {}
  }
}
