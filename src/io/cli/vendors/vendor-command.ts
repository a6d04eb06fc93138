/**
 * Defines `tocsin import opsgenie`, `pagerduty` and `oncall`, and checks the combination of their flags. The importer
 * itself is loaded only when one of these commands runs.
 */

import { Command } from 'commander';
import type { Vendor } from '#tools/importer/vendor.ts';
import type { NodeFlags } from '../shared/ask-node.ts';
import { withNodeOptions } from '../shared/client.ts';
import type { CommandIo } from '../shared/command-io.ts';
import { groupFlags } from '../shared/help-layout.ts';
import type { ImportTask } from './import-task.ts';

interface ListedVendor {
  readonly title: string;
  readonly exampleUrl: string;
  readonly load: () => Promise<Vendor>;
}

const VENDORS: Readonly<Record<Vendor['name'], ListedVendor>> = {
  opsgenie: {
    title: 'Opsgenie',
    exampleUrl: 'https://api.eu.opsgenie.com',
    load: async () => (await import('#tools/importer/opsgenie/opsgenie.ts')).OPSGENIE,
  },
  pagerduty: {
    title: 'PagerDuty',
    exampleUrl: 'https://api.pagerduty.com',
    load: async () => (await import('#tools/importer/pagerduty/pagerduty.ts')).PAGERDUTY,
  },
  oncall: {
    title: 'Grafana OnCall',
    exampleUrl: 'https://oncall.example.com',
    load: async () => (await import('#tools/importer/oncall/oncall.ts')).ONCALL,
  },
};

interface Flags extends NodeFlags {
  readonly apiUrl?: string;
  readonly tokenFile?: string;
  readonly save?: string;
  readonly saved?: string;
  readonly personTemplate?: string;
  readonly out?: string;
  readonly teams?: true;
  readonly overrides?: true;
}

const FETCH_FLAGS = ['api-url', 'token-file', 'save'];
const CONVERT_FLAGS = ['person-template', 'teams', 'out'];
const NODE_FLAGS = ['url', 'timeout', 'web-client-config'];

export function vendorCommands(io: CommandIo): readonly Command[] {
  return Object.entries(VENDORS).map(([name, listed]) => {
    const command = new Command(name)
      .description(`convert the people, schedules and policies of ${listed.title} to definitions`)
      .option('--api-url <url>', 'address of the API from which to import')
      .option(
        '--token-file <file>',
        'file with a token that can read that API; - is standard input',
      )
      .option('--save <dir>', 'directory for the fetched answers, keys, definitions and report')
      .option(
        '--saved <dir>',
        'use the answers that an earlier import saved here, and fetch nothing',
      )
      .option(
        '--person-template <file>',
        'file with the channels that each imported person gets (default: e-mail)',
      )
      .option('--teams', 'also write the teams, and give each team the items that only it owns')
      .option(
        '--out <file>',
        'file for the definitions; - is standard output (default: definitions.yml in the directory)',
      )
      .option('--overrides', 'post the imported overrides to the node at --url, and write no file')
      .addHelpText('after', helpText(name, listed))
      .action(async (flags: Flags, self: Command) => {
        const task = taskOf(flags, self, listed);
        const [vendor, { runImport }] = await Promise.all([
          listed.load(),
          import('./run-import.ts'),
        ]);
        io.finish(await runImport(vendor, task, io));
      });
    groupFlags(withNodeOptions(command), {
      'Convert:': ['saved', ...CONVERT_FLAGS],
      'Post the overrides, with --saved:': ['overrides', ...NODE_FLAGS],
    });
    return command;
  });
}

function helpText(name: string, { exampleUrl, title }: ListedVendor): string {
  return `
The command only reads from ${title}. It saves the answers, converts them, compares each
schedule with the shifts that ${title} has computed for a year, and prints a report.
If a fetch fails or is interrupted, the same command continues it within an hour.
It uses the proxy in HTTPS_PROXY or HTTP_PROXY, except for the hosts in NO_PROXY.

Exit codes:
  0  every schedule agrees with ${title}; with --overrides, the node has every override
  1  the import failed; or a schedule differs, is not translated or is not verified,
     and the definitions were still written
  2  invalid command line
  4  ${title} or the node is unreachable or unavailable; retry later

Examples:
  tocsin import ${name} --api-url ${exampleUrl} --token-file token --save moved
  tocsin import ${name} --saved moved --person-template person.yml
  tocsin definition apply moved/definitions.yml
  tocsin import ${name} --saved moved --overrides --url http://127.0.0.1:9093`;
}

/** Returns what the flags ask for. Ends the command with a usage error if they contradict each other. */
function taskOf(flags: Flags, command: Command, { exampleUrl, title }: ListedVendor): ImportTask {
  const { apiUrl, out, overrides, personTemplate, save, saved, tokenFile } = flags;
  const withTeams = flags.teams === true;
  const refuse = (message: string): never => command.error(`error: ${message}`);
  const typed = command.options.filter(
    (option) => command.getOptionValueSource(option.attributeName()) === 'cli',
  );
  const refuseAny = (names: readonly string[], reason: string): void => {
    const option = typed.find((each) => names.includes(each.name()));
    if (option !== undefined) refuse(`--${option.name()} ${reason}`);
  };
  const empty = typed.find((option) => command.getOptionValue(option.attributeName()) === '');
  if (empty !== undefined) refuse(`--${empty.name()} is empty`);
  if (overrides) {
    if (saved === undefined)
      return refuse(
        '--overrides needs --saved DIR: fetch and apply the definitions first, and then post the overrides',
      );
    refuseAny(
      [...FETCH_FLAGS, ...CONVERT_FLAGS],
      'cannot be used with --overrides, which neither fetches nor writes a file',
    );
    return { kind: 'overrides', folder: saved, node: flags };
  }
  refuseAny(
    NODE_FLAGS,
    `is for a Tocsin node, and needs --overrides; the address of ${title} belongs in --api-url`,
  );
  if (saved !== undefined) {
    refuseAny(
      FETCH_FLAGS,
      `cannot be used with --saved, which does not contact ${title}; to fetch again, use --save`,
    );
    return { kind: 'convert', folder: saved, personTemplate, out, withTeams };
  }
  if (apiUrl === undefined || tokenFile === undefined || save === undefined) {
    const missing = FETCH_FLAGS.filter((name) => !typed.some((each) => each.name() === name));
    return refuse(
      `missing --${missing.join(', --')}: to fetch, give --api-url URL --token-file FILE --save DIR; to convert an earlier fetch, give --saved DIR`,
    );
  }
  if (tokenFile === '-' && personTemplate === '-')
    refuse('only one of --token-file and --person-template can be standard input');
  // These messages do not quote the address, because it may contain the token.
  const url = URL.parse(apiUrl.includes('://') ? apiUrl : `https://${apiUrl}`);
  if (url === null || !/^https?:$/.test(url.protocol))
    return refuse(`--api-url is no HTTP address; write for example ${exampleUrl}`);
  if (url.username !== '' || url.password !== '')
    refuse('--api-url must not contain credentials; put the token into the file of --token-file');
  return {
    kind: 'convert',
    folder: save,
    fetch: { url, tokenFile },
    personTemplate,
    out,
    withTeams,
  };
}
