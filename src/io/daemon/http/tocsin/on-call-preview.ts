/**
 * Serves the dry run of a change of a schedule or time interval: which running shifts the change would move, whom it
 * would make their own backup, and who would get a shift while they are away.
 */

import type { Context } from 'hono';
import { partsOf } from '#base/lib/text/form-messages.ts';
import { timeText } from '#base/lib/time/time-text.ts';
import type { Config } from '#commands/config/config.ts';
import type { Model } from '#commands/config/definitions.ts';
import {
  firstInstantAtLocalTime,
  latestLocalTime,
} from '#fold/alerting/on-call/schedules/local-times.ts';
import { storedIn } from '#fold/alerting/on-call/schedules/overrides.ts';
import { onCallDraftSchema, type OnCallPreview } from '#service/api/forms.ts';
import { shiftWhileAwayWarnings } from '#service/queries/on-call/absences.ts';
import { deferNewPeople } from '#service/queries/on-call/deferred-people.ts';
import { movedShifts } from '#service/queries/on-call/moved-shifts.ts';
import { newOwnBackups } from '#service/queries/on-call/own-backups.ts';
import { invitationWarningsOf } from '#service/queries/on-call/unopened-invitations.ts';
import { configOf } from '#state/match/routing.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules } from '../modules.ts';
import { validatedDraft } from './definition-changes.ts';

const BAD_BODY =
  'the body must be {"kind": "schedules" or "time_intervals", "name": "NAME", "definition": {…}}';

export async function postOnCallPreview(
  c: Context<HttpEnv>,
  modules: HttpModules,
): Promise<Response> {
  const { definitions, localTimeIn, node, random } = modules;
  const asked = onCallDraftSchema.safeParse(c.get('body'));
  if (!asked.success) return problem(c, 400, BAD_BODY);
  const { definition, kind, name } = asked.data;
  // Validate the draft under an unused name, because its own name may belong to a definition of the file.
  const { name: _name, ...value } = definition;
  const unused = { kind, name: random.uuid() };
  const draft = await validatedDraft(c, modules, { ...unused, value });
  if (draft instanceof Response) return draft;
  const { state } = node.view();
  const { config } = configOf(state).command;
  const now = clientTime(node);
  const work = c.get('work');
  const effectsOf = async (
    model: Model,
  ): Promise<Pick<OnCallPreview, 'absenceParts' | 'movedShifts' | 'ownBackups'>> => {
    const edited = withDraft(config, name, model);
    const found = await work.steps(newOwnBackups(config, edited, now));
    const ownBackups = found.map(({ from, offer, other, person, policy }) => ({
      person,
      other,
      policy,
      from: timeText(from),
      ...(offer && { offer }),
    }));
    const drafts = model.schedules === undefined ? [] : [{ ...model.schedules, name }];
    const absent = await work.steps(
      shiftWhileAwayWarnings({ before: config, after: edited }, storedIn(state), drafts, now),
    );
    const moved = await work.steps(movedShifts(config, edited, now));
    return {
      ...(absent.length > 0 && { absenceParts: absent.map(partsOf) }),
      movedShifts: moved.map((each) => ({ ...each, warning: each.warning.detail })),
      ...(ownBackups.length > 0 && { ownBackups }),
    };
  };
  const invited = await work.steps(invitationWarningsOf(state, config, draft.model, now));
  const preview: OnCallPreview = {
    ...(await effectsOf(draft.model)),
    ...(invited.length > 0 && { invitationParts: invited.map(partsOf) }),
    endedRotations: [],
    deferred: null,
  };
  if (draft.model.schedules === undefined) return c.json(preview);

  const { rotations, zone } = draft.model.schedules;
  const shown = latestLocalTime(now, zone, localTimeIn);
  preview.endedRotations = rotations.flatMap(({ end }, i) => ((end ?? Infinity) <= shown ? i : []));
  const stored = config.schedules?.find((each) => each.name === name)?.rotations ?? [];
  const written = value['rotations'] as readonly object[];
  const deferral = await work.steps(deferNewPeople(stored, rotations, written, shown));
  if (deferral === null) return c.json(preview);
  const changed = { rotations: deferral.rotations };
  // The rewritten schedule can be invalid, for example if it has one rotation too many.
  const deferred = await definitions.validate({ ...unused, value: { ...value, ...changed } });
  if (!deferred.ok) return c.json(preview);
  preview.deferred = {
    definition: { ...definition, ...changed },
    from: timeText(firstInstantAtLocalTime(deferral.from, zone, localTimeIn)),
    ...(await effectsOf(deferred.model)),
  };
  return c.json(preview);
}

/** Returns the configuration in which the draft replaces the schedule or time interval that is called `name`. */
function withDraft(config: Config, name: string, draft: Model): Config {
  const replaced = <Item extends { readonly name: string }>(
    items: readonly Item[],
    item: Item | undefined,
  ): readonly Item[] =>
    items.map((each) => (item && each.name === name ? { ...item, name } : each));
  return {
    ...config,
    schedules: replaced(config.schedules ?? [], draft.schedules),
    timeIntervals: replaced(config.timeIntervals, draft.timeIntervals),
  };
}
