package pivm.assistant;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import pivm.engine.ExitCode;
import pivm.engine.PivmException;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.kinds.collection.ClusterCollection;
import pivm.engine.kinds.collection.DesiredObject;
import pivm.engine.kinds.datacenter.ClusterCollections;
import pivm.engine.manager.DeclaredResources;
import pivm.engine.manager.ManagerCaller;
import pivm.engine.manager.assistant.UserRights;
import pivm.engine.manager.order.Edit;
import pivm.engine.manager.order.FileUses;
import pivm.engine.manager.order.Order;
import pivm.engine.manager.order.PlanRecord;
import pivm.engine.manager.order.PlanRecords;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.report.NameList;
import pivm.engine.workspace.SafeFile;
import pivm.engine.workspace.UserFiles;
import pivm.proxmox.config.RedactedValue;

/** Reads the files that entries name, and the texts that an assistant's plans write. */
record FolderFileText(ToolContext context, ManagerCaller caller, UserRights user) {
  private static final int MOST_NAMED = 20;

  /**
   * Returns text that this client has written itself; null if it isn't that.
   *
   * @param id a plan, or a file's path
   */
  @Nullable List<String> own(String id) {
    var records = new PlanRecords(context.store());
    PlanRecord plan = records.findAssistantPlan(id);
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
    for (PlanRecord earlier : records.assistantPlans()) {
      for (Order order : isOwn(earlier) ? earlier.orders() : List.<Order>of()) {
        for (ManifestChange.WriteFile file : order.files()) {
          if (file.path().equals(id) && file.text().equals(ifReadable(id))) {
            List<String> lines = new ArrayList<>();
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
  UntrustedTool.Found read(String path) {
    DeclaredResources declared = context.manager().declared();
    var files = new TreeMap<>(FileUses.of(declared));
    files.values().removeIf(uses -> !uses.stream().allMatch(this::mayChange));
    Set<FileUses.Use> uses = files.get(path);
    if (uses == null) {
      throw new PivmException(
          ExitCode.FAILED,
          "id is a plan of yours, or a file of entries that you may change"
              + (files.isEmpty()
                  ? "; there is no such file."
                  : ": "
                      + NameList.some(
                          files.keySet().stream().map(UntrustedText::value).toList(), MOST_NAMED)
                      + "."));
    }
    if (uses.stream().anyMatch(use -> isPrivate(use, declared))) {
      throw new PivmException(
          ExitCode.NOT_PERMITTED,
          UntrustedText.value(path) + " is private by its mode, so only a person reads it.");
    }
    try {
      return new UntrustedTool.Found(
          RedactedValue.ofLines(UserFiles.of(context.workspace()).text(path).stripTrailing()),
          List.of());
    } catch (IOException unreadable) {
      throw new PivmException(
          ExitCode.FAILED,
          List.of("It can't be read: " + SafeFile.why(unreadable) + "."),
          unreadable);
    }
  }

  private boolean mayChange(FileUses.Use use) {
    var edit = new Edit(Edit.Verb.CHANGE, use.kind(), use.id(), List.of(use.field() + "="));
    return edit.object().contract().mayDeclare(user.rights(), edit);
  }

  private static boolean isPrivate(FileUses.Use use, DeclaredResources declared) {
    ClusterCollection row = ClusterCollections.ofEntry(use.kind());
    DesiredObject entry =
        row == null ? null : declared.of(ResourceKinds.of(row)).entry(row, use.id());
    String mode = entry == null ? null : entry.value("mode");
    return mode != null && mode.matches("\\d*[0-3]");
  }
}
