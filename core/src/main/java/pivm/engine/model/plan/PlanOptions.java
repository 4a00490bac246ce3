package pivm.engine.model.plan;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import pivm.engine.model.settings.RailPolicy;

/**
 * The inputs that planning needs besides the manifests and the cluster's state.
 *
 * @param windowOpen true if the maintenance window is open now
 * @param shutdownTimeoutSeconds time after which a shutdown counts as failed
 * @param incoming images that other parts of the same plan provide
 * @param before earlier declarations of the guests
 * @param setups guests that PIVM created and whose setup has not started
 * @param fields the fields that may be changed
 * @param asked guests whose restart is planned, and then needs approval, although their entries
 *     don't allow it
 */
public record PlanOptions(
    RailPolicy policy,
    boolean windowOpen,
    int shutdownTimeoutSeconds,
    IncomingImages incoming,
    DeclaredBefore before,
    SortedSet<Integer> setups,
    RequestedFields fields,
    SortedSet<Integer> asked,
    ImageOffers images,
    GuestFileFacts files) {

  public PlanOptions {
    setups = Collections.unmodifiableSortedSet(new TreeSet<>(setups));
  }

  public PlanOptions(RailPolicy policy, boolean windowOpen, int shutdownTimeoutSeconds) {
    this(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        IncomingImages.NOTHING,
        DeclaredBefore.UNKNOWN,
        new TreeSet<>(),
        RequestedFields.ALL,
        new TreeSet<>(),
        ImageOffers.NONE,
        GuestFileFacts.NONE);
  }

  PlanOptions with(IncomingImages others) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        others,
        before,
        setups,
        fields,
        asked,
        images,
        files);
  }

  public PlanOptions with(DeclaredBefore known) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        known,
        setups,
        fields,
        asked,
        images,
        files);
  }

  public PlanOptions withSetups(SortedSet<Integer> due) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        before,
        due,
        fields,
        asked,
        images,
        files);
  }

  public PlanOptions with(RequestedFields only) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        before,
        setups,
        only,
        asked,
        images,
        files);
  }

  public PlanOptions with(ImageOffers offers) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        before,
        setups,
        fields,
        asked,
        offers,
        files);
  }

  public PlanOptions with(GuestFileFacts read) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        before,
        setups,
        fields,
        asked,
        images,
        read);
  }

  public PlanOptions asking(SortedSet<Integer> restarts) {
    return new PlanOptions(
        policy,
        windowOpen,
        shutdownTimeoutSeconds,
        incoming,
        before,
        setups,
        fields,
        restarts,
        images,
        files);
  }

  public static PlanOptions defaults() {
    return new PlanOptions(RailPolicy.defaults(), false, 180);
  }
}
