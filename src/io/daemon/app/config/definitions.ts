/**
 * Changes the definitions that the API owns: runs the caller's plan, validates the result and commits a `define`
 * command.
 *
 * The command carries the versions that the plan saw, so it never overwrites a concurrent change. If a definition goes
 * to another team meanwhile, the fold ignores the command, and the next attempt asks `mayAct` again. The plan runs on
 * this node's state, so the node must be the leader or have caught up with the leader.
 */

import { TOO_LARGE_FOR_DRY_RUN } from '#base/lib/text/unknown-consequences.ts';
import { runInTurns } from '#base/lib/turns.ts';
import type {
  Declined,
  Definitions,
  DefinitionsChanged,
  Plan,
  ValidatedDraft,
  WantedChange,
} from '#base/ports/definitions.ts';
import { NO_PROVIDERS, type Providers, type Warning } from '#base/ports/forms.ts';
import type { NodeHandle } from '#base/ports/node.ts';
import type { Principal } from '#base/ports/principal.ts';
import type { Clock, Random } from '#base/ports/system.ts';
import type { GlobalSettings } from '#base/schema/global.ts';
import type { Receiver } from '#commands/config/config.ts';
import {
  definitionKey,
  hasIntegrations,
  singular,
  type Define,
  type DefinitionChange,
} from '#commands/config/definitions.ts';
import {
  comingOf,
  readDefinition,
  refusedDefinition,
  warningPartsOf,
  type DefinitionContext,
  type ReadDefinition,
} from '#config/definitions/read.ts';
import { withStoredSecrets } from '#config/definitions/secrets.ts';
import { withHashedKey } from '#config/definitions/stored-keys.ts';
import { faultOfJson } from '#config/definitions/tree.ts';
import { jsonOf } from '#config/files/json.ts';
import { pathText } from '#config/problems.ts';
import { providersIn } from '#config/providers.ts';
import { checkTemplateFiles, type ReceiverText } from '#config/sections/templates.ts';
import { otherTeamWarnings } from '#config/warnings/other-teams.ts';
import { yieldWarnings } from '#config/warnings/yielding.ts';
import { wasDefined } from '#fold/admin/definitions/define.ts';
import { definitionsIn, refusalOfDefine } from '#fold/admin/definitions/refusals.ts';
import { linkKeyOf } from '#fold/alerting/on-call/acks.ts';
import { mayAct } from '#service/actions/may-act.ts';
import { removedPeopleWarnings } from '#service/queries/accounts.ts';
import { countTakenOverAlerts } from '#service/queries/notifications/taken-over-alerts.ts';
import { lostPolicyWarnings } from '#service/queries/on-call/lost-policies.ts';
import { movedStepWarnings } from '#service/queries/on-call/moved-steps.ts';
import { quietedAlertWarnings } from '#service/queries/on-call/quieted-alerts.ts';
import { returnedAlertWarnings } from '#service/queries/on-call/returned-alerts.ts';
import { changedLists, fileConfigOf, isInFile, withLists } from '#state/config/lists.ts';
import { draftsIn } from '#state/match/draft-subscriptions.ts';
import { configOf } from '#state/match/routing.ts';
import type { State } from '#state/state.ts';
import { runToCompletion, type Interruptible } from '#state/store/interruptible.ts';
import { get } from '#state/store/table.ts';
import type { WebSettings } from '../../http/auth/web-settings.ts';
import { stateAfter } from './dry-run.ts';
import { refusedByFold } from './fold-refusals.ts';
import { loginWarnings, teamGroupWarnings } from './login-warnings.ts';
import {
  deletedCoverWarnings,
  invitationWarnings,
  refusalOfOverrides,
  scheduleWarnings,
} from './on-call-definitions.ts';
import { storedTokenTeamWarnings, tokenTeamWarnings } from './token-teams.ts';
import { definitionRefusal } from './versioned-settings.ts';

/**
 * The most changes in progress at once. This is far below the number of requests whose outcome the fold remembers,
 * which all members share.
 */
const OPEN_MAX = 16;
const WAITING_MAX = 1_024;
/** How often a change is attempted. A retry is only needed when another member has changed the same definition. */
const ATTEMPTS_MAX = 32;

export interface DefinitionsModules {
  readonly node: Pick<NodeHandle, 'keptView' | 'propose' | 'time' | 'view'>;
  readonly clock: Clock;
  readonly random: Pick<Random, 'uuid'>;
  readonly classicNames: boolean;
  /** Returns the `global` section of the configuration text `source`. Rejects if this member cannot read it. */
  readonly globalOf: (source: string) => Promise<GlobalSettings>;
  /** Returns the web configuration of this node, which has the users that people name, and the teams of tokens. A plan has none. */
  readonly webSettings?: () => WebSettings;
}

