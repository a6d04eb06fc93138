/** Serves `POST /alerts/notes` and `POST /alerts/reassign`. */

import type { Context } from 'hono';
import { ACK_COMMENT_MAX } from '../../../../commands/on-call/acks.ts';
import { directoryOf } from '../../../../projections/on-call/directory.ts';
import { note } from '../../../actions/note.ts';
import { reassign } from '../../../actions/reassign.ts';
import { noteRequestSchema, reassignRequestSchema } from '../../../api/acks.ts';
import { API } from '../../../api/operations.ts';
import { proposeInTurn } from '../../../lib/proposals.ts';
import { listText } from '../../../lib/text/message-words.ts';
import { isFiring } from '../../../../projections/views.ts';
import { ackRefusal } from '../../../queries/shards/shard-writes.ts';
import { badRequest, problem, refusalResponse, refusedAction } from '../../body/answers.ts';
import type { HttpEnv } from '../../env.ts';
import type { HttpModules } from '../../modules.ts';
import type { Serve } from '../../serve.ts';
import { readAlertRequest } from '../acks.ts';
import { readText } from '../posted-override.ts';

/** The most policies that the refusal of an unknown name lists. */
const NAMED_MAX = 20;

export function noteRoutes(serve: Serve): void {
  serve(API.acks.note, postNote);
  serve(API.acks.reassign, postReassign);
}

async function postNote(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  // The state keeps a resolved alert for at least a quarter of an hour, so a person can still write down the cause.
  const request = await readAlertRequest(c, modules, noteRequestSchema, () => true);
  if (request instanceof Response) return request;
  const { body, principal, target } = request;
  if (body.text.trim() === '') return problem(c, 400, 'text is empty: write the note there');
  const text = readText('text', body.text, ACK_COMMENT_MAX);
  if (!text.ok) return badRequest(c, text);
  const planned = note(principal, target, text.value);
  if (!planned.ok) return refusedAction(c, planned);
  const useless = await c.get('work').steps(ackRefusal(target.state, planned.alerts));
  if (useless !== null) return problem(c, 400, useless);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  return proposed?.ok === false ? refusalResponse(c, proposed) : c.json({ noted: planned.alerts });
}

async function postReassign(c: Context<HttpEnv>, modules: HttpModules): Promise<Response> {
  const request = await readAlertRequest(c, modules, reassignRequestSchema, isFiring);
  if (request instanceof Response) return request;
  const { body, principal, target, terms } = request;
  const { config } = target.state;
  const names = config === null ? [] : [...directoryOf(config.command.config).policies.keys()];
  if (!names.includes(body.to)) {
    const hint =
      names.length === 0
        ? 'add a policy first'
        : `use one of ${listText(names.slice(0, NAMED_MAX), names.length)}`;
    return problem(c, 400, `to: there is no policy ${JSON.stringify(body.to)}: ${hint}`);
  }
  const planned = await c.get('work').steps(reassign(principal, target, body.to, terms.comment));
  if (!planned.ok) return refusedAction(c, planned);
  const proposed = await proposeInTurn(modules.node, planned.commands);
  return proposed?.ok === false ? refusalResponse(c, proposed) : c.json(planned.answer);
}
