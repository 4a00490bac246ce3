package pivm.server.manager;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import pivm.engine.PivmException;
import pivm.engine.manager.PreparedPlan;
import pivm.engine.manager.order.Edit;
import pivm.engine.manager.pipeline.PlanningResult;
import pivm.engine.manager.query.Visibility;
import pivm.engine.model.inventory.AccessRights;
import pivm.engine.model.inventory.DiskKeeper;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.manifest.DesiredGuest;
import pivm.engine.model.manifest.DesiredState;
import pivm.engine.model.manifest.ImageReference;
import pivm.engine.model.manifest.Origin;
import pivm.engine.model.manifest.edit.ManifestChange;
import pivm.engine.model.plan.CountedNouns;
import pivm.engine.rails.Actor;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.NameList;
import pivm.gitops.proposal.Proposals;
import pivm.proxmox.ProxmoxException;
import pivm.server.manager.cache.ClusterCache;
import pivm.server.manager.cache.ClusterIndex;
import pivm.server.manager.plan.PlanFilter;
import pivm.server.service.AccessRefused;
import pivm.server.service.DraftView;
import pivm.server.service.EditView;
import pivm.server.service.EntryEditRequest;
import pivm.server.service.EntryEditRequest.Kind;
import pivm.server.service.GuestLine;
import pivm.server.service.GuestSelection;
import pivm.server.service.GuestView.Field;
import pivm.server.service.LoggedInUser;
import pivm.server.service.NewGuestView;
import pivm.server.service.ProposalService;
import pivm.server.service.ProposalView;
import pivm.server.service.ProposalsView;
import pivm.server.service.RequestResult;
import pivm.server.service.SearchResult.Other;

/** Proposes changes to the manifests in git. A person then has to merge each proposal. */
public final class ProposalApi implements ProposalService {
  private static final Duration FRESH = Duration.ofMinutes(1);
  private static final int LONGEST_TITLE = 100;
  private static final int MOST_NAMES = 3;

  private static final String OPEN = "proposals";

  private final UserLookup visitors;
  private final ClusterCache cache;
  private final ClusterIndex index;
  private volatile @Nullable Proposals proposals;

  /**
   * The previous list, kept so that proposals don't briefly vanish from open pages after each
   * change.
   */
  private volatile List<Proposals.OpenProposal> lastOpen = List.of();

  ProposalApi(UserLookup visitors, ClusterCache cache, ClusterIndex index) {
    this.visitors = visitors;
    this.cache = cache;
    this.index = index;
  }

  /** Nothing can be proposed until this method has been called. */
  void use(Proposals found) {
    proposals = found;
  }

  public boolean followed() {
    return proposals != null;
  }

  /** Everyone who could change a guest in Proxmox may propose a change to its declaration. */
  public static boolean may(AccessRights rights, int vmid) {
    return rights.everything()
        || (new Visibility(rights).seesGuest(vmid)
            && rights.on("/vms/" + vmid).stream().anyMatch(one -> one.startsWith("VM.Config.")));
  }

  /** True if the user may create a guest with any free VMID. */
  public static boolean mayCreate(AccessRights rights) {
    return rights.has("/vms/any", "VM.Allocate");
  }

  static boolean mayCreate(AccessRights rights, int vmid) {
    return rights.has("/vms/" + vmid, "VM.Allocate");
  }

  @Override
  public NewGuestView newGuest(LoggedInUser visitor) {
    AccessRights rights = visitors.rights(visitor);
    return new NewGuests(cache).form(index.guests(), rights, followed());
  }

  @Override
  public EditView edit(LoggedInUser visitor, int vmid) {
    AccessRights rights = visitors.rights(visitor);
    GuestOverview overview = index.guests();
    GuestLine guest = guest(overview, rights, vmid);
    DesiredGuest entry = overview.view().planned().desired().guest(vmid);
    if (entry == null) {
      throw new AccessRefused(
          false, guest.name() + " is not in any manifest. Add it to git first.");
    }
    return new EditView(guest, followed(), DeclaredFields.of(entry));
  }

