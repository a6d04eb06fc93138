/** Binds an action to an operation that changes the state. It parses the input, commits the action's plan, and answers. */

import type { Context } from 'hono';
import type { z } from 'zod';
import type { WantedChange } from '#base/ports/definitions.ts';
import type { Command } from '#commands/command.ts';
import { refusal, type Refusal } from '#service/actions/action.ts';
import type {
  ActionInput,
  CommandsChange,
  DefinitionsChange,
  PlannedChange,
  Situation,
} from '#service/actions/change.ts';
import type { Operation } from '#service/api/operation.ts';
import { pendingRules, ruleRefusal } from '#state/fold-rules.ts';
import type { State } from '#state/state.ts';
import type { Interruptible } from '#state/store/interruptible.ts';
import { refusalResponse, refusedAction, refusedChange } from './body/responses.ts';
import type { HttpEnv } from './env.ts';
import type { HttpModules } from './modules.ts';
import type { Serve } from './serve.ts';
import { principalOf } from './tocsin/identity.ts';

type ChangeOperation = Operation & { readonly body?: { readonly 'application/json': z.ZodObject } };

/** An action that walks a table is a generator. */
type Action<Op> = (
  input: ActionInput<Op>,
  situation: Situation,
) => PlannedChange<Op> | Interruptible<PlannedChange<Op>>;

export function serveChange<Op extends ChangeOperation>(
  serve: Serve,
  operation: Op,
  action: NoInfer<Action<Op>>,
): void {
  serve(operation, async (c, modules) => {
    // Reject unknown keys. With a misspelt `dryRun`, the change would be committed.
    const body = operation.body?.['application/json'].strict().safeParse(c.get('body'));
    const input: unknown = { ...c.req.param(), body };
    const started = action(input as ActionInput<Op>, situationOf(c, modules));
    const planned = 'ok' in started ? started : await c.get('work').steps(started);
    if (!planned.ok) return refusedAction(c, planned);
    const isDryRun = body?.data?.['dryRun'] === true;
    return 'commands' in planned
      ? commitCommands(c, modules, planned, isDryRun)
      : commitDefinitions(c, modules, planned, isDryRun);
  });
}

function situationOf(
  c: Context<HttpEnv>,
  modules: HttpModules,
  state: State = modules.node.view().state,
): Situation {
  const { at, offsetMs } = modules.node.time();
  const newId = (): string => modules.random.uuid();
  return { state, principal: principalOf(c, modules), now: at, wallTime: at + offsetMs, newId };
}

async function commitCommands(
  c: Context<HttpEnv>,
  { node }: HttpModules,
  { answer, commands, refusalIfDropped }: CommandsChange<unknown>,
  isDryRun: boolean,
): Promise<Response> {
  const tooEarly = refusalIfUnreadable(node.view().state, commands);
  if (tooEarly !== null) return refusedAction(c, tooEarly);
  if (isDryRun || commands.length === 0) return c.json(answer);
  const proposed = await node.propose(commands);
  if (!proposed.ok) return refusalResponse(c, proposed);
  const dropped = refusalIfDropped?.(node.view().state) ?? null;
  if (dropped === null) return c.json(answer);
  const { undo = [] } = dropped;
  const undone = undo.length === 0 ? null : await node.propose(undo);
  return undone?.ok === false ? refusalResponse(c, undone) : refusedAction(c, dropped);
}

/**
 * Refuses a kind of command that the cluster gets only when its upgrade is finalized. The node would leave such a
 * command out of the log, and the client would be told of a change that never happened.
 */
function refusalIfUnreadable(state: State, commands: readonly Command[]): Refusal | null {
  const rule = pendingRules(state).find(({ kind }) => commands.some((each) => each.kind === kind));
  const message = rule === undefined ? null : ruleRefusal(state, rule, 'not changed');
  return message === null ? null : refusal('conflict', message);
}

async function commitDefinitions(
  c: Context<HttpEnv>,
  modules: HttpModules,
  { definitions, finish }: DefinitionsChange<unknown>,
  isDryRun: boolean,
): Promise<Response> {
  const work = c.get('work');
  let wanted: readonly WantedChange[] = [];
  const changed = await modules.definitions.change<Refusal>(
    async (state) => {
      const planned = await work.steps(definitions(situationOf(c, modules, state)));
      if ('ok' in planned) return { declined: planned };
      wanted = planned;
      return planned;
    },
    principalOf(c, modules),
    { isDryRun },
  );
  if ('declined' in changed) return refusedAction(c, changed.declined);
  if (!changed.ok) return refusedChange(c, changed);
  const { answer, commands, partialAnswer } = await work.steps(
    finish({ ...changed, wanted }, situationOf(c, modules, changed.state)),
  );
  const isComplete = isDryRun || commands.length === 0 || (await modules.node.propose(commands)).ok;
  return c.json(isComplete ? answer : partialAnswer);
}
