/** Until an upgrade is finalized, a node holds back the commands, fields and settings of the new fold rules. */

import { writeFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { actorOf } from '../../../../src/commands/actor.ts';
import type { Command } from '../../../../src/commands/command.ts';
import { ConfigFile } from '../../../../src/io/daemon/app/config/config-file.ts';
import { inParts } from '../../../../src/io/daemon/app/config/config-parts.ts';
import type { ConfigThread } from '../../../../src/io/daemon/app/config/config-thread.ts';
import { readConfiguration } from '../../../../src/io/daemon/app/config/configuration.ts';
import { realClock } from '../../../../src/io/daemon/app/process/system-ports.ts';
import { readableCommands } from '../../../../src/projections/decisions/readable-commands.ts';
import { INITIAL_STATE } from '../../../../src/projections/fold/state/initial.ts';
import { REDUCERS_MAX } from '../../../../src/projections/fold/state/reducers.ts';
import { InstantNode } from '../../../support/instant-node.ts';
import { addNewRule, NOT_FINALIZED } from '../../../support/new-rule.ts';
import { scratch } from '../../../system/blackbox/program.ts';

const ACTOR = actorOf('signal', 'SIGHUP');
const PLAIN = 'route: {receiver: team}\nreceivers: [{name: team}]\n';
const ignore = (): void => undefined;

describe('a proposal', () => {
  const expiry: Command = { kind: 'expireSilence', id: 's1' };
  const commands: readonly Command[] = [{ kind: 'clock' }, { ...expiry, actor: ACTOR }];
  const strip = (each: Command): Command => (each.kind === 'expireSilence' ? expiry : each);

  it.each([
    ['kind', { kind: 'expireSilence' }, [{ kind: 'clock' }]],
    ['fields', { fields: ['actor'] }, [{ kind: 'clock' }, expiry]],
    ['strip', { strip }, [{ kind: 'clock' }, expiry]],
  ] as const)(
    'loses what a new rule names in `%s`, until the upgrade is finalized',
    (_, rule, left) => {
      addNewRule(rule);
      expect(readableCommands({ reducers: { version: NOT_FINALIZED } }, commands)).toEqual(left);
      expect(readableCommands({ reducers: { version: REDUCERS_MAX } }, commands)).toBe(commands);
    },
  );
});

/** Opens a file with `source`, in a cluster that runs the plain file and has not finalized its upgrade. */
async function startWith(source: string) {
  const file = `${await scratch()}/tocsin.yml`;
  const options = { file, externalUrl: null, classicNames: false, environment: null };
  const read = async () => {
    const result = await readConfiguration(options);
    if (!result.ok) throw new Error(result.message);
    return result;
  };
  const node = new InstantNode(realClock, NOT_FINALIZED);
  await writeFile(file, PLAIN);
  node.fold([(await read()).command]);
  await writeFile(file, source);
  const ask = () => read().then((result) => ({ ...result, command: inParts(result.command) }));
  const configFile = await ConfigFile.open(options, {
    clock: realClock,
    logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    metrics: { configReloaded: ignore },
    thread: { ask } as Pick<ConfigThread, 'ask'>,
  });
  const finalize = () => node.fold([{ kind: 'reducers', version: REDUCERS_MAX }]);
  return { configFile, file, finalize, node, state: () => node.view().state };
}

describe.each([
  ['fields', 'max_series: 5000', { fields: ['limits'] }],
  ['usedBy', 'ack_timeout: 2h', { usedBy: ({ config }) => config.ackTimeoutMs !== undefined }],
] satisfies [string, string, Parameters<typeof addNewRule>[0]][])(
  'a setting that a new rule finds by `%s`',
  (_, line, rule) => {
    const tooNew = expect.stringMatching(
      /^the new key: this needs reducer version .*tocsin members finalize/,
    ) as string;

    it('is refused at a reload until the upgrade is finalized', async () => {
      addNewRule({ setting: 'the new key', ...rule });
      const { configFile, file, finalize, node, state } = await startWith(PLAIN);
      expect(await configFile.reload(node, ACTOR)).toEqual({ ok: true });
      await writeFile(file, PLAIN + line);

      expect(await configFile.reload(node, ACTOR)).toEqual({ ok: false, message: tooNew });
      expect(state().config?.command.source).toBe(PLAIN);

      finalize();
      expect(await configFile.reload(node, ACTOR)).toEqual({ ok: true });
      expect(state().config?.command.source).toBe(PLAIN + line);
    });

    it('is held back at a start, and applied when the upgrade is finalized', async () => {
      addNewRule({ setting: 'the new key', ...rule });
      const { configFile, finalize, state } = await startWith(PLAIN + line);

      const announced = configFile.hash(state());
      expect(configFile.commandFor(state(), null)).toBeNull();
      configFile.onAnnounced(state());
      expect(configFile.failedReload).toMatchObject({ problems: tooNew });

      finalize();
      // The node applies its file only if the hash of the file has changed.
      expect(configFile.hash(state())).not.toBe(announced);
      expect(configFile.commandFor(state(), announced)).toMatchObject({ source: PLAIN + line });
    });

    it('is applied at once by a new cluster', async () => {
      addNewRule({ setting: 'the new key', ...rule });
      const { configFile } = await startWith(PLAIN + line);
      expect(configFile.commandFor(INITIAL_STATE, null)).toMatchObject({ source: PLAIN + line });
    });
  },
);
