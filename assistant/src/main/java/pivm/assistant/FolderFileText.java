package pivm.assistant;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.answers.FileCopies;
import pivm.engine.answers.FollowsGit;
import pivm.engine.answers.kind.ObjectListing;
import pivm.engine.answers.kind.ObjectName;
import pivm.engine.answers.records.PlanQueries;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DeclaredContent;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.system.SystemRows;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.UserFiles;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.orders.assistant.UserRights;
import pivm.engine.orders.edit.FileUses;
import pivm.engine.plan.ManagerCaller;
import pivm.engine.plan.stored.Edit;
import pivm.engine.plan.stored.Order;
import pivm.engine.plan.stored.PlanRecord;
import pivm.engine.report.NameList;
import pivm.proxmox.config.SecretText;

/** Reads the files that entries name, and the texts that an assistant's plans write. */
record FolderFileText(ToolContext context, ManagerCaller caller, UserRights user) {
  private static final int MOST_NAMED = 20;

  private static final String TO_COPY = "To let you read it, the user runs: pivm import node-files";

  /**
   * Returns text that this client has written itself; null if it isn't that.
   *
   * @param id a plan, or a file's path
   */
  @Nullable List<String> own(String id) throws InterruptedException {
    PlanRecord plan = context.plan(id);
    if (plan != null && isOwn(plan)) {
      List<String> lines = new ArrayList<>();
      for (Order order : plan.orders()) {
        order.files().forEach(file -> add(lines, file.path(), file.text()));
        order.edits().stream()
            .filter(edit -> !edit.isOfGuests())
            .flatMap(edit -> edit.set().stream())
            .filter(word -> word.startsWith("text="))
            .forEach(word -> add(lines, "text", word.substring("text=".length())));
      }
      return lines.isEmpty() ? List.of("That plan writes no file.") : lines;
    }
    for (PlanRecord earlier : context.manager().ask(PlanQueries.ofAssistants())) {
      for (Order order : isOwn(earlier) ? earlier.orders() : List.<Order>of()) {
        for (ManifestChange.WriteFile file : order.files()) {
          if (file.path().equals(id) && file.text().equals(ifReadable(id))) {
            List<String> lines = new ArrayList<>(comparedWithNodes(id, file.text()));
            add(lines, id, file.text());
            return lines;
          }
        }
      }
    }
    return null;
  }

  private boolean isOwn(PlanRecord plan) {
    return plan.isOf(caller.actor().label(), user.user());
  }

  private static void add(List<String> lines, String name, String text) {
    lines.add(UntrustedText.value(name) + ", as you wrote it:");
    lines.addAll(UntrustedText.foreign(text.stripTrailing()));
  }

  private @Nullable String ifReadable(String path) {
    try {
      return UserFiles.of(context.workspace()).text(path);
    } catch (IOException gone) {
      return null;
    }
  }

  /** Returns somebody else's file, with its secrets masked. */
  UntrustedTool.Found read(String id) throws InterruptedException {
    DeclaredResources declared = context.manager().declared();
    var files = new TreeMap<>(FileUses.of(declared));
    files.values().removeIf(uses -> !uses.stream().allMatch(this::mayChange));
    String path = files.containsKey("host/" + id) && !files.containsKey(id) ? "host/" + id : id;
    Set<FileUses.Use> uses = files.get(path);
    if (uses == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "id is a plan of yours, or a file of entries that you may change"
              + (files.isEmpty()
                  ? "; the manifest folder has none."
                  : ": "
                      + NameList.some(
                          files.keySet().stream().map(UntrustedText::value).toList(), MOST_NAMED)
                      + ".")
              + " Only a person reads a file on a node. "
              + TO_COPY);
    }
    try {
      UserFiles folder = UserFiles.of(context.workspace());
      String text = folder.text(path);
      // Git doesn't keep such modes.
      if ((!context.manager().ask(FollowsGit.AT_ALL) && folder.isPrivate(path))
          || uses.stream().anyMatch(use -> mayBePrivate(use, declared))) {
        throw new PivmException(
            ExitCode.NOT_PERMITTED,
            UntrustedText.value(path)
                + " isn't known to be readable by all users, here and on its nodes, so only a person reads it.");
      }
      return new UntrustedTool.Found(
          SecretText.maskedFile(text.stripTrailing()), comparedWithNodes(path, text));
    } catch (IOException unreadable) {
      throw new PivmException(
          ExitCode.FAILED, unreadable, "It can't be read: " + SafeFile.why(unreadable) + ".");
    }
  }

  /** Says where the folder's copy of a node's file isn't what the node has, or may not be. */
  private List<String> comparedWithNodes(String path, String text) throws InterruptedException {
    return context
        .manager()
        .ask(new FileCopies(path, text, context.seen().nodes().keySet()))
        .entrySet()
        .stream()
        .map(one ->
            "This is only the folder's copy: "
                + UntrustedText.value(one.getKey())
                + switch (one.getValue()) {
                  case UNREAD -> " couldn't be compared with it.";
                  case MISSING -> " isn't on the node.";
                  case OTHER ->
                      " has another text on the node. Don't diagnose or rewrite it from this one. "
                          + TO_COPY;
                })
        .toList();
  }

  private boolean mayChange(FileUses.Use use) {
    var edit = new Edit(Edit.Verb.CHANGE, use.kind(), use.id(), List.of(use.field() + "="));
    return ObjectName.of(edit).contract().mayDeclare(user.rights(), edit);
  }

  /** A node's file without a declared mode keeps the one that it has. */
  private boolean mayBePrivate(FileUses.Use use, DeclaredResources declared) {
    ClusterCollection row = SystemRows.FILES;
    if (!use.kind().equals(row.kind().entry())) {
      return false;
    }
    DesiredObject entry = declared.of(ResourceKinds.of(row)).entry(row, use.id());
    String mode = entry == null ? null : entry.value("mode");
    if (mode != null) {
      return DeclaredContent.isPrivate(mode);
    }
    ObjectListing listing = context.manager().ask(ObjectListing.of(ResourceKinds.of(row)));
    List<String> modes =
        listing.existing().entrySet().stream()
            .filter(one -> row.key(one.getKey()).equals(row.key(use.id())))
            .map(one -> one.getValue().getOrDefault("mode", ""))
            .toList();
    return modes.isEmpty()
        || !listing.unread().isEmpty()
        || modes.stream().anyMatch(DeclaredContent::isPrivate);
  }
}
