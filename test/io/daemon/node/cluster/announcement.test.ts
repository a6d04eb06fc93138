/** What a node proposes about itself and its file. */

import { expect, it } from 'vitest';
import type { Command } from '../../../../../src/commands/command.ts';
import { Announcement } from '../../../../../src/io/daemon/node/cluster/announcement.ts';
import { Projection } from '../../../../../src/projections/fold/projection.ts';
import { INITIAL_STATE } from '../../../../../src/projections/fold/state/initial.ts';
import { runToCompletion } from '../../../../../src/projections/fold/state/store/interruptible.ts';
import { config } from '../../../../support/scenario-config.ts';
import { NEWEST_BUILD } from '../../../../support/simulator/builds.ts';

const fileWith = (source: string) =>
  ({ kind: 'config', origin: 'a.yml', source, externalUrl: null, config: config() }) as const;

it('a restored node proposes its file, also if it ticks before its first entry is applied', () => {
  const projection = new Projection(INITIAL_STATE);
  projection.apply(1, { at: 1, commands: [fileWith('of the backup')] });
  const proposed: Command[] = [];
  const announcement = new Announcement(
    {
      name: 'n1',
      version: '1.0.0',
      addresses: () => ({ http: '', peer: '' }),
      configuration: { hash: () => 'c0ffee', commandFor: () => fileWith('current') },
    },
    {
      nodeId: 'restored',
      build: NEWEST_BUILD,
      state: () => projection.state,
      ready: () => true,
      isOnlyVoter: () => true,
      *isHarmless() {
        yield;
        return false;
      },
      propose: (commands) => {
        proposed.push(...commands);
        return new Promise(() => undefined);
      },
    },
  );
  const commands = runToCompletion(announcement.firstCommands());

  announcement.tick();
  projection.apply(2, { at: 2, commands });
  announcement.tick();

  expect(proposed).toMatchObject([{ source: 'current' }, { configHash: 'c0ffee' }]);
});
