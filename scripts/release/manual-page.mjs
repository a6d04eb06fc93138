/** Generates the manual page tocsin(1), in roff. */

const FILES = {
  '/etc/tocsin/tocsin.yml': 'the configuration of tocsin.service',
  '/etc/default/tocsin': 'its flags and environment',
  '/var/lib/tocsin': 'its data',
  '/usr/share/doc/tocsin/docs': 'the manual; reference/cli.md has the exit codes',
};

/**
 * @param {import('../../src/io/cli/completion.ts').DescribedCommand[]} commands
 * @param {import('./forms.mjs').Release} release
 * @returns {string}
 */
export function manualPage([program, ...commands], { epoch, version }) {
  const date = new Date(epoch * 1000).toISOString().slice(0, 10);
  const lines = [
    `.TH TOCSIN 1 ${date} "Tocsin ${version}" "User Commands"`,
    '.nh\n.ad l',
    '.SH NAME\ntocsin \\- event-sourced, fault-tolerant alerter',
    '.SH SYNOPSIS\n.B tocsin\n.I command\n.RI [ options ]',
    '.SH DESCRIPTION',
    'Tocsin takes alerts from Prometheus and readings from Graphite, and notifies receivers.',
    'Its state is a replicated log, which the commands about the past replay.',
    'A flag overrides its environment variable. Each command has more details under',
    '.BR \\-\\-help .',
    '.SH OPTIONS',
    ...program.options.map(optionEntry),
    '.SH COMMANDS',
    ...commands.filter(({ subcommands }) => subcommands.length === 0).flatMap(section),
    '.SH FILES',
    ...Object.entries(FILES).map(([name, meaning]) => entry(name, meaning)),
  ];
  return `${lines.join('\n')}\n`;
}

function section({ command, options }) {
  const help = command.createHelp();
  return [
    `.SS ${escape(help.commandUsage(command))}`,
    escape(command.description()),
    ...help
      .visibleArguments(command)
      .map((each) => entry(each.name(), help.argumentDescription(each))),
    ...options.filter(({ long }) => long !== '--help').map(optionEntry),
  ];
}

/** @param {import('commander').Option} option */
function optionEntry(option) {
  const facts = [
    option.argChoices?.join(', '),
    defaultOf(option) && `default: ${defaultOf(option)}`,
    option.envVar,
  ].filter(Boolean);
  return entry(
    option.flags,
    option.description + (facts.length > 0 ? ` (${facts.join('; ')})` : ''),
  );
}

/** Two defaults are those of the machine, which must not reach the page. */
function defaultOf({ defaultValue, defaultValueDescription, long }) {
  if (long === '--name' && defaultValue !== undefined) return 'the host name';
  if (long === '--author' && defaultValue !== undefined) return 'the user name';
  return defaultValueDescription ?? String(defaultValue || '');
}

function entry(term, meaning) {
  return `.TP\n\\fB${escape(term)}\\fR\n${escape(meaning)}`;
}

function escape(text) {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('"', '\\(dq')
    .replaceAll('…', '...')
    .replaceAll(/^[.']/gm, '\\&$&');
}
