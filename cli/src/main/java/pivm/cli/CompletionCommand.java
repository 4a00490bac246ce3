package pivm.cli;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import pivm.cli.terminal.Command;
import pivm.cli.terminal.CommandCall;
import pivm.cli.terminal.CommandEntry;
import pivm.cli.terminal.CommandOptions;
import pivm.engine.ExitCode;

/** {@code pivm completion}. */
final class CompletionCommand implements Command {
  private static final String WORDS = "words";

  /**
   * PIVM takes a moment to start, so the completion script only calls it if no command or option
   * matches the typed word.
   */
  private static final String NAMES =
      """

      # Guests and fields come from the manifests.
      function _pivm_names() {
        _complete_pivm
        local word=${COMP_WORDS[COMP_CWORD]} line=
        if (( ${#COMPREPLY[@]} > 0 )) || [[ $word == -* ]]; then
          return 0
        fi
        printf -v line '%s ' "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}"
        local IFS=$'\\n'
        COMPREPLY=( $("${COMP_WORDS[0]}" completion words "$line$word" 2>/dev/null) )
        if [[ ${COMPREPLY[0]-} == *[=.] ]] && type compopt &>/dev/null; then
          compopt -o nospace
        fi
      }

      # zsh has no compopt: there each word brings the space behind it.
      function _pivm_spaced() {
        _pivm_names
        local word
        local -a spaced
        spaced=()
        for word in "${COMPREPLY[@]}"; do
          case $word in
            (*=|*.) spaced+=("$word") ;;
            (*) spaced+=("$word ") ;;
          esac
        done
        COMPREPLY=("${spaced[@]}")
      }
      if [[ -n ${ZSH_VERSION-} ]]; then
        complete -F _pivm_spaced -o nospace -o default pivm pivm.sh pivm.bash
      else
        complete -F _pivm_names -o default pivm pivm.sh pivm.bash
      fi
      """;

  @Override
  public void declare(CommandOptions options) {
    options.parameters("SHELL", 1, 2, "bash or zsh").manifest();
  }

  @Override
  public ExitCode run(CommandCall call) throws IOException {
    List<String> given = call.parsed().parameters();
    String shell = given.getFirst();
    if (shell.equals(WORDS) && given.size() == 2) {
      new CompletionCandidates(call).of(given.getLast()).forEach(call.output()::line);
      return ExitCode.DONE;
    }
    if (given.size() > 1) {
      throw call.parsed().usage("too many arguments: " + given.getLast());
    }
    if (!shell.equals("bash") && !shell.equals("zsh")) {
      throw call.parsed().usage("SHELL is " + shell + "; it must be bash or zsh");
    }
    call.output().text(AutoComplete.bash("pivm", all()) + NAMES);
    return ExitCode.DONE;
  }

  /** Returns all commands as one tree, from which Picocli generates a script for bash and zsh. */
  private static CommandLine all() {
    var top = new CommandLine(CommandSpec.create().name("pivm"));
    for (CommandCatalogue.Section section : new CommandCatalogue().sections()) {
      for (CommandEntry entry : section.entries()) {
        String[] words = entry.name().split(" ");
        CommandSpec spec = CommandSpec.create().name(words[words.length - 1]);
        CommandOptions.of(entry.command().get(), spec);
        var line = new CommandLine(spec);
        if (words.length == 1) {
          top.addSubcommand(words[0], line);
        } else {
          group(top, words[0]).addSubcommand(words[1], line);
        }
      }
    }
    return top;
  }

  /**
   * A group name can also be a command of its own: both {@code sim} and {@code sim fault} are
   * commands.
   */
  private static CommandLine group(CommandLine top, String name) {
    if (!top.getSubcommands().containsKey(name)) {
      top.addSubcommand(name, new CommandLine(CommandSpec.create().name(name)));
    }
    return Objects.requireNonNull(top.getSubcommands().get(name));
  }
}
