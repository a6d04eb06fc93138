/** A real Nagios and a real Icinga follow the manual's recipes. After a recovery that they leave out, the next problem pages. */

import { describe, expect, it } from 'vitest';
import { until } from '../../../../../system/blackbox/program.ts';
import { followScript } from '../recipe.ts';
import { acknowledgeAll, acknowledgers } from '../team.ts';
import { startMonitor, type MonitorName } from './nagios-and-icinga.ts';

const OK = 0;
const WARNING = 1;
const CRITICAL = 2;
const UP = 0;
const DOWN = 1;

const service = (state: number, output = 'fine'): string =>
  `PROCESS_SERVICE_CHECK_RESULT;db-1;disk;${state};${output}`;
const host = (state: number, output = 'fine'): string =>
  `PROCESS_HOST_CHECK_RESULT;db-1;${state};${output}`;

/** `subject` is `SVC_DOWNTIME;db-1;disk` or `HOST_DOWNTIME;db-1`. */
const downtime = (subject: string): string =>
  `SCHEDULE_${subject};{now};{later};1;0;3600;ana;repair`;

async function startSite(name: MonitorName) {
  const recipe = await followScript();
  const { causes, logged, repeat, tell } = await startMonitor(name, recipe);
  return {
    recipe,
    tell,
    logged,
    /** Reports a state of the service, again and again as its check would, until the alert has that output. */
    report: (state: number, output: string) =>
      repeat(service(state, output), async () =>
        (await recipe.summaries()).includes(`disk on db-1: ${output}`),
      ),
    pagedFor: (text: string) => causes(`a page for ${text}`, () => recipe.pagedFor(text)),
    allClosed: () =>
      causes('the close', () => until(async () => (await recipe.alerts()).length === 0)),
  };
}

type Site = Awaited<ReturnType<typeof startSite>>;

/** Starts a tool whose service has been critical for two hours, and Ana has acknowledged that. */
async function withAcknowledgedProblem(name: MonitorName): Promise<Site> {
  const site = await startSite(name);
  await site.tell(host(UP), 7_200);
  await site.tell(service(OK), 7_200);
  await site.tell(service(CRITICAL, 'C:\\ is full'), 7_140);
  await site.pagedFor('is full');
  await acknowledgeAll(site.recipe.node);
  return site;
}

async function expectNextProblemToPage({ recipe, report }: Site): Promise<void> {
  await report(CRITICAL, 'full again');
  expect(await acknowledgers(recipe.node)).toEqual([]);
  await recipe.pagedFor('full again');
  expect(await recipe.warning()).toBeUndefined();
}

for (const name of ['Nagios', 'Icinga'] as const) {
  describe(name, () => {
    it('pages nobody for a fall to a warning, and closes the alerts of a service and of a host', async () => {
      const { allClosed, pagedFor, recipe, report, tell } = await withAcknowledgedProblem(name);

      await report(WARNING, 'almost full');
      expect(await acknowledgers(recipe.node)).toEqual(['ana']);

      await tell(service(OK));
      await allClosed();
      await tell(host(DOWN, 'no answer'));
      await pagedFor('db-1 is DOWN: no answer');
      await tell(host(UP));
      await allClosed();
    });

    it('pages for the next problem after a recovery while notifications were disabled', async () => {
      const site = await withAcknowledgedProblem(name);

      await site.tell('DISABLE_SVC_NOTIFICATIONS;db-1;disk');
      await site.tell(service(OK));
      await site.tell('ENABLE_SVC_NOTIFICATIONS;db-1;disk');

      await expectNextProblemToPage(site);
    });
  });
}

describe('Nagios', () => {
  it('pages nobody for a repeat', async () => {
    const { recipe, report } = await withAcknowledgedProblem('Nagios');

    await report(CRITICAL, 'still full');

    expect(await acknowledgers(recipe.node)).toEqual(['ana']);
  });

  it('closes the alert of a service that is repaired during its downtime, and pages for the next problem', async () => {
    const site = await withAcknowledgedProblem('Nagios');
    const { logged, tell } = site;

    await tell(downtime('SVC_DOWNTIME;db-1;disk'));
    await logged('disk;STARTED');
    await tell(service(OK));
    await tell('DEL_SVC_DOWNTIME;1');

    await site.allClosed();
    await expectNextProblemToPage(site);
  });

  it('pages for the next problem of a service that is repaired during a downtime of its host', async () => {
    const site = await withAcknowledgedProblem('Nagios');
    const { logged, tell } = site;

    await tell(downtime('HOST_DOWNTIME;db-1'));
    await logged('db-1;STARTED');
    await tell(service(OK));
    await tell('DEL_HOST_DOWNTIME;1');

    await expectNextProblemToPage(site);
  });

  it('pages for the next problem of a service that recovers while its host is down', async () => {
    const site = await withAcknowledgedProblem('Nagios');

    await site.tell(host(DOWN, 'rebooting'));
    await site.pagedFor('rebooting');
    await site.tell(service(OK));
    await site.tell(host(UP));

    await expectNextProblemToPage(site);
  });
});

it('Icinga pages for a check whose output has 170 KB', async () => {
  const { pagedFor, tell } = await startSite('Icinga');

  await tell(service(CRITICAL, `costs 5$ ${'x'.repeat(170_000)}`));

  await pagedFor('disk on db-1: costs 5$ x');
});
