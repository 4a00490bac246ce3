package pivm.engine.plan.observed;

import java.time.Instant;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import pivm.engine.model.inventory.Inventory;
import pivm.engine.model.inventory.ObservedGuest;
import pivm.engine.model.plan.PlanningNeeds;
import pivm.engine.observe.ClusterOutline;
import pivm.engine.observe.GuestLocation;
import pivm.engine.observe.ObservationRequest;
import pivm.engine.observe.Observer;
import pivm.proxmox.command.NodeShell;
import pivm.proxmox.files.ClusterFilesystem;

/** Tells a manager's {@link Readings} about the guests that anybody reads through it. */
record RecordingObserver(Observer observer, Readings readings) implements Observer {
  @Override
  public Inventory observe(ObservationRequest request) {
    return observe(request, _ -> {});
  }

  @Override
  public Inventory observe(ObservationRequest request, Consumer<ClusterOutline> outline) {
    Instant began = Readings.now();
    Inventory seen = observer.observe(request, outline);
    readings.guests(began, request, seen, request.rawLines() || files() != null);
    return seen;
  }

  @Override
  public Collection<ObservedGuest> listed() {
    return observer.listed();
  }

  @Override
  public Inventory details(Inventory inventory, PlanningNeeds needs) {
    return observer.details(inventory, needs);
  }

  @Override
  public Inventory withUses(Inventory inventory) {
    return observer.withUses(inventory);
  }

  @Override
  public Inventory withAddresses(Inventory inventory) {
    return observer.withAddresses(inventory);
  }

  @Override
  public Inventory withListings(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return observer.withListings(inventory, guests, targets);
  }

  @Override
  public Inventory withPaths(
      Inventory inventory, Collection<ObservedGuest> guests, Collection<String> targets) {
    return observer.withPaths(inventory, guests, targets);
  }

  @Override
  public Observer with(NodeShell shell) {
    return new RecordingObserver(observer.with(shell), readings);
  }

  @Override
  public @Nullable GuestLocation locate(int vmid) {
    return observer.locate(vmid);
  }

  @Override
  public @Nullable ObservedGuest guest(int vmid) {
    return observer.guest(vmid);
  }

  @Override
  public @Nullable ObservedGuest guest(GuestLocation expected) {
    return observer.guest(expected);
  }

  @Override
  public @Nullable ClusterFilesystem files() {
    return observer.files();
  }
}
