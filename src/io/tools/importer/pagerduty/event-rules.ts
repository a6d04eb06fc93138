/**
 * Reports what routes or suppresses events at PagerDuty and is not imported: event orchestrations, rulesets and
 * maintenance windows.
 */

import { z } from 'zod';
import type { Period } from '../account.ts';
import { hasValue } from '../fields.ts';
import type { AddNote } from '../notes.ts';
import * as api from './api.ts';

export interface EventRules {
  /** Whether tools may send events with a key that belongs to no service. */
  readonly hasGlobalKeys: boolean;
  /** Whether the token may read event orchestrations. */
  readonly isReadable: boolean;
  /** The running and future maintenance windows, each with the id of one service. */
  readonly maintenance: readonly (Period & { readonly service: string })[];
}

const orchestration = api.reference.extend({
  integrations: z.array(z.object({ label: api.text })).nullish(),
});

const maintenanceWindow = api.reference.extend({
  start_time: api.time,
  end_time: api.time,
  services: api.listOf(api.reference),
});

function noteRefusal({ notes }: api.Reading, detail: string): void {
  const text = `PagerDuty did not let this plan or token read these settings, which can route or suppress events. They are not imported. If you use them, rebuild them as intakes, routes and silences.`;
  notes.push({ level: 'dropped', text, subject: null, detail });
}

export async function reportEventRules(reading: api.Reading): Promise<EventRules> {
  const { source, notes } = reading;
  const read = async <T extends api.Reference>(
    path: string,
    field: string,
    item: z.ZodType<T>,
    query = {},
  ) => {
    const items = await api.readList(reading, { path, field, item, query }, 'optional');
    if (items === null) noteRefusal(reading, path.slice(1).replace('_', ' '));
    return items;
  };

  const orchestrations = await read('/event_orchestrations', 'orchestrations', orchestration);
  const owners = await source.each(
    'Reading event orchestrations',
    orchestrations ?? [],
    async (listed) => {
      const path = api.pathTo('/event_orchestrations', listed);
      const full = listed.integrations
        ? listed
        : (await source.getIfAllowed(z.object({ orchestration }), path))?.orchestration;
      // The rules are only saved, for the user who rebuilds them.
      for (const part of ['global', 'router', 'unrouted'])
        await source.getIfAllowed(z.unknown(), `${path}/${part}`);
      const tools = full?.integrations?.flatMap(({ label }) => label ?? []).join(', ');
      return `the event orchestration "${api.named(listed).name}"${tools ? `, with keys for ${tools}` : ''}`;
    },
  );
  const rulesets = (await read('/rulesets', 'rulesets', api.reference)) ?? [];
  await source.each('Saving the rules of rulesets', rulesets, (ruleset) =>
    readRules(reading, api.pathTo('/rulesets', ruleset)),
  );
  for (const detail of [
    ...owners,
    ...rulesets.map((each) => `the ruleset "${api.named(each).name}"`),
  ]) {
    const text = `Global keys and their rules are not imported. Tocsin refuses an event with a global key, and pages nobody. Give each tool that uses such a key the key of its service's intake, or create an intake with the global key and write the rules as its routes. The rules that PagerDuty showed are in the saved answers.`;
    notes.push({ level: 'action', text, subject: null, detail });
  }

  const windows = await read('/maintenance_windows', 'maintenance_windows', maintenanceWindow, {
    filter: 'open',
  });
  return {
    maintenance: (windows ?? []).flatMap(({ start_time: from, end_time: to, services }) =>
      to > source.year.from ? services.map(({ id }) => ({ service: id, from, to })) : [],
    ),
    hasGlobalKeys: owners.length + rulesets.length > 0,
    isReadable: orchestrations !== null,
  };
}

const rule = z.object({ disabled: z.boolean().nullish() });

/** Returns the older kind of event rules, which belong to the ruleset or the service at `owner`. */
async function readRules(reading: api.Reading, owner: string): Promise<z.infer<typeof rule>[]> {
  const list = { path: `${owner}/rules`, field: 'rules', item: api.reference.extend(rule.shape) };
  return (await api.readList(reading, list, 'optional')) ?? [];
}

const serviceRules = z.object({
  orchestration_path: z
    .object({
      sets: api.listOf(z.object({ rules: api.listOf(rule) })),
      catch_all: z.object({ actions: z.record(z.string(), z.unknown()).nullish() }).nullish(),
    })
    .nullish(),
});

/** Reads the rules that may change, reroute or suppress the events of a service, and reports them with `note`. */
export async function reportOwnRules(
  reading: api.Reading,
  service: api.Reference,
  { isReadable }: EventRules,
  note: AddNote,
): Promise<void> {
  const { source } = reading;
  const path = api.pathTo('/event_orchestrations/services', service);
  const answer = isReadable ? await source.getIfAllowed(serviceRules, path) : undefined;
  if (answer === null) noteRefusal(reading, 'the orchestration rules of services');
  const { sets = [], catch_all: otherwise } = answer?.orchestration_path ?? {};
  const actions = Object.entries(otherwise?.actions ?? {}).filter(([, value]) => hasValue(value));
  const consequence =
    'An alert that a rule suppressed now pages, and every alert keeps the severity that its tool sends, and the policy of its service. Write the rules as routes of the intake. They are in the saved answers.';
  if (actions.length > 0 || sets.some(({ rules }) => rules.some(({ disabled }) => !disabled))) {
    const text = `These services have orchestration rules, which are not imported. ${consequence}`;
    note('action', text, actions.map(([name]) => `catch_all.actions.${name}`).join(', '));
  }
  const servicePath = api.pathTo('/services', service);
  if ((await readRules(reading, servicePath)).some(({ disabled }) => !disabled))
    note('action', `These services have event rules, which are not imported. ${consequence}`);
  const paths = ['/event_orchestrations', path, `${servicePath}/rules`];
  if (paths.some((each) => source.gaps.isHidden(each)))
    note(
      'action',
      'The import could not read whether these services have rules that suppress or reroute events. Look at the services in PagerDuty, and write any such rule as a route of the intake.',
    );
}
