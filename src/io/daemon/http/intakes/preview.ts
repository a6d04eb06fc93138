/** Serves the two routes of `/tocsin/v1` that help to set up an intake: its last body, and the preview of a body. */

import type { Context } from 'hono';
import type { Intake } from '#commands/input/intakes.ts';
import { labelPairs } from '#commands/labels.ts';
import { readBody } from '#connectors/intakes/body.ts';
import {
  formatOf,
  translate,
  type IntakeRoute,
  type TranslationRules,
} from '#connectors/intakes/translate.ts';
import {
  intakePreviewRequestSchema,
  type IntakePreview,
  type IntakePreviewRequest,
  type LastBodyAnswer,
} from '#service/api/intakes.ts';
import { API } from '#service/api/operations.ts';
import { intakesOf } from '#state/config/intakes.ts';
import { problem } from '../body/responses.ts';
import type { HttpEnv } from '../env.ts';
import { clientTime, type HttpModules, type HttpOptions } from '../modules.ts';
import type { Serve } from '../serve.ts';
import { validatedDraft } from '../tocsin/definition-changes.ts';
import { unparsedBody } from './bodies.ts';
import type { LastBodies } from './last-bodies.ts';

/** The maximum number of events that a preview shows. */
const EVENTS_SHOWN = 20;

/** The id that a preview shows in place of a random id. */
const NEW_ID = '(a new id)';

export function intakePreviewRoutes(
  serve: Serve,
  { classicNames }: Pick<HttpOptions, 'classicNames'>,
  modules: HttpModules,
  lastBodies: LastBodies,
): void {
  const { node } = modules;
  const storedIntake = (name: string): Intake | undefined => intakesOf(node.view().state).get(name);
  serve(API.intakes.lastBody, (c) => {
    const intake = storedIntake(c.req.param('name') ?? '');
    if (intake === undefined) return noIntake(c);
    const last = lastBodies.of(intake);
    return c.json({
      member: node.status().name,
      last: last === undefined ? null : { ...last, at: new Date(last.at).toISOString() },
    } satisfies LastBodyAnswer);
  });
  serve(API.intakes.preview, async (c) => {
    const asked: IntakePreviewRequest | undefined = intakePreviewRequestSchema.safeParse(
      c.get('body'),
    ).data;
    if (asked === undefined) return problem(c, 400, USAGE);
    const name = c.req.param('name') ?? '';
    const stored = storedIntake(name);
    const value = asked.definition;
    const draft = value && (await validatedDraft(c, modules, { kind: 'intakes', name, value }));
    if (draft instanceof Response) return draft;
    const intake = draft?.model.intakes ?? stored;
    if (intake === undefined) return noIntake(c);
    const last = stored && lastBodies.of(stored);
    const text = asked.body ?? (last?.truncated === false ? last.text : undefined);
    if (text === undefined) {
      const lack = last === undefined ? 'has received no body' : 'has only a part of the last body';
      return problem(c, 409, `this member ${lack} for the intake: give an example in "body"`);
    }
    const route = asked.route ?? last?.route ?? 'webhook';
    const rules = { classicNames, nowMs: clientTime(node) };
    return c.json(await preview(c, intake, { route, text }, rules));
  });
}

const USAGE =
  'the body must be {}, optionally with "definition" (an object), "body" (JSON as a string) and "route" (webhook, pagerduty or opsgenie)';

function noIntake(c: Context<HttpEnv>): Response {
  return problem(c, 404, 'no intake has this name');
}

async function preview(
  c: Context<HttpEnv>,
  intake: Intake,
  { route, text }: { readonly route: IntakeRoute; readonly text: string },
  rules: Pick<TranslationRules, 'classicNames' | 'nowMs'>,
): Promise<IntakePreview> {
  const work = c.get('work');
  const parsed = await work.steps(readBody(Buffer.from(text)));
  if (!parsed.ok) {
    const { message: refusal } = unparsedBody(parsed);
    const format = formatOf(intake, route, {});
    return { format, refusal, events: [], eventCount: 0, failures: [] };
  }
  const { events, failures, format, refusal } = await work.steps(
    translate(intake, { route, body: parsed.value }, { ...rules, key: '', newId: () => NEW_ID }),
  );
  return {
    format,
    refusal,
    events: events.slice(0, EVENTS_SHOWN).map(({ action, annotations, id, labels, url }) => ({
      action,
      id,
      hasNewId: id === NEW_ID,
      labels: Object.fromEntries(labelPairs(labels)),
      annotations: Object.fromEntries(labelPairs(annotations)),
      url,
    })),
    eventCount: events.length,
    failures: failures.map(({ position, reason, template }) => ({
      template,
      message: `${position}: ${reason}`,
    })),
  };
}