type Refused = Extract<DefinitionsChanged, { readonly ok: false }>;

interface Prepared {
  readonly ok: true;
  readonly changes: readonly DefinitionChange[];
  readonly warnings: readonly Warning[];
}

export class DefinitionChanges implements Definitions {
  readonly #modules: DefinitionsModules;
  readonly #waiting: (() => void)[] = [];
  #open = 0;
  /**
   * For each definition key, a promise that settles when the attempt to change it ends. Other changes of that key wait,
   * because the fold would refuse them.
   */
  readonly #busy = new Map<string, Promise<unknown>>();
  #lastDryRun: Promise<unknown> = Promise.resolve();

  constructor(modules: DefinitionsModules) {
    this.#modules = modules;
  }

  async change<Own = never>(
    plan: Plan<Own>,
    principal: Principal,
    { isDryRun } = { isDryRun: false },
  ): Promise<DefinitionsChanged | Declined<Own>> {
    if (this.#waiting.length >= WAITING_MAX) {
      return { ok: false, code: 'busy', message: `${WAITING_MAX} changes of definitions wait` };
    }
    if (this.#open < OPEN_MAX) this.#open++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await this.#untilDecided(plan, principal, isDryRun);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#open--;
      else next();
    }
  }

  async validate(draft: WantedChange): Promise<ValidatedDraft> {
    const prepared = await this.#prepare(this.#modules.node.view().state, [draft]);
    if (!prepared.ok) return prepared;
    const { model = {}, routes = [] } = prepared.changes[0]?.definition ?? {};
    return { ok: true, model, routes, warnings: prepared.warnings };
  }

  async providers(): Promise<Providers> {
    const { globalOf, node } = this.#modules;
    const { config } = node.view().state;
    if (config === null) return NO_PROVIDERS;
    // A member that cannot read `global` cannot save a channel either, and tells the client why at that time.
    return globalOf(config.command.source).then(providersIn, () => NO_PROVIDERS);
  }

