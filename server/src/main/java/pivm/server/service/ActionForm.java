package pivm.server.service;

import java.util.List;
import pivm.engine.model.action.Action;

/**
 * A form that leads to the plan of a declared action.
 *
 * @param object the guest or node; empty if a field selects the object
 */
public record ActionForm(Action action, String object, List<Field> fields) {

  /** How a field is filled in. */
  public enum Kind {
    /** One of its choices is the action's object. */
    OBJECT,
    ONE_OF,
    ANY_OF,
    TEXT
  }

  public record Field(String label, Kind kind, List<Choice> choices) {}

  /** A value, and the words that describe it. */
  public record Choice(String value, String text) {}
}
