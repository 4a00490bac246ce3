package pivm.engine.model.plan;

import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets planners find out which side has changed, and what to leave alone.
 *
 * @param choice null if the plan isn't made from this checkout's entries, so that nothing is
 *     compared with the base
 * @param owedStart true for a guest that PIVM has stopped, and has yet to start again
 * @param followsGit true if a difference that no commit asks for is manual, even without a base
 * @param ofRun true for a difference that is never reverted, because a run has caused it
 * @param asksReverts true if nobody has chosen to revert, so that a risky revert needs approval
 */
public record Sides(
    Base base,
    @Nullable ManualChoice choice,
    IntPredicate owedStart,
    boolean followsGit,
    Predicate<Difference> ofRun,
    boolean asksReverts) {
  public static final Sides NONE = new Sides(Base.NONE, null);

  public Sides(Base base, @Nullable ManualChoice choice) {
    this(base, choice, _ -> false, false);
  }

  public Sides(
      Base base, @Nullable ManualChoice choice, IntPredicate owedStart, boolean followsGit) {
    this(base, choice, owedStart, followsGit, _ -> false, false);
  }

  /** True if changes in Proxmox are reverted although no person looks at the plan. */
  public boolean revertsUnattended() {
    return choice != null && Boolean.TRUE.equals(choice.unattended()) && !keeps();
  }

  public Sides guarding(Predicate<Difference> runs, boolean asks) {
    return new Sides(base, choice, owedStart, followsGit, runs, asks);
  }

  /** True if changes in Proxmox are kept instead of reverted. */
  public boolean keeps() {
    return choice != null && Boolean.TRUE.equals(choice.keeps());
  }

  public Sides with(Base other) {
    return new Sides(other, choice, owedStart, followsGit, ofRun, asksReverts);
  }

  /**
   * @param requested a field that a request names is never kept
   */
  public ComparedObject compare(Supplier<ObjectValues> values, FieldSelection requested) {
    return choice == null
        ? ComparedObject.NONE
        : new ComparedObject(values.get(), this, choice, requested);
  }

  /** True if an object that matches its entry has nothing new for the base. */
  public boolean knows(String key, Stamp stamp) {
    return choice == null
        || base.objects().getOrDefault(key, "").startsWith(stamp.text().concat(" "));
  }
}
