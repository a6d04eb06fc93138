import { Writable } from 'node:stream';
import { Command } from 'commander';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { commandList } from '../../../src/io/cli/command-list.ts';
import { startCommand } from '../../../src/io/cli/run/start.ts';
import { forgetEmptyVariables } from '../../../src/io/cli/shared/environment.ts';
import { withSubcommands } from '../../../src/io/cli/shared/subcommands.ts';

afterEach(() => vi.unstubAllEnvs());

const nowhere = new Writable({ write: (_, __, done) => done() });
const io = { stdout: nowhere, stderr: nowhere, finish: () => undefined };

const LOADERS = commandList(io, () => undefined);

/** All commands of the program, or those of one path, created with the current environment. */
async function commands(path?: string): Promise<readonly Command[]> {
  const wanted = Object.entries(LOADERS).filter(
    ([name]) => path === undefined || name === path.split(' ')[0],
  );
  return (await Promise.all(wanted.map(([, load]) => load()))).flatMap(withSubcommands);
}

function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

const ALL = await commands();

/** Every flag that a variable can set. */
const FLAGS = ALL.flatMap((command) =>
  command.options.flatMap(({ envVar }) =>
    envVar === undefined ? [] : [{ command: pathOf(command), variable: envVar }],
  ),
);

/** Parses the arguments, and a value for each required flag, without running the command. */
async function parsed(path: string, args: readonly string[]): Promise<Command> {
  const command = (await commands(path)).find((each) => pathOf(each) === path) as Command;
  const required = command.options.filter(({ mandatory }) => mandatory);
  for (const each of [...command.registeredArguments, ...required]) each.argParser((text) => text);
  command
    .action(() => undefined)
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  // A parent reads the leading arguments itself, so the line goes through one, as in the program.
  const program = new Command().addCommand(command.parent ?? command);
  const flags = required.flatMap(({ long = '' }) => [long, 'x']);
  await program.parseAsync([...path.split(' '), ...args, ...flags], { from: 'user' });
  return command;
}

/** The values of a command's flags when it is called with as little as it takes. */
async function valuesOf(path: string): Promise<unknown> {
  forgetEmptyVariables(process.env);
  const { registeredArguments } = ALL.find((each) => pathOf(each) === path) as Command;
  const args = registeredArguments.filter(({ required }) => required).map(() => 'x');
  return (await parsed(path, args)).opts();
}

describe('aliases', () => {
  it('every command that lists is both ls and list', () => {
    const listing = ALL.filter((each) => each.description().startsWith('list '));
    expect(listing.map(pathOf)).toEqual([
      'alert ls',
      'silence ls',
      'me ls',
      'check ls',
      'definition ls',
      'config log',
      'members list',
      'snapshot ls',
    ]);
    for (const each of listing) {
      expect([each.name(), ...each.aliases()]).toEqual(expect.arrayContaining(['ls', 'list']));
    }
  });

  const TOOLS = ALL.map((command) => ({
    path: pathOf(command),
    args: command.registeredArguments.map((each) => each.name()),
  })).filter(({ args }) => args.includes('data-dir'));

  it('the data directory is the first argument of every tool that reads one', () => {
    expect(TOOLS.length).toBeGreaterThan(15);
    expect(TOOLS.filter(({ args }) => args[0] !== 'data-dir').map(({ path }) => path)).toEqual([
      'restore',
    ]);
  });

  it.each(TOOLS)('$path also takes it as --data-dir', async ({ path, args }) => {
    const { processedArgs } = await parsed(path, args);
    const others = args.filter((name) => name !== 'data-dir');
    for (const line of [
      ['--data-dir', 'data-dir', ...others],
      [...others, '--data-dir', 'data-dir'],
      [...others, '--data-dir=data-dir'],
    ]) {
      expect((await parsed(path, line)).processedArgs).toEqual(processedArgs);
    }
  });

  it('of repeated flags the last one counts, unless the tool takes several directories', async () => {
    const twice = ['--data-dir', 'a', '--data-dir', 'b'];
    expect((await parsed('explain', ['Hot', ...twice])).args).toEqual(['b', 'Hot']);
    expect((await parsed('verify', [...twice, 'c'])).args).toEqual(['a', 'b', 'c']);
  });

  it('the flag does not stand in for another argument', async () => {
    await expect(parsed('restore', ['--data-dir', 'a'])).rejects.toThrow("argument 'file'");
    await expect(parsed('noise', ['a', '--data-dir', 'b'])).rejects.toThrow('too many arguments');
  });
});

