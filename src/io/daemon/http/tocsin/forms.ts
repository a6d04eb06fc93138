/** Serves what the forms of the web interface need: their fields, the shifts of a draft, and the guided setup. */

import type { Context } from 'hono';
import { needsExternalUrl } from '#base/lib/answer-topic.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { FormField } from '#base/ports/forms.ts';
import type { Config } from '#commands/config/config.ts';
import type { OnCallSchedule } from '#commands/on-call/schedules.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { rosterOf } from '#fold/alerting/on-call/schedules/shifts.ts';
import { readInstant } from '#service/actions/posted-fields.ts';
import { FORM_KINDS, schedulePreviewSchema, type SetupProgress } from '#service/api/forms.ts';
import { API } from '#service/api/operations.ts';
import { shiftJson, shiftsBetween } from '#service/queries/on-call/schedules.ts';
import { setupSigns } from '#service/queries/setup-signs.ts';
import { setupOf } from '#service/queries/setup.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import type { WebSettings } from '../auth/web-settings.ts';
import { badRequest, jsonList, problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { personMatchingUser, personWithLogin } from '../sign-in/users.ts';
import { validatedDraft } from './definition-changes.ts';
import { postOnCallPreview } from './on-call-preview.ts';

/** Omits the key `team` as long as no team exists, because the cluster would refuse that key. */
function withAcceptedKeys(form: FormField, state: State): FormField {
  if (state.config?.command.config.teams !== undefined) return form;
  const fields = form.fields?.filter(({ key }) => key !== 'team');
  return { ...form, ...(fields && { fields }) };
}

/** Moves the field `login` out of the folded fields. */
function withOpenLogin(form: FormField): FormField {
  const fields = form.fields?.map((each) =>
    each.key === 'login' ? { ...each, isMain: true } : each,
  );
  return { ...form, ...(fields && { fields }) };
}

function* fileUsers(
  state: State,
  { users }: WebSettings,
): Interruptible<SetupProgress['fileUsers']> {
  const found: SetupProgress['fileUsers'] = [];
  for (const name of users.keys()) {
    found.push({
      name,
      person: personWithLogin(state, name) ?? personMatchingUser(state, name),
    });
    yield;
  }
  return found;
}

export function formRoutes(
  serve: Serve,
  modules: HttpModules,
  webSettings: () => WebSettings,
): void {
  serve(API.forms.fields, async (c) => {
    const kind = FORM_KINDS.find((each) => each === c.req.param('kind'));
    if (kind === undefined)
      return problem(c, 404, `there are forms only for ${FORM_KINDS.join(', ')}`);
    const usual = modules.formOf(kind, await modules.definitions.providers());
    const form = kind === 'people' && webSettings().users.size > 0 ? withOpenLogin(usual) : usual;
    const { state } = modules.node.view();
    return c.json(withAcceptedKeys(form, state) as object);
  });
  serve(API.forms.previewSchedule, postSchedulePreview);
  serve(API.forms.previewOnCall, postOnCallPreview);
  serve(API.forms.setup, async (c) => {
    const { state } = modules.node.view();
    if (state.config === null) return problem(c, 503, 'the cluster has no configuration yet');
    const work = c.get('work');
    const isAdmin = c.get('scopes').includes('admin');
    const { config, externalUrl: configured } = state.config.command;
    const externalUrl = configured ?? modules.externalUrl();
    return c.json({
      ...(await work.steps(setupOf(state, state.config))),
      ...(await work.steps(setupSigns(state))),
      providers: await modules.definitions.providers(),
      reach: modules.reach?.(externalUrl),
      peopleWhoNeedUrl: await work.steps(peopleWhoNeedUrl(config, externalUrl)),
      fileUsers: isAdmin ? await work.steps(fileUsers(state, webSettings())) : undefined,
      started: isAdmin ? modules.started : undefined,
    });
  });
}

function* peopleWhoNeedUrl({ receivers }: Config, externalUrl: string): Interruptible<string[]> {
  const names: string[] = [];
  for (const { integrations, isPerson, name } of receivers) {
    if (isPerson && integrations.some((each) => needsExternalUrl(each, externalUrl)))
      names.push(name);
    yield;
  }
  return names;
}

async function postSchedulePreview(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const { localTimeIn, node } = modules;
  const asked = schedulePreviewSchema.safeParse(c.get('body'));
  if (!asked.success) {
    return problem(c, 400, 'the body must be {"schedule": {…}}, optionally with "from" and "to"');
  }
  const from = readInstant('from', asked.data.from ?? timeText(clientTime(node)));
  if (!from.ok) return badRequest(c, from);
  const to = asked.data.to === undefined ? undefined : readInstant('to', asked.data.to);
  if (to?.ok === false) return badRequest(c, to);
  const { backedUp: primaryKeys, schedule: keys } = asked.data;
  const schedule = await draftSchedule(c, modules, keys);
  if (schedule instanceof Response) return schedule;
  const primary = primaryKeys && (await draftSchedule(c, modules, primaryKeys));
  if (primary instanceof Response) return primary;
  const { state } = node.view();
  const { config } = configOf(state).command;
  const others = config.schedules?.filter(({ name }) => name !== primary?.name) ?? [];
  const roster = rosterOf(
    primary === undefined ? config : { ...config, schedules: [...others, primary] },
    primary === undefined ? schedule : { ...schedule, backsUp: primary.name },
    storedIn(state),
    localTimeIn,
  );
  const shifts = await c.get('work').steps(shiftsBetween(roster, from.value, to?.value));
  if (!shifts.ok) return badRequest(c, shifts);
  return jsonList(c, shifts.value.map(shiftJson));
}

/** Validates a draft under an unused name. Its own name may be missing, or may belong to a schedule of the file. */
async function draftSchedule(
  c: Context<HttpEnv>,
  modules: HttpModules,
  { name, ...value }: Readonly<Record<string, unknown>>,
): Promise<OnCallSchedule | Response> {
  const unused = modules.random.uuid();
  const draft = await validatedDraft(c, modules, { kind: 'schedules', name: unused, value });
  if (draft instanceof Response) return draft;
  const schedule = draft.model.schedules;
  if (schedule === undefined) throw new Error('a draft has no schedule');
  return typeof name === 'string' && name !== '' ? { ...schedule, name } : schedule;
}
