package pivm.engine.model.identity;

/**
 * An answer of {@link SameGuest}.
 *
 * @param reason a clause such as {@code its MAC address differs}; empty if nothing needs explaining
 */
public record Judgement(Fate fate, String reason) {
  public static final Judgement SAME = new Judgement(Fate.SAME, "");
  public static final Judgement UNSEEN = new Judgement(Fate.UNSEEN, "");
}
