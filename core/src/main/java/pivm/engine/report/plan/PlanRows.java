package pivm.engine.report.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import pivm.engine.report.ColumnGrid;
import pivm.engine.report.LineWrapper;
import pivm.engine.report.PrintableText;
import pivm.engine.report.ScreenStyle;

/**
 * Lays out the rows of a plan in columns. A cell that is too long goes below its own row, so that
 * it doesn't squeeze the other rows.
 */
final class PlanRows {
  private static final int GAP = 2;

  /** Lists of names are wrapped at this width before values give way. */
  private static final int NAMES = 18;

  private final List<List<String>> rows = new ArrayList<>();
  private final List<List<String>> below = new ArrayList<>();
  private final ColumnGrid grid;
  private final String hanging;

  private record Cells(String action, String names, String values, String place) {}

  PlanRows(List<PlanLine> lines, ScreenStyle style, int width) {
    UnaryOperator<String> shown = cell -> style.signs(PrintableText.line(cell));
    List<Cells> all =
        lines.stream()
            .map(line ->
                new Cells(
                    LineWrapper.tied(line.sign().text() + " " + line.word()),
                    shown.apply(line.names()),
                    shown.apply(line.what()),
                    shown.apply(LineWrapper.tied(PlanSubject.places(line.subjects())))))
            .toList();
    int action = widest(all, one -> one.action.length()) + GAP;
    int names =
        widest(all, one -> Math.max(piece(one.names), Math.min(one.names.length(), NAMES))) + GAP;
    int forPlace = width - action - names;
    int forValues =
        forPlace - GAP - widest(all, one -> one.place.length() > forPlace ? 0 : one.place.length());
    this.hanging = " ".repeat(action + GAP);
    for (Cells one : all) {
      List<String> moved = new ArrayList<>();
      String place = fit(one.place, forPlace, width - hanging.length(), moved);
      String values = fit(one.values, forValues, width - hanging.length(), moved);
      rows.add(List.of(one.action, one.names, values, place));
      below.add(moved);
    }
    this.grid = new ColumnGrid(Collections.nCopies(4, ColumnGrid.Column.PLAIN), rows, width);
  }

  /** The indentation of everything below a row. */
  String hanging() {
    return hanging;
  }

  List<String> lines(int row) {
    return Stream.concat(
            grid.lines(rows.get(row)).stream(), below.get(row).stream().map(line -> hanging + line))
        .toList();
  }

  /**
   * Returns the cell if it fits into its column; otherwise adds its lines to those below the row.
   */
  private static String fit(String cell, int column, int roomBelow, List<String> moved) {
    if (cell.isEmpty() || piece(cell) <= column) {
      return cell;
    }
    moved.addAll(
        LineWrapper.fold(
            piece(cell) > roomBelow ? cell.replace(LineWrapper.TIE, ' ') : cell, roomBelow));
    return "";
  }

  private static int piece(String cell) {
    return LineWrapper.longestPiece(cell, Integer.MAX_VALUE);
  }

  private static int widest(List<Cells> all, ToIntFunction<Cells> width) {
    return all.stream().mapToInt(width).max().orElse(0);
  }
}