  async #untilDecided<Own>(
    plan: Plan<Own>,
    principal: Principal,
    isDryRun: boolean,
  ): Promise<DefinitionsChanged | Declined<Own>> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const result = await this.#attempt(plan, principal, isDryRun);
      if (result !== null) return result;
    }
    return { ok: false, code: 'busy', message: 'other changes keep coming between' };
  }

  /** Plans and commits the change once. Returns null if the fold ignored the command, so the caller should retry. */
  async #attempt<Own>(
    plan: Plan<Own>,
    principal: Principal,
    isDryRun: boolean,
  ): Promise<DefinitionsChanged | Declined<Own> | null> {
    for (;;) {
      const { state } = this.#modules.node.view();
      const wanted = state.config === null ? [] : await plan(state);
      if ('declined' in wanted) return wanted;
      const denied = mayAct(principal, 'define', { state, definitions: wanted });
      if (denied !== null) return { ...denied, code: 'forbidden' };
      const keys = wanted.map(({ kind, name }) => definitionKey(kind, name));
      const other = keys.find((key) => this.#busy.has(key));
      if (other !== undefined) {
        await this.#busy.get(other);
        continue;
      }
      const outcome = this.#commit(state, wanted, principal, isDryRun).finally(() => {
        for (const key of keys) this.#busy.delete(key);
      });
      const ended = outcome.catch(() => undefined);
      for (const key of keys) this.#busy.set(key, ended);
      return outcome;
    }
  }

  async #commit(
    before: State,
    wanted: readonly WantedChange[],
    { actor }: Principal,
    isDryRun: boolean,
  ): Promise<DefinitionsChanged | null> {
    const { clock, node, random } = this.#modules;
    const prepared = await this.#prepare(before, wanted);
    if (!prepared.ok) return prepared;
    const { changes } = prepared;
    const { at, offsetMs } = node.time();
    const now = at + offsetMs;
    const web = this.#modules.webSettings?.();
    const models = changes.map(({ definition }) => definition?.model);
    const warnings = [
      ...(await runInTurns(clock, deletedCoverWarnings(before, changes, now))),
      ...(await scheduleWarnings(before, changes, now, clock)),
      ...(await runInTurns(clock, invitationWarnings(before, changes, now))),
      ...(await runInTurns(clock, otherTeamWarnings(before, changes))),
      ...prepared.warnings,
      ...(web
        ? teamGroupWarnings(
            models.flatMap((model) => model?.teams ?? []),
            web,
          )
        : []),
      ...(web
        ? loginWarnings(
            models.map((model) => model?.receivers),
            web,
          )
        : []),
    ];
    const [first] = wanted;
    const { config } = configOf(before).command;
    const done = {
      ok: true,
      before,
      warnings,
      definitions: changes.map((c) => c.definition),
    } as const;
    if (changes.length === 0) {
      const version = first === undefined ? 0 : versionOf(before, first);
      return { ...done, consequences: [], version, state: before, config };
    }
    const readWith = wanted.some(needsGlobal) ? (before.config?.index ?? null) : null;
    const command: Define = { kind: 'define', request: random.uuid(), readWith, changes, actor };
    const refusal = await runInTurns(clock, refusalOfDefine(definitionsIn(before, at), command));
    if (refusal !== null) return refusedByFold(refusal, wanted, before);
    const inUse = first?.endsOverrides
      ? null
      : await runInTurns(clock, refusalOfOverrides(before, changes, now));
    if (inUse !== null) return { ok: false, code: 'in-use', message: inUse };
    const tooEarly = definitionRefusal(changes, before);
    if (tooEarly !== null) return { ok: false, code: 'too-early', message: tooEarly };
    if (isDryRun) {
      const changed = withLists(config, changedLists(config, changes));
      const view = node.keptView();
      // Only one dry run folds at a time, so that many open forms cannot fill the memory.
      const folding = this.#lastDryRun.then(async () => {
        const after = await runInTurns(clock, stateAfter(view, command));
        if (after === null) return [TOO_LARGE_FOR_DRY_RUN];
        return this.#consequences(view.state, after, changes, now);
      });
      this.#lastDryRun = folding.catch(() => undefined);
      const consequences = await folding;
      warnings.unshift(...consequences);
      return { ...done, consequences, version: 0, state: before, config: changed };
    }
    const proposed = await node.propose([command]);
    if (!proposed.ok) return proposed;
    const { state } = node.view();
    if (!wasDefined(state, command)) return null;
    const consequences = await this.#consequences(before, state, changes, now);
    return {
      ...done,
      consequences,
      warnings: [...consequences, ...warnings],
      version: proposed.index,
      state,
      config: configOf(state).command.config,
    };
  }

  /** Returns the warnings about what the changes from `before` to `state` do to alerts, pages, tokens and accounts. */
  async #consequences(
    before: State,
    state: State,
    changes: readonly DefinitionChange[],
    now: number,
  ): Promise<readonly Warning[]> {
    const { clock } = this.#modules;
    const web = this.#modules.webSettings?.();
    const lost = await runInTurns(clock, quietedAlertWarnings(before, state));
    const moved = await runInTurns(clock, movedStepWarnings(before, state, now));
    const unrouted = await runInTurns(clock, lostPolicyWarnings(before, state));
    const returned = await runInTurns(clock, returnedAlertWarnings(before, state));
    const ofTokens = [
      ...(web ? tokenTeamWarnings(changes, web) : []),
      ...(await runInTurns(clock, storedTokenTeamWarnings(before, state, now))),
    ];
    const ofAccounts = changes.some(isPlainDeletionOfPerson)
      ? await runInTurns(clock, removedPeopleWarnings(before, state, now))
      : [];
    return [...lost, ...unrouted, ...returned, ...moved, ...ofTokens, ...ofAccounts];
  }

  async #prepare(state: State, wanted: readonly WantedChange[]): Promise<Prepared | Refused> {
    const { classicNames, clock, globalOf, node } = this.#modules;
    if (state.config === null) {
      return { ok: false, code: 'not-ready', message: 'the cluster has no configuration yet' };
    }
    // Report a wrong owner or a version conflict before any mistake in the request body.
    const file = fileConfigOf(state.config.command.config);
    for (const each of wanted) {
      const { expected = versionOf(state, each), kind, name } = each;
      if (!isInFile(file, kind, name) && expected === versionOf(state, each)) continue;
      const removal = { changes: [{ kind, name, expected, definition: null }], readWith: null };
      const refusal = runToCompletion(refusalOfDefine(definitionsIn(state), removal));
      if (refusal !== null) return refusedByFold(refusal, wanted, state);
    }
    const applied = state.config.command;
    const coming = comingOf(wanted.filter(({ value }) => value !== null));
    const going = comingOf(wanted.filter(({ value }) => value === null));
    const global = wanted.some(needsGlobal)
      ? await globalOf(applied.source).catch((error: Error) => error)
      : undefined;
    if (global instanceof Error) return { ok: false, code: 'failed', message: global.message };
    const context = { applied, classicNames, coming, going, ...(global && { global }) };
    const read = await runInTurns(clock, readChanges(state, wanted, context));
    if (!read.ok) return read;
    if (read.texts.length === 0) {
      const [draft] = read.changes.length === 1 ? draftsIn(read.changes) : [];
      const takenOver = await runInTurns(clock, countTakenOverAlerts(state, draft, node.time().at));
      const yields = yieldWarnings(state, read.changes, takenOver);
      return { ...read, warnings: [...read.warnings, ...yields] };
    }
    const found = await checkTemplateFiles(applied.templates ?? [], read.texts, applied.origin);
    if (found.problems.length > 0) {
      const { message, parts } = refusedDefinition('receivers', found.problems);
      return { ok: false, code: 'invalid', message, problems: parts };
    }
    const own = found.warnings.filter(({ path }) => path !== '');
    const warnings = [...read.warnings, ...own.map((each) => warningPartsOf('receivers', each))];
    return { ...read, warnings };
  }
}