  private static GuestLine guest(GuestOverview overview, AccessRights rights, int vmid) {
    GuestLine guest = GuestApi.line(overview, rights, vmid);
    if (!may(rights, vmid)) {
      throw new AccessRefused(
          false,
          "You don't have permission to propose changes to "
              + guest.name()
              + ": this requires VM.Config.*.");
    }
    return guest;
  }

  @Override
  public DraftView draft(LoggedInUser visitor, EntryEditRequest request) {
    AccessRights rights = visitors.rights(visitor);
    GuestOverview overview = index.guests();
    var previews = new DraftViews(overview.view(), rights);
    List<String> wrong =
        request.kind() == Kind.ADD
            ? NewGuestCheck.problems(request, overview.view().planned(), rights)
            : List.of();
    if (!wrong.isEmpty() || (request.kind() == Kind.ADD && !followed())) {
      return DraftView.refused(wrong);
    }
    try {
      Proposals.Draft draft = drafted(overview, visitor, rights, request);
      return previews.of(draft.lines(), draft.planned(), null);
    } catch (PivmException failure) {
      return previews.of(List.of(), null, failure);
    } catch (AccessRefused failure) {
      if (failure.unknown()) {
        throw failure;
      }
      return DraftView.refused(List.of(failure.sentence()));
    }
  }

  @Override
  public RequestResult propose(LoggedInUser visitor, EntryEditRequest request) {
    AccessRights rights = visitors.rightsNow(visitor);
    GuestOverview overview = index.guests();
    try {
      Proposals.Draft draft = drafted(overview, visitor, rights, request);
      Proposals.SentProposal proposal = service().send(draft);
      return new RequestResult(true, proposal.page() == null ? proposal.branch() : proposal.page());
    } catch (PivmException failure) {
      return new RequestResult(false, PlanFilter.error(failure, overview.view().planned(), rights));
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    } finally {
      cache.drop(OPEN);
    }
  }

  /** Opens a proposal for a change that was already made on the cluster. */
  public void propose(List<? extends ManifestChange> changes, String title, Actor by)
      throws InterruptedException {
    Proposals service = service();
    service.send(service.draft(changes, title, by));
  }

  private Proposals service() {
    Proposals found = proposals;
    if (found == null) {
      throw new AccessRefused(
          false, "This cluster doesn't follow a repository, so you can't open proposals.");
    }
    return found;
  }

  private Proposals.Draft drafted(
      GuestOverview overview, LoggedInUser visitor, AccessRights rights, EntryEditRequest request) {
    Proposals service = service();
    String name =
        switch (request.kind()) {
          case ADD -> "guest " + request.vmid();
          case PLACE -> OtherNodes.toPlace(overview, rights, request.vmid()).name();
          case IMPORT -> "guests";
          case OBJECT, ADD_OBJECT, SET_OBJECT -> "";
          case KEEP_OBJECT -> request.object() + " as it runs";
          case IGNORE_OBJECT -> request.object() + ": ignore what differs";
          case JOIN_JOB ->
              NameList.some(
                      several(request).stream()
                          .map(vmid -> guest(overview, rights, vmid).name())
                          .toList(),
                      MOST_NAMES)
                  .replace(LineWrapper.TIE, ' ');
          case SET, AS_IT_RUNS, IGNORE -> name(overview, rights, request);
        };
    try {
      List<ManifestChange> changes = changes(overview, rights, request);
      String title =
          request.title().isBlank() ? title(name, request, changes) : request.title().strip();
      return service.draft(
          changes,
          title.substring(0, Math.min(LONGEST_TITLE, title.length())),
          new Actor.Human(visitor.user()));
    } catch (ProxmoxException away) {
      throw new AccessRefused(false, "Proxmox can't be reached: " + away.getMessage());
    } catch (InterruptedException interrupted) {
      throw interrupted(interrupted);
    }
  }