describe('an empty variable counts as not set', () => {
  it('for more than thirty flags of many commands', () => {
    expect(FLAGS.length).toBeGreaterThan(30);
    expect(FLAGS.map(({ command }) => command)).toEqual(
      expect.arrayContaining([
        'start',
        'status',
        'members list',
        'members remove',
        'members transfer',
        'check config',
        'check routes',
        'check receiver',
        'chaos',
      ]),
    );
  });

  it.each(FLAGS)('$variable of $command', async ({ command, variable }) => {
    const unset = await valuesOf(command);

    for (const empty of ['', ' ']) {
      vi.stubEnv(variable, empty);
      expect(await valuesOf(command)).toEqual(unset);
    }
  });

  it('and variables of other programs are not changed', () => {
    const environment = { HOME: '', TOCSIN_NAME: '', TOCSIN_JOIN: 'a:1' };
    forgetEmptyVariables(environment);

    expect(environment).toEqual({ HOME: '', TOCSIN_JOIN: 'a:1' });
  });
});

describe('the variable of a switch', () => {
  const switches = [
    ['start', 'TOCSIN_SHADOW', 'shadow'],
    ['start', 'TOCSIN_STANDALONE', 'standalone'],
    ['start', 'TOCSIN_CLASSIC_NAMES', 'classicNames'],
    ['check config', 'TOCSIN_CLASSIC_NAMES', 'classicNames'],
  ] as const;

  it.each(switches)('%s %s is on for a yes and off for a no', async (command, variable, key) => {
    for (const yes of ['1', 'true', 'yes', 'on']) {
      vi.stubEnv(variable, yes);
      expect(await valuesOf(command)).toMatchObject({ [key]: true });
    }
    for (const no of ['0', 'false', 'No', 'n', 'off', '', undefined]) {
      vi.stubEnv(variable, no);
      expect(await valuesOf(command)).toMatchObject({ [key]: false });
    }
  });
});

describe('--external-url', () => {
  it('is refused where notifications could not link to it', async () => {
    const command = startCommand(() => undefined).exitOverride();
    command.configureOutput({ writeErr: () => undefined });

    await expect(
      command.parseAsync(['--config', 'a', '--external-url', 'http://${HOST}/'], { from: 'user' }),
    ).rejects.toThrow('has an invalid character in its host');
  });
});

describe('a variable that was not substituted', () => {
  it.each([
    ['--http', '${HOST}:9093'],
    ['--peer', '${HOST}:9094'],
    ['--carbon', '${HOST}:2003'],
    ['--graphite', '${HOST}:2003'],
    ['--join', 'a:9094,${HOST}:9094'],
    ['--join', 'a:${PORT}'],
    ['--join', '[${HOST}]:9094'],
    ['--join', 'a:65536'],
    ['--advertise', '${HOST}'],
    ['--external-url', 'http://${HOST}/'],
  ])('is no host: %s %s is refused', async (flag, value) => {
    const command = startCommand(() => undefined)
      .exitOverride()
      .configureOutput({ writeErr: () => undefined })
      .action(() => undefined);
    const parsed = command.parseAsync(['--config', 'x.yml', flag, value], { from: 'user' });
    await expect(parsed).rejects.toThrow(`option '${flag}`);
  });

  it.each([
    ['--http', ':9093'],
    ['--http', '[::1]:0'],
    ['--peer', 'node_1.example-a.com:9094'],
    ['--join', '10.0.0.7:9094,[fe80::1]:9094,b:1'],
    ['--graphite', 'größe.example:2003'],
    ['--advertise', 'fe80::1'],
  ])('unlike a host: %s %s is taken', async (flag, value) => {
    const command = startCommand(() => undefined)
      .exitOverride()
      .action(() => undefined);
    await command.parseAsync(['--config', 'x.yml', flag, value], { from: 'user' });
  });
});

describe('--trusted-proxy', () => {
  const parse = async (...flags: readonly string[]): Promise<unknown> => {
    const command = startCommand(() => undefined).exitOverride();
    command.configureOutput({ writeErr: () => undefined }).action(() => undefined);
    await command.parseAsync(['--config', 'tocsin.yml', ...flags], { from: 'user' });
    return command.opts()['trustedProxy'];
  };
  const both = [
    { address: '10.0.0.7', prefix: 32 },
    { address: 'fd00::', prefix: 8 },
  ];

  it('may be repeated, and takes lists, as its variable does', async () => {
    expect(await parse()).toEqual([]);
    expect(await parse('--trusted-proxy', '10.0.0.7', '--trusted-proxy', 'fd00::/8')).toEqual(both);
    expect(await parse('--trusted-proxy', '10.0.0.7,fd00::/8')).toEqual(both);
    vi.stubEnv('TOCSIN_TRUSTED_PROXY', '10.0.0.7, fd00::/8');
    expect(await parse()).toEqual(both);
  });

  it('names what is neither an address nor a network', async () => {
    await expect(parse('--trusted-proxy', '10.0.0.7,proxy.example')).rejects.toThrow(
      'proxy.example is neither an IP address nor a network. Write 10.0.0.7 or 10.0.0.0/24.',
    );
  });
});