/** A renamed person keeps their account, and the answer about a leaver has its own warnings. */
function isPlainDeletionOfPerson({
  definition,
  kind,
  renamedTo,
  successor,
}: DefinitionChange): boolean {
  return kind === 'people' && definition === null && (renamedTo ?? successor) === undefined;
}

function needsGlobal({ kind, value }: WantedChange): boolean {
  return hasIntegrations(kind) && value !== null;
}

function versionOf(state: State, { kind, name }: WantedChange): number {
  return get(state.definitions, definitionKey(kind, name))?.version ?? 0;
}

function* readChanges(
  state: State,
  wanted: readonly WantedChange[],
  context: DefinitionContext,
): Interruptible<(Prepared & { readonly texts: readonly ReceiverText[] }) | Refused> {
  const changes: DefinitionChange[] = [];
  const warnings: Warning[] = [];
  const texts: ReceiverText[] = [];
  for (const each of wanted) {
    yield;
    const { kind, name, renamedTo, successor, value } = each;
    const row = get(state.definitions, definitionKey(kind, name));
    const expected = row?.version ?? 0;
    if (value === null) {
      changes.push({
        kind,
        name,
        expected,
        definition: null,
        ...(successor !== undefined && { successor }),
        ...(renamedTo !== undefined && { renamedTo }),
      });
      continue;
    }
    const read = readValue(each, row?.text, linkKeyOf(state), context);
    if (!read.ok) {
      const which = wanted.length === 1 ? '' : `${singular(kind)} ${JSON.stringify(name)}: `;
      // The form is about the first definition. The other changes only follow its rename.
      const parts = each === wanted[0] && { problems: read.parts };
      return { ok: false, code: 'invalid', message: which + read.message, ...parts };
    }
    // Only Tocsin's own API can change `team`. That edit must not take the definition away from Hosted Graphite's API.
    const kept = row?.team === read.definition.team ? '' : (row?.attachment ?? '');
    const definition = { ...read.definition, attachment: each.attachment ?? kept };
    warnings.push(...read.warnings.map((warning) => warningPartsOf(kind, warning)));
    texts.push(...read.texts);
    const contentOf = (text: string): string => jsonOf(JSON.parse(withHashedKey(kind, text)));
    const isSame =
      each.onlyIfChanged === true &&
      row !== undefined &&
      row.attachment === (each.attachment ?? row.attachment) &&
      contentOf(row.text) === contentOf(definition.text) &&
      (!hasIntegrations(kind) || isApplied(state, definition.model.receivers));
    if (!isSame) changes.push({ kind, name, expected, definition });
  }
  return { ok: true, changes, warnings, texts };
}

const receiversByName = new WeakMap<readonly Receiver[], ReadonlyMap<string, Receiver>>();

/**
 * Whether the applied configuration has exactly this `receiver`. Comparing texts is not enough, because the model of a
 * receiver also depends on `global`.
 */
function isApplied({ config }: State, receiver: Receiver | undefined): boolean {
  const all = config?.command.config.receivers ?? [];
  const byName = receiversByName.get(all) ?? new Map(all.map((each) => [each.name, each]));
  receiversByName.set(all, byName);
  return jsonOf(byName.get(receiver?.name ?? '') ?? null) === jsonOf(receiver);
}

function readValue(
  { kind, name, value }: WantedChange,
  storedText: string | undefined,
  tagKey: string | undefined,
  context: DefinitionContext,
): ReadDefinition {
  const fault = faultOfJson(value);
  if (fault !== null) {
    return refusedDefinition(kind, [{ ...fault, path: pathText(fault.path), hint: '' }]);
  }
  const kept = withStoredSecrets(kind, value, storedText, tagKey);
  if (kept.problems.length > 0) return refusedDefinition(kind, kept.problems);
  const read = readDefinition(kind, name, JSON.stringify(kept.value), context);
  return read.ok ? { ...read, warnings: [...kept.warnings, ...read.warnings] } : read;
}
