package pivm.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks every HTML template in the sources, including those that no test renders: its markup is a
 * constant, so that it can't contain anybody's text, and it has one argument for each placeholder.
 */
class TemplatesTest {

  @Test
  void everyTemplateIsConstantAndGetsItsArguments() throws IOException {
    assertThat(problems(Path.of("src/main/java"))).isEmpty();
  }

  @Test
  void wrongTemplatesAreFound(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("Page.java"),
        """
        class Page {
          static final String ROW = "<td>{}</td>";

          void show(String name) {
            Html.of("<tr>" + ROW + "</tr>", name);
            Html.of(ROW);
            Html.onlyIf(true, name);
            Html.ifAny(name, ROW);
            Html.repeat(name, List.of());
            Html.of("<b>" + name + "</b>{}", name);
            new Html(name);
            new Html(name.isEmpty() ? "<hr>" : ROW);
          }
        }
        """);
    assertThat(problems(folder))
        .containsExactly(
            "Page.java: 0 arguments for ROW",
            "Page.java: not a constant: name",
            "Page.java: not a constant: name",
            "Page.java: not a constant: name",
            "Page.java: not a constant: \"<b>\" + name + \"</b>{}\"",
            "Page.java: not a constant: name",
            "Page.java: 0 arguments for name.isEmpty() ? \"<hr>\" : ROW");
  }

  private static List<String> problems(Path folder) throws IOException {
    var compiler = ToolProvider.getSystemJavaCompiler();
    List<String> problems = new ArrayList<>();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
        Stream<Path> all = Files.walk(folder)) {
      var sources =
          files.getJavaFileObjectsFromPaths(
              all.filter(one -> one.toString().endsWith(".java") && !one.endsWith("Html.java"))
                  .toList());
      var task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      for (CompilationUnitTree source : task.parse()) {
        String file = source.getSourceFile().getName().replaceFirst(".*/", "");
        var templates = new Templates(file, problems);
        templates.scan(source, false);
        templates.scan(source, true);
      }
    }
    return problems;
  }

  /** The first scan collects the constants; the second one checks. */
  private static final class Templates extends TreeScanner<Boolean, Boolean> {
    private final Map<String, ExpressionTree> constants = new HashMap<>();
    private final String file;
    private final List<String> problems;

    Templates(String file, List<String> problems) {
      this.file = file;
      this.problems = problems;
    }

    @Override
    public Boolean visitVariable(VariableTree variable, Boolean checks) {
      if (variable.getModifiers().getFlags().contains(Modifier.STATIC)) {
        constants.put(variable.getName().toString(), variable.getInitializer());
      }
      return super.visitVariable(variable, checks);
    }

    @Override
    public Boolean visitMethodInvocation(MethodInvocationTree call, Boolean checks) {
      List<? extends ExpressionTree> arguments = call.getArguments();
      switch (checks ? call.getMethodSelect().toString() : "") {
        case "Html.of", "Html.ifAny", "Html.repeat" -> check(arguments);
        case "Html.onlyIf" -> check(arguments.subList(1, arguments.size()));
        default -> {}
      }
      return super.visitMethodInvocation(call, checks);
    }

    @Override
    public Boolean visitNewClass(NewClassTree call, Boolean checks) {
      if (checks && call.getIdentifier().toString().equals("Html")) {
        check(call.getArguments());
      }
      return super.visitNewClass(call, checks);
    }

    private void check(List<? extends ExpressionTree> arguments) {
      ExpressionTree template = arguments.getFirst();
      List<String> texts = texts(template);
      if (texts.isEmpty()) {
        problems.add(file + ": not a constant: " + template);
      } else if (texts.stream().anyMatch(one -> one.split("\\{}", -1).length != arguments.size())) {
        problems.add(file + ": " + (arguments.size() - 1) + " arguments for " + template);
      }
    }

    /** Returns the values that an expression can have; none if it isn't made of constants. */
    private List<String> texts(@Nullable ExpressionTree expression) {
      return switch (expression) {
        case LiteralTree literal -> List.of(String.valueOf(literal.getValue()));
        case ParenthesizedTree group -> texts(group.getExpression());
        case IdentifierTree name -> texts(constants.get(name.getName().toString()));
        case BinaryTree sum when sum.getKind() == Tree.Kind.PLUS ->
            texts(sum.getLeftOperand()).stream()
                .flatMap(left -> texts(sum.getRightOperand()).stream().map(left::concat))
                .toList();
        case ConditionalExpressionTree choice -> {
          List<String> first = texts(choice.getTrueExpression());
          List<String> second = texts(choice.getFalseExpression());
          yield first.isEmpty() || second.isEmpty()
              ? List.of()
              : Stream.concat(first.stream(), second.stream()).toList();
        }
        case null, default -> List.of();
      };
    }
  }
}
