/**
 * `tocsin completion SHELL` prints the script that completes commands, flags and their values in bash, zsh or fish. The
 * release packages ship the same scripts. Each script finds the command among the words typed so far, and falls back
 * to completing file names.
 */

import { Argument, Command, type Option } from 'commander';
import type { Terminals } from './shared/command-io.ts';
import { Output } from './shared/render-output.ts';

type Loaders = Readonly<Record<string, () => Promise<Command>>>;

export interface DescribedCommand {
  /** Each way to call the command, such as `tocsin alert ls`. The first has its name, and the others have aliases. */
  readonly paths: readonly string[];
  readonly command: Command;
  readonly options: readonly Option[];
  readonly subcommands: readonly Command[];
}

/** The function that writes the script, by the name of the shell. */
export const COMPLETION_SCRIPTS = { bash, zsh, fish };

export function completionCommand(io: Terminals, loaders: Loaders): Command {
  return new Command('completion')
    .addArgument(new Argument('<shell>', 'your shell').choices(Object.keys(COMPLETION_SCRIPTS)))
    .addHelpText('after', HELP)
    .action(async (shell: keyof typeof COMPLETION_SCRIPTS) => {
      await new Output(io.stdout).data(COMPLETION_SCRIPTS[shell](await describeCommands(loaders)));
    });
}

const HELP = `
Save the script, and start a new shell. Save it again after an upgrade of Tocsin.

Examples:
  tocsin completion bash > ~/.tocsin.bash && echo 'source ~/.tocsin.bash' >> ~/.bashrc
  tocsin completion zsh > ~/.tocsin.zsh && echo 'source ~/.tocsin.zsh' >> ~/.zshrc
  tocsin completion fish > ~/.config/fish/completions/tocsin.fish`;

/** Loads every command of `loaders`. Returns `tocsin` itself, and then each command before its subcommands. */
export async function describeCommands(loaders: Loaders): Promise<readonly DescribedCommand[]> {
  const program = new Command('tocsin').option('-V, --version', 'print the version and the commit');
  for (const load of Object.values(loaders)) program.addCommand(await load());
  return describe(program, ['tocsin']);
}

function describe(command: Command, paths: readonly string[]): readonly DescribedCommand[] {
  const help = command.createHelp();
  const subcommands = help.visibleCommands(command).filter((each) => each.name() !== 'help');
  const below = subcommands.flatMap((each) => {
    const names = [each.name(), ...each.aliases()];
    return describe(
      each,
      paths.flatMap((parent) => names.map((name) => `${parent} ${name}`)),
    );
  });
  return [{ paths, command, options: help.visibleOptions(command), subcommands }, ...below];
}

function bash(commands: readonly DescribedCommand[]): string {
  return `# bash completion for tocsin
${candidatesFunction(commands)}

_tocsin() {
  local current=\${COMP_WORDS[COMP_CWORD]} before=("\${COMP_WORDS[@]:1:COMP_CWORD-1}")
  # bash splits --flag=value into three words.
  if [[ $current == = ]]; then current=
  elif [[ \${COMP_WORDS[COMP_CWORD-1]} == = ]]; then before=("\${COMP_WORDS[@]:1:COMP_CWORD-2}")
  fi
  COMPREPLY=($(compgen -W "$(_tocsin_candidates "$current" "\${before[@]}")" -- "$current"))
}
complete -o default -F _tocsin tocsin
`;
}

function zsh(commands: readonly DescribedCommand[]): string {
  return `#compdef tocsin
${candidatesFunction(commands)}

_tocsin() {
  local -a before=("\${(@)words[2,CURRENT-1]}")
  compset -P '--*=' && before+=("\${IPREFIX%=}")
  compadd -- $(_tocsin_candidates "$PREFIX" "\${before[@]}") || _files
}

# CURRENT is set if zsh has loaded this file from fpath, to complete a word. Otherwise the file is being sourced.
if (( \${+CURRENT} )); then _tocsin
else
  (( \${+functions[compdef]} )) || { autoload -Uz compinit && compinit }
  compdef _tocsin tocsin
fi
`;
}

/** Returns a function for bash and zsh that prints the candidates, given the current word and the words before it. */
function candidatesFunction(commands: readonly DescribedCommand[]): string {
  const anyOf = (texts: readonly string[]): string => texts.map((text) => `'${text}'`).join('|');
  const print = (texts: readonly string[], words: readonly string[]): string =>
    `    ${anyOf(texts)}) echo '${words.join(' ')}' ;;`;
  const values = commands.flatMap(({ options, paths }) =>
    options
      .filter(({ argChoices }) => argChoices !== undefined)
      .map((option) => {
        const calls = paths.flatMap((each) => flagsOf(option).map((flag) => `${each} ${flag}`));
        return print(calls, option.argChoices ?? []).replace(' ;;', '; return ;;');
      }),
  );
  const groups = commands.filter(({ subcommands }) => subcommands.length > 0);
  return `_tocsin_candidates() {
  local current=$1 called=tocsin last= word
  shift
  for word in "$@"; do
    last=$word
    case "$called $word" in
    ${anyOf(commands.slice(1).flatMap(({ paths }) => paths))}) called="$called $word" ;;
    esac
  done
  case "$called $last" in
${values.join('\n')}
  esac
  if [[ $current == -* ]]; then case $called in
${commands.map(({ options, paths }) => print(paths, options.flatMap(flagsOf))).join('\n')}
  esac; else case $called in
${groups
  .map(({ paths, subcommands }) =>
    print(
      paths,
      subcommands.map((each) => each.name()),
    ),
  )
  .join('\n')}
  esac; fi
}`;
}

function fish(commands: readonly DescribedCommand[]): string {
  const quote = (text: string): string => `'${text.replaceAll(/['\\]/g, '\\$&')}'`;
  const lines = commands.flatMap(({ options, paths, subcommands }) => {
    const start = `complete -c tocsin -n "__tocsin_is ${paths.map(quote).join(' ')}"`;
    const flags = options.map((option) => {
      const names = flagsOf(option).map((flag) =>
        flag.replace(/^--?/, (dashes) => (dashes === '-' ? '-s ' : '-l ')),
      );
      const choices = option.argChoices && `-x -a ${quote(option.argChoices.join(' '))}`;
      const value = choices ?? (option.required ? '-r' : '');
      return `${start} ${names.join(' ')} ${value} -d ${quote(option.description)}`;
    });
    return [
      ...subcommands.map((each) => `${start} -f -a ${each.name()} -d ${quote(each.description())}`),
      ...flags,
    ];
  });
  return `# fish completion for tocsin
function __tocsin_is
    set -l known ${commands.flatMap(({ paths }) => paths.map(quote)).join(' ')}
    set -l called tocsin
    for word in (commandline -opc)[2..]
        contains -- "$called $word" $known; and set called "$called $word"
    end
    contains -- $called $argv
end
${lines.join('\n')}
`;
}

function flagsOf({ long, short }: Option): readonly string[] {
  return [short, long].filter((flag) => flag !== undefined);
}
