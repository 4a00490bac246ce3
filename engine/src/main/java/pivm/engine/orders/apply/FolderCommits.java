package pivm.engine.orders.apply;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.connect.DeclaredResources;
import pivm.engine.kinds.ResourceKinds;
import pivm.engine.manifests.FolderRepository;
import pivm.engine.manifests.FolderTexts;
import pivm.engine.manifests.ManifestEditLock;
import pivm.engine.manifests.SafeFile;
import pivm.engine.manifests.Workspace;
import pivm.engine.memory.AppliedTexts;
import pivm.engine.memory.CommitMessage;
import pivm.engine.memory.FieldSet;
import pivm.engine.memory.ManifestParts;
import pivm.engine.memory.Run;
import pivm.engine.model.plan.Plan;
import pivm.engine.model.settings.FolderKeys;
import pivm.engine.model.settings.NotificationKeys;
import pivm.engine.plan.FolderBase;
import pivm.engine.plan.edit.PlannedFields;
import pivm.engine.plan.edit.TextJudge;
import pivm.engine.plan.identity.IdentityFile;
import pivm.engine.plan.result.ApplyOutcome;
import pivm.engine.plan.result.TextUndo;
import pivm.engine.rails.Actor;
import pivm.engine.report.PrintableText;
import pivm.engine.request.Request;
import pivm.engine.run.progress.RunResult;
import pivm.proxmox.config.SecretText;

/**
 * Commits what a manager has applied or adopted, in a folder that asks for that. It keeps no
 * record: a plan tells which uncommitted edits are in effect, so a later command makes up for a
 * failed commit.
 */
public final class FolderCommits {
  private static final String SETTINGS = "variables.json";

  /** What a new folder has besides its manifests. It joins their first commit. */
  private static final Pattern INITIAL_FILE =
      Pattern.compile(
          "\\.gitignore|(GEMINI|AGENTS)\\.md|(setup|uninstall)\\.sh|\\w+/\\w+/proxmox_\\w+\\.sh|\\.vscode/settings\\.json");

  /** What PIVM's commands write besides manifests. It is committed when the settings are. */
  private static final Pattern WRITTEN_FILE =
      Pattern.compile(Pattern.quote(IdentityFile.PATH) + "|recipients\\.txt|schemas/[^/]+\\.json");

  private static final Pattern URL = Pattern.compile("\\w+://[^\\s\"]+");

  private final Workspace workspace;
  private final Actor actor;
  private final FolderBase base;
  private final TextUndo.Planner planner;
  private final List<CommitMessage.Adoption> adoptions = new ArrayList<>();
  private final List<String> runs = new ArrayList<>();

  /** The texts before the first request or adoption; null while there is nothing to commit. */
  private @Nullable Map<String, String> untouched;

  private FieldSet verified = FieldSet.NONE;

  /** The fields for which the last run's verification spares the commit a plan of its own. */
  private FieldSet inSync = FieldSet.NONE;

  private boolean appliesManifests;
  private boolean appliesAll;

  public FolderCommits(
      Workspace workspace, Actor actor, TextUndo.Planner planner, FolderBase base) {
    this.base = base;
    this.workspace = workspace;
    this.actor = actor;
    this.planner = planner;
  }

  /** Notes that a request is about to run. */
  public void begin(Request request) {
    if (request instanceof Request.Reconcile apply) {
      appliesManifests = true;
      // Settings and policies are in no plan, so only a person's apply vouches for them.
      appliesAll |=
          actor instanceof Actor.Human
              && apply.fields() == null
              && apply.guests().isEmpty()
              && apply.resources().containsAll(ResourceKinds.applied());
    }
    untouched = untouched == null ? texts() : untouched;
  }

  /** Commits all that is in effect, with the settings, as a plain apply does. */
  public void commitAll() {
    begin(Request.Reconcile.usual());
    commit();
  }

  /** Notes a request's result. */
  public void end(ApplyOutcome outcome, DeclaredResources declared) {
    RunResult run = outcome.run();
    inSync = FieldSet.NONE;
    if (untouched != null && run != null) {
      runs.add(Run.shortId(run.run()));
      if (run.succeeded() && outcome.left() != null) {
        var fields = new PlannedFields(declared);
        Plan again = outcome.left().plan();
        FieldSet left = fields.unapplied(again);
        verified = verified.and(fields.begun(outcome.prepared()).only(one -> !left.touches(one)));
        if (outcome.prepared().request() instanceof Request.Reconcile apply
            && left.and(fields.undecided(again)).isEmpty()
            && again.differences().isEmpty()
            && new DeclaredResources(workspace.silent()).isSameAs(declared)) {
          inSync = FieldSet.of(apply.requested());
        }
      }
    }
  }

  /** Runs an edit that writes changes in Proxmox to the manifests. */
  public <T extends @Nullable Object> T adopting(ManifestEditLock.Edit<T> write)
      throws IOException {
    return adopting(Set.of(), write);
  }

  /**
   * @param replaced the VMIDs whose entries go to other guests
   */
  public <T extends @Nullable Object> T adopting(
      Set<Integer> replaced, ManifestEditLock.Edit<T> write) throws IOException {
    base.watch();
    Map<String, String> before = texts();
    T result = write.run();
    Map<String, String> after = texts();
    if (before != null && after != null) {
      untouched = untouched == null ? before : untouched;
      adoptions.add(new CommitMessage.Adoption(before, after, replaced));
    }
    return result;
  }

