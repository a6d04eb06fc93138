/**
 * Turns the items of `intakes` in a test into commands. A body goes through the same translation as on a node, so a test
 * covers the intake's `mapping` and `labels`.
 */

import { bad, good, type Parsed } from '#base/lib/parsed.ts';
import { isFields, Scalar, type Value } from '#base/schema/tree.ts';
import {
  INTAKE_ID_LABEL,
  INTAKE_LABEL,
  type Intake,
  type IntakeEvent,
  type IntakeRequest,
} from '#commands/input/intakes.ts';
import { labelPairs, labelsFrom, type Labels } from '#commands/labels.ts';
import { readBody } from '#connectors/intakes/body.ts';
import {
  translate,
  type IntakeRoute,
  type TranslationRules,
} from '#connectors/intakes/translate.ts';
import { runToCompletion } from '#state/store/interruptible.ts';

export interface TranslatedBody {
  readonly request: IntakeRequest;
  /** One sentence for each template that failed. A node accepts such a body too. */
  readonly warnings: readonly string[];
}

/** `body` is a YAML map, or a string of JSON. Returns a problem if a node would refuse the body. */
export function requestOfBody(
  intake: Intake,
  route: IntakeRoute,
  body: Value,
  rules: Pick<TranslationRules, 'newId' | 'nowMs'>,
): Parsed<TranslatedBody> {
  const text = body instanceof Scalar ? body.text : jsonTextOf(body);
  const json = runToCompletion(readBody(Buffer.from(text)));
  if (!json.ok)
    return bad(`the body ${json.excess === null ? 'is not JSON' : `has ${json.excess}`}`);
  const { events, failures, format, refusal } = runToCompletion(
    translate(intake, { route, body: json.value }, { ...rules, key: '', classicNames: false }),
  );
  if (refusal !== null) return bad(`the intake refuses this body: ${refusal}`);
  return good({
    request: { kind: 'intake', intake: intake.name, format, events },
    warnings: failures.map(
      ({ reason, template }) => `the template ${template} fails for this body: ${reason}`,
    ),
  });
}

const JSON_LITERAL = /^(?:true|false|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/;

/** Prints YAML as JSON. A number keeps its digits, because a long id would not fit into a float. */
function jsonTextOf(value: Value): string {
  if (value instanceof Scalar)
    return value.plain && JSON_LITERAL.test(value.text) ? value.text : JSON.stringify(value.text);
  if (value === null) return 'null';
  if (!isFields(value)) return `[${value.map(jsonTextOf).join()}]`;
  const members = Object.entries(value).map(
    ([name, each]) => `${JSON.stringify(name)}:${jsonTextOf(each)}`,
  );
  return `{${members.join()}}`;
}

/** Returns the command for an event that needs no translation. A trigger gets the default labels that it lacks. */
export function requestOfEvent(
  { name, severity }: Pick<Intake, 'name' | 'severity'>,
  action: IntakeEvent['action'],
  id: string,
  given: Labels = [],
): IntakeRequest {
  const defaults = Object.entries({ alertname: name, severity, [INTAKE_ID_LABEL]: id });
  const labels =
    action === 'trigger'
      ? labelsFrom([...defaults, ...labelPairs(given), [INTAKE_LABEL, name]])
      : [];
  const event = { action, id, labels, annotations: [], url: '', senderAt: 0, user: '' };
  return { kind: 'intake', intake: name, format: 'opsgenie', events: [event] };
}