  private static IllegalStateException interrupted(InterruptedException interrupted) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted", interrupted);
  }

  private static String name(
      GuestOverview overview, AccessRights rights, EntryEditRequest request) {
    return guest(overview, rights, request.vmid()).name();
  }

  private List<ManifestChange> changes(
      GuestOverview overview, AccessRights rights, EntryEditRequest request)
      throws InterruptedException {
    var one = new TreeSet<>(List.of(request.vmid()));
    checkImage(overview.view().planned().desired(), rights, request);
    return switch (request.kind()) {
      case SET -> List.of(new ManifestChange.SetFields(one, known(request.fields(), false)));
      case JOIN_JOB ->
          new DatacenterApi(cache)
              .joining(
                  rights,
                  known(request.fields(), false).getFirst().replaceFirst("^backup_job=", ""),
                  several(request));
      case PLACE ->
          List.of(new ManifestChange.SetFields(one, OtherNodes.placed(overview, request)));
      case ADD -> {
        if (!mayCreate(rights, request.vmid())) {
          throw new AccessRefused(
              false,
              "You don't have permission to propose guest "
                  + request.vmid()
                  + ": this requires VM.Allocate.");
        }
        if (overview.view().planned().inventory().guest(request.vmid()) != null) {
          throw new AccessRefused(
              false, "VMID " + request.vmid() + " is taken. Nothing was proposed.");
        }
        yield List.of(new ManifestChange.AddGuest(request.vmid(), known(request.fields(), true)));
      }
      case OBJECT, ADD_OBJECT, SET_OBJECT ->
          service().changes(List.of(DatacenterApi.edit(rights, request, service())));
      case KEEP_OBJECT, IGNORE_OBJECT ->
          service()
              .changes(
                  List.of(
                      service()
                          .complete(
                              new ObjectApi(cache, rights)
                                  .answer(
                                      request.object(),
                                      request.kind() == Kind.KEEP_OBJECT
                                          ? Edit.Verb.UPDATE_GIT
                                          : Edit.Verb.IGNORE))));
      case AS_IT_RUNS -> List.of(new ManifestChange.AsItRuns(one));
      case IGNORE -> List.of(new ManifestChange.Ignore(one, differing(overview, request.vmid())));
      case IMPORT -> List.of(new ManifestChange.AsItRuns(undeclared(overview, rights)));
    };
  }

  /** A preview would contact the registry of an unreviewed image, so a form can't introduce one. */
  private static void checkImage(
      DesiredState declared, AccessRights rights, EntryEditRequest request) {
    for (String field : request.fields()) {
      if (field.startsWith("template=")
          && field.contains(ImageReference.PREFIX)
          && !field.matches("template=[\\w.-]+:(vztmpl|iso|import)/.+")) {
        ImageReference named =
            ImageReference.parse(field.replaceFirst("^template=" + ImageReference.PREFIX, ""));
        if (named == null) {
          throw new AccessRefused(
              false, "Write the image as oci:REGISTRY/NAME:TAG, with NAME in lower case.");
        }
        if (declared.guests().stream()
            .filter(entry ->
                request.kind() == Kind.ADD
                    ? new Visibility(rights).seesGuest(entry.vmid())
                    : request.kind() == Kind.SET && entry.vmid() == request.vmid())
            .noneMatch(entry ->
                entry.origin() instanceof Origin.Image image
                    && image.reference().registry().equals(named.registry()))) {
          throw new AccessRefused(
              false,
              "Another registry can't be chosen here. Edit the manifest. Nothing was proposed.");
        }
      }
    }
  }

  private static SortedSet<Integer> several(EntryEditRequest request) {
    SortedSet<Integer> vmids = GuestSelection.parse(request.object()).vmids();
    if (vmids.isEmpty()) {
      throw new AccessRefused(false, "No guest is selected. Nothing was proposed.");
    }
    return vmids;
  }

  /** Returns the undeclared guests that the user may add to git. Incomplete guests are omitted. */
  private static SortedSet<Integer> undeclared(GuestOverview overview, AccessRights rights) {
    PlanningResult planned = overview.view().planned();
    var guests = new TreeSet<Integer>();
    for (ObservedGuest guest : planned.inventory().guests().values()) {
      if (planned.desired().guest(guest.vmid()) == null
          && !guest.isBeingCreated()
          && DiskKeeper.ownerVmid(guest) == 0
          && may(rights, guest.vmid())) {
        guests.add(guest.vmid());
      }
    }
    if (guests.isEmpty()) {
      throw new AccessRefused(false, "Every guest that you can change is already in a manifest.");
    }
    return guests;
  }

  private static List<String> known(Collection<String> fields, boolean added) {
    for (String field : fields) {
      String name = field.replaceFirst("(?s)=.*", "");
      if (added
          ? !DeclaredFields.mayNew(name)
          : !DeclaredFields.may(name) && !field.startsWith("template=" + ImageReference.PREFIX)) {
        throw new AccessRefused(
            false, name + " can't be changed here. Edit the manifest. Nothing was proposed.");
      }
    }
    if (fields.isEmpty()) {
      throw new AccessRefused(
          false, "You didn't change any values, so there is nothing to propose.");
    }
    return List.copyOf(fields);
  }

  private static List<String> differing(GuestOverview overview, int vmid) {
    List<String> fields =
        OverviewBuilder.fields(overview.view(), vmid).stream().map(Field::name).distinct().toList();
    if (fields.isEmpty()) {
      throw new AccessRefused(false, "Guest " + vmid + " no longer differs from git.");
    }
    return fields;
  }

  private static String title(String name, EntryEditRequest request, List<ManifestChange> changes) {
    if (request.kind() == Kind.KEEP_OBJECT || request.kind() == Kind.IGNORE_OBJECT) {
      return name;
    }
    if (request.kind() == Kind.JOIN_JOB) {
      return name + ": " + request.fields().getFirst();
    }
    return switch (changes.getFirst()) {
      case ManifestChange.SetFields(_, var fields, _) -> name + ": " + String.join(" ", fields);
      case ManifestChange.SetObject edit -> PreparedPlan.words(edit);
      case ManifestChange.AddGuest _ -> "Add " + name;
      case ManifestChange.AsItRuns(var guests, _) ->
          request.kind() == Kind.IMPORT
              ? "Import " + CountedNouns.of(guests.size(), "guest")
              : name + " as it runs";
      case ManifestChange.Ignore(_, var fields) -> name + ": ignore " + String.join(", ", fields);
      default -> name;
    };
  }

  /**
   * Returns the open proposals as last read. If the list is outdated, it is refreshed in the
   * background.
   */
  List<Proposals.OpenProposal> open(AccessRights rights) {
    Proposals found = proposals;
    if (found == null || !new Visibility(rights).seesEverything()) {
      return List.of();
    }
    List<Proposals.OpenProposal> open = cache.getAndRefresh(OPEN, FRESH, _ -> found.open());
    if (open != null) {
      lastOpen = open;
    }
    return lastOpen;
  }

  /** Finds open proposals by words in their titles. */
  List<Other> find(AccessRights rights, Predicate<String> fits) {
    return open(rights).stream()
        .filter(one -> fits.test(one.title()))
        .map(one -> new Other("Proposal", one.title(), "/proposals/" + one.id()))
        .toList();
  }

  @Override
  public ProposalsView all(LoggedInUser visitor) {
    AccessRights rights = visitors.rights(visitor);
    Proposals found = proposals;
    if (found == null) {
      return new ProposalsView(mayCreate(rights), false, true, "", List.of());
    }
    boolean all = new Visibility(rights).seesEverything();
    try {
      return new ProposalsView(mayCreate(rights), true, all, "", visible(visitor, rights).lines());
    } catch (AccessRefused away) {
      return new ProposalsView(
          mayCreate(rights),
          true,
          all,
          all ? away.sentence() : "The proposals can't be read.",
          List.of());
    }
  }

  @Override
  public ProposalView proposal(LoggedInUser visitor, String id) {
    return visible(visitor, visitors.rights(visitor)).review(id);
  }

  /**
   * A proposal's title may name any guest, so users who can't see everything are only shown their
   * own proposals.
   */
  private VisibleProposals visible(LoggedInUser visitor, AccessRights rights) {
    Proposals service = service();
    boolean all = new Visibility(rights).seesEverything();
    String own = new Actor.Human(visitor.user()).label();
    List<Proposals.OpenProposal> open = cache.keep(OPEN, FRESH, service::open);
    return new VisibleProposals(
        service, cache, rights, open.stream().filter(one -> all || one.by().equals(own)).toList());
  }
}
