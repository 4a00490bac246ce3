package pivm.engine.procedures.install;

import java.util.List;
import org.jspecify.annotations.Nullable;
import pivm.proxmox.Proxmox;
import pivm.proxmox.command.CommandRunner;

/**
 * Builds an {@link InstallPart} for each entry in the set-up record, so that the installed objects
 * can be removed.
 */
public final class InstallParts {
  private final InstallLayout layout;
  private final SetupRecord setupRecord;
  private final Systemd systemd;
  private final @Nullable Proxmox root;

  /**
   * @param root a connection to Proxmox as root; null if this machine isn't a node
   */
  public InstallParts(
      InstallLayout layout, SetupRecord setupRecord, Systemd systemd, @Nullable Proxmox root) {
    this.layout = layout;
    this.setupRecord = setupRecord;
    this.systemd = systemd;
    this.root = root;
  }

  /** Returns the part for an entry; null if its type is unknown. */
  public @Nullable InstallPart of(SetupRecord.Entry entry) {
    String name = entry.name();
    boolean kept = entry.kept();
    return switch (entry.what()) {
      case "folder" -> new FolderPart(layout.at(name), name, "rwxr-xr-x", kept);
      case "file" -> new FilePart(layout.at(name), name, "", "rw-r--r--", "", kept);
      case "link" -> new LinkPart(layout.at(name), name, "", kept);
      case "git" -> new GitPart(layout.at(name), name, null, CommandRunner.local(null));
      case "settings" ->
          new SettingsPart(layout.at(name), name, new java.util.LinkedHashMap<>(), List.of());
      case "timer" -> new TimerPart(layout.at(InstallLayout.UNITS), name, systemd);
      case "role", "user", "grant", "token", AccessLimitPart.TYPE ->
          root == null ? new UnreachablePart(entry) : onProxmox(entry, root);
      default -> null;
    };
  }

  private InstallPart onProxmox(SetupRecord.Entry entry, Proxmox api) {
    String name = entry.name();
    return switch (entry.what()) {
      case "role" -> new RolePart(api, name, List.of(), entry.detail());
      case "user" -> new UserPart(api, name, setupRecord);
      case "grant" -> {
        String[] words = entry.detail().split(" ", 2);
        yield new GrantPart(api, words[0], words[words.length - 1]);
      }
      case AccessLimitPart.TYPE -> {
        String[] words = entry.detail().split(" ", 2);
        yield new AccessLimitPart(api, words[0], words[words.length - 1]);
      }
      default -> {
        int mark = name.indexOf('!');
        String file = entry.detail();
        yield new TokenPart(
            api,
            name.substring(0, Math.max(0, mark)),
            name.substring(mark + 1),
            layout.at(file),
            file,
            setupRecord,
            false);
      }
    };
  }

  /** A Proxmox object that can't be removed, because this machine has no connection to Proxmox. */
  private record UnreachablePart(SetupRecord.Entry entry) implements InstallPart {
    @Override
    public String type() {
      return entry.what();
    }

    @Override
    public String name() {
      return entry.name();
    }

    @Override
    public Inspection inspect() {
      return new Inspection(State.BARRED, "this is not a Proxmox VE node");
    }

    @Override
    public void make() {}

    @Override
    public String remove() throws java.io.IOException {
      throw new java.io.IOException("this is not a Proxmox VE node, or PIVM isn't running as root");
    }
  }
}
