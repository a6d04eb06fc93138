/** Requests that arrive together share one entry. `tocsin config` says the same about that entry from the journal and from the log. */

import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../src/commands/command.ts';
import { define, put } from '../../../support/scenario-definitions.ts';
import { inProcess } from '../../../system/blackbox/in-process.ts';
import { configOf, FILE, recorded, scenarioWith } from '../incident.ts';
import { writeJournal } from './journals.ts';

function createdBy(person: string, interval: string): Command {
  return { ...define(put({ name: interval, parts: [] })), actor: { kind: 'user', name: person } };
}

function reloadedBy(person: string): Command {
  const source = FILE.replace('above: 90', 'above: 80');
  const file = { origin: 'tocsin.yml', source, externalUrl: null, config: configOf(source) };
  return { kind: 'config', ...file, actor: { kind: 'user', name: person } };
}

describe.each(['log', 'journal'])('from the %s', (source) => {
  /** Records the commands as one entry, and returns a function that runs `tocsin config` on that recording. */
  async function configAfter(...commands: readonly Command[]) {
    const scenario = scenarioWith().append(...commands);
    const folder = await recorded(scenario);
    if (source === 'journal') await writeJournal(folder, scenario.log, { clusterId: 'cluster' });
    return async (subcommand: string, ...args: readonly string[]) =>
      (await inProcess('config', subcommand, folder, ...args)).stdout;
  }

  it.each([
    ['two changes', []],
    ['a reload and two changes', [reloadedBy('cem')]],
  ])('config log names the author of each change in an entry with %s', async (_, reloads) => {
    const config = await configAfter(
      ...reloads,
      createdBy('ana', 'days'),
      createdBy('bo', 'nights'),
    );

    const table = await config('log');

    expect(table).toMatch(/ana .*days/);
    expect(table).toMatch(/bo .*nights/);
    expect(await config('log', '-o', 'json')).toMatch(/"by": ?"[^"]*bo"[^}]*"name": ?"nights"/);
  });

  it('config diff shows all changes of the entry', async () => {
    const config = await configAfter(
      createdBy('ana', 'days'),
      createdBy('ana', 'nights'),
      reloadedBy('ana'),
    );

    const diff = await config('diff', 'config:1', 'latest');

    for (const change of ['days', 'nights', 'above 90 → above 80']) expect(diff).toContain(change);
  });
});
