/** A real Nagios and a real Icinga follow the manual's recipes. After a recovery that they leave out, the next problem pages. */

import { readFile } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { hasTool } from '../../../../../support/tools.ts';
import { until } from '../../../../../system/blackbox/program.ts';
import { followScript, hasShellTools, type Recipe } from '../recipe.ts';
import { acknowledgeAll, acknowledgers } from '../team.ts';
import { startIcinga, startNagios, type Tell } from './nagios-and-icinga.ts';

const [OK, WARNING, CRITICAL] = [0, 1, 2];
const [UP, DOWN] = [0, 1];

const service = (state: number, output = 'fine'): string =>
  `PROCESS_SERVICE_CHECK_RESULT;db-1;disk;${state};${output}`;
const host = (state: number, output = 'fine'): string =>
  `PROCESS_HOST_CHECK_RESULT;db-1;${state};${output}`;

/** `subject` is `SVC_DOWNTIME;db-1;disk` or `HOST_DOWNTIME;db-1`. */
function downtime(subject: string): string {
  const now = Math.floor(Date.now() / 1_000);
  return `SCHEDULE_${subject};${now - 1};${now + 3_600};1;0;3600;ana;repair`;
}

interface Site {
  readonly recipe: Recipe;
  readonly tell: Tell;
  /** Reports a state of the service, again and again as its check would, until the alert has that output. */
  readonly report: (state: number, output: string) => Promise<void>;
}

/** Starts a tool whose service has been critical for two hours, and Ana has acknowledged that. */
async function withAcknowledgedProblem(start: (recipe: Recipe) => Promise<Tell>): Promise<Site> {
  const recipe = await followScript();
  const tell = await start(recipe);
  const report = (state: number, output: string): Promise<void> =>
    until(async () => {
      await tell(service(state, output));
      return (await recipe.summaries()).includes(`disk on db-1: ${output}`);
    });
  await tell(host(UP), 7_200);
  await tell(service(OK), 7_200);
  await tell(service(CRITICAL, 'C:\\ is full'), 7_140);
  await recipe.pagedFor('is full');
  await acknowledgeAll(recipe.node);
  return { recipe, tell, report };
}

async function expectNextProblemToPage({ recipe, report }: Site): Promise<void> {
  await report(CRITICAL, 'full again');
  expect(await acknowledgers(recipe.node)).toEqual([]);
  await recipe.pagedFor('full again');
  expect(await recipe.warning()).toBeUndefined();
}

const hasNagios = hasShellTools && hasTool('nagios4');
const hasIcinga = hasShellTools && hasTool('icinga2');

for (const [name, start, isThere] of [
  ['Nagios', startNagios, hasNagios],
  ['Icinga', startIcinga, hasIcinga],
] as const) {
  describe.runIf(isThere)(name, () => {
    it('pages nobody for a fall to a warning, and closes the alerts of a service and of a host', async () => {
      const { recipe, report, tell } = await withAcknowledgedProblem(start);

      await report(WARNING, 'almost full');
      expect(await acknowledgers(recipe.node)).toEqual(['ana']);

      await tell(service(OK));
      await expect.poll(() => recipe.summaries()).toEqual([]);
      await tell(host(DOWN, 'no answer'));
      await recipe.pagedFor('db-1 is DOWN: no answer');
      await tell(host(UP));
      await expect.poll(() => recipe.summaries()).toEqual([]);
    });

    it('pages for the next problem after a recovery while notifications were disabled', async () => {
      const site = await withAcknowledgedProblem(start);

      await site.tell('DISABLE_SVC_NOTIFICATIONS;db-1;disk');
      await site.tell(service(OK));
      await site.tell('ENABLE_SVC_NOTIFICATIONS;db-1;disk');

      await expectNextProblemToPage(site);
    });
  });
}

describe.runIf(hasNagios)('Nagios', () => {
  it('pages nobody for a repeat', async () => {
    const { recipe, report } = await withAcknowledgedProblem(startNagios);

    await report(CRITICAL, 'still full');

    expect(await acknowledgers(recipe.node)).toEqual(['ana']);
  });

  it('closes the alert of a service that is repaired during its downtime, and pages for the next problem', async () => {
    const site = await withAcknowledgedProblem(startNagios);
    const { recipe, tell } = site;

    await tell(downtime('SVC_DOWNTIME;db-1;disk'));
    await until(async () => (await nagiosLog(recipe)).includes('disk;STARTED'));
    await tell(service(OK));
    await tell('DEL_SVC_DOWNTIME;1');

    await expect.poll(() => recipe.summaries()).toEqual([]);
    await expectNextProblemToPage(site);
  });

  it('pages for the next problem of a service that is repaired during a downtime of its host', async () => {
    const site = await withAcknowledgedProblem(startNagios);
    const { recipe, tell } = site;

    await tell(downtime('HOST_DOWNTIME;db-1'));
    await until(async () => (await nagiosLog(recipe)).includes('db-1;STARTED'));
    await tell(service(OK));
    await tell('DEL_HOST_DOWNTIME;1');

    await expectNextProblemToPage(site);
  });

  it('pages for the next problem of a service that recovers while its host is down', async () => {
    const site = await withAcknowledgedProblem(startNagios);

    await site.tell(host(DOWN, 'rebooting'));
    await site.recipe.pagedFor('rebooting');
    await site.tell(service(OK));
    await site.tell(host(UP));

    await expectNextProblemToPage(site);
  });
});

it.runIf(hasIcinga)('Icinga pages for a check whose output has 170 KB', async () => {
  const recipe = await followScript();
  const tell = await startIcinga(recipe);

  await tell(service(CRITICAL, `costs 5$ ${'x'.repeat(170_000)}`));

  await recipe.pagedFor('disk on db-1: costs 5$ x');
});

function nagiosLog({ folder }: Recipe): Promise<string> {
  return readFile(`${folder}/log_file`, 'utf8');
}