  /** Returns null if nothing is to be committed. A timer runs without the user's name and keys. */
  private @Nullable Map<String, String> texts() {
    if (actor instanceof Actor.Timer || !FolderKeys.commits(workspace.settings())) {
      return null;
    }
    try {
      FolderTexts folder = FolderTexts.of(workspace);
      return folder == null ? null : folder.read();
    } catch (IOException | PivmException unreadable) {
      warn(List.of(), unreadable.getMessage());
      return null;
    }
  }

  /**
   * Makes the commit, and returns its short id. A failure only causes a warning, and returns null.
   */
  public @Nullable String commit() {
    Map<String, String> before = untouched;
    untouched = null;
    Map<String, String> now = before == null ? null : texts();
    if (before == null || now == null || (!appliesManifests && now.equals(before))) {
      return null;
    }
    var files = new TreeSet<String>();
    try {
      return commit(Objects.requireNonNull(FolderTexts.of(workspace)), before, now, files);
    } catch (IOException | UncheckedIOException | PivmException failed) {
      warn(files, failed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      warn(files, "PIVM was interrupted");
    } finally {
      runs.clear();
      inSync = FieldSet.NONE;
      adoptions.clear();
    }
    return null;
  }

  /**
   * @param files receives the files to commit, as far as they are known
   */
  private @Nullable String commit(
      FolderTexts folder, Map<String, String> before, Map<String, String> now, Set<String> files)
      throws IOException, InterruptedException {
    FolderRepository git = FolderRepository.of(folder);
    if (git == null) {
      return null;
    }
    boolean first = git.files().stream().noneMatch(ManifestParts::isManifest);
    List<String> changed = git.changedFiles();
    var committed = new TreeMap<>(now);
    for (String file : changed) {
      if (now.containsKey(file)
          || (ManifestParts.isManifest(file) && Files.notExists(folder.root().resolve(file)))) {
        String text = git.text(file);
        committed.compute(file, (_, _) -> text);
        files.add(file);
      }
    }
    var texts =
        new TreeMap<>(committed.equals(now) ? now : applied(folder, committed, before, now, first));
    files.removeIf(file -> Objects.equals(texts.get(file), committed.get(file)));
    String message = new CommitMessage(committed, texts, verified).text(first, adoptions, runs);
    for (String file : changed) {
      Path path = folder.root().resolve(file);
      boolean settings = file.equals(SETTINGS) && path.equals(workspace.settingsFile());
      if (Files.isRegularFile(path)
          && ((settings || WRITTEN_FILE.matcher(file).matches())
              ? first || appliesAll
              : first && INITIAL_FILE.matcher(file).matches() && !git.files().contains(file))) {
        String text = SafeFile.read(path);
        if (settings && hasNewSecret(git.text(file), text)) {
          workspace.remark(
              "warning: "
                  + file
                  + " is not committed, because a URL in it seems to hold a secret. Set that in the environment, or commit the file yourself.");
        } else {
          texts.put(file, text);
          files.add(file);
        }
      }
    }
    String id = files.isEmpty() ? null : git.commit(files, texts, message);
    if (id == null) {
      return null;
    }
    base.committed();
    return id.substring(0, 7);
  }

  /**
   * Apart from URLs, the settings only accept references to secrets. Whoever knows a webhook's URL
   * can usually post to it, or read its messages.
   */
  private boolean hasNewSecret(@Nullable String committed, String settings) {
    String webhook = workspace.settings().text(NotificationKeys.WEBHOOK);
    return URL.matcher(settings)
        .results()
        .map(MatchResult::group)
        .filter(url -> committed == null || !committed.contains(url))
        .anyMatch(url -> url.equals(webhook) || SecretText.isIn(url));
  }

  private Map<String, String> applied(
      FolderTexts folder,
      Map<String, String> committed,
      Map<String, String> before,
      Map<String, String> now,
      boolean first)
      throws IOException {
    var judge = new TextJudge(folder, now, planner, null);
    FieldSet changed = judge.between(committed, now);
    if (changed == null) {
      throw new IOException("they or their last commit have errors");
    }
    FieldSet known =
        verified.and(Objects.requireNonNullElse(judge.between(before, now), FieldSet.NONE));
    AppliedTexts.Result result =
        new AppliedTexts(
                committed,
                now,
                changed,
                now.equals(before) && !changed.any(one -> !inSync.covers(one))
                    ? FieldSet.NONE
                    : judge.notInEffect(changed, known),
                first || appliesAll ? null : before,
                judge)
            .separate(folder.privateFiles(now.keySet()));
    if (result == null) {
      throw new IOException("they depend on edits that aren't applied");
    }
    result
        .withPasswords()
        .forEach(part ->
            workspace.remark(
                "warning: "
                    + PrintableText.line(part.words())
                    + " is not committed, because it seems to hold a password, or is a private file. Take that out or use a secret, or commit it yourself."));
    FieldSet left = judge.between(result.texts(), now);
    if (result.withPasswords().isEmpty() && left != null && left.any(verified::covers)) {
      workspace.remark(
          "note: some of this is only committed with the unapplied edits in the same entry, list or profile.");
    }
    return result.texts();
  }

  private void warn(Collection<String> files, @Nullable String reason) {
    workspace.remark(
        "warning: the changes to "
            + (files.isEmpty() || files.size() > 3 ? "the manifests" : String.join(", ", files))
            + " are saved but not committed: "
            + reason
            + ". The next pivm apply tries again.");
  }
}
