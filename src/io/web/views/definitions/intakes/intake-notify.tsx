/** The fields that choose whom an intake notifies, and which of its severities page. */

import type { DefinitionItem } from '#service/api/definitions.ts';
import { Note } from '../../../components/signs.tsx';
import { useData } from '../../../core/data.ts';
import { isQuietPolicy } from '../../setup/own.ts';
import { routesOf } from '../editor/draft.ts';
import type { Form } from '../editor/fields.tsx';
import { NotifyField } from '../editor/notify-field.tsx';
import { editLink } from '../kinds.ts';
import { isMap, type Definition } from '../words.ts';
import { hasHeardDefault } from './new-intake.tsx';
import {
  offeredLevels,
  quietPolicyFor,
  quietText,
  severitiesText,
  splitQuietRoute,
  withQuietRoute,
  type QuietRoute,
} from './severities.ts';

interface Props {
  readonly form: Form;
  readonly isOfFile: boolean;
}

/** The keys with which a route takes only some alerts. */
const CONDITIONS = ['matchers', 'match', 'match_re', 'routes'];

/** The field Notify does not see the quiet route. So that route stays first, whatever the user adds or removes. */
export function IntakeNotify({ form, isOfFile }: Props) {
  const path = '/definitions/escalations';
  const policies = useData(path, ['config']).value;
  const change = (edit: (intake: Definition) => Definition): void =>
    form.change((intake) => {
      const [quiet, rest] = splitQuietRoute(intake);
      const edited = edit(rest);
      const policy = pagedPolicyOf(edited);
      if (quiet === null || policy === undefined || policy === pagedPolicyOf(rest))
        return withQuietRoute(edited, quiet);
      // The warnings follow the pages to the other team. If that team has no quiet policy, its warnings page, so that none is lost.
      const escalation = quiet.escalation && quietPolicyFor(policy, policies ?? []);
      return withQuietRoute(edited, escalation === undefined ? null : { ...quiet, escalation });
    });
  const check = splitQuietRoute(form.check)[1];
  return (
    <>
      <NotifyField form={{ ...form, check, change }} isOfFile={isOfFile} />
      {policies !== null && <Severities form={form} policies={policies} />}
    </>
  );
}

/** Returns the policy of the first route that names one. */
function pagedPolicyOf(intake: Definition): string | undefined {
  return routesOf(intake)
    .filter(isMap)
    .map((route) => route['escalation'])
    .find((name): name is string => typeof name === 'string' && name !== '');
}

interface SeveritiesProps extends Pick<Props, 'form'> {
  readonly policies: readonly DefinitionItem[];
}

function Severities({ form, policies }: SeveritiesProps) {
  const routing = useData('/routing', ['config']).value;
  if (routing === null) return null;
  const team = { policies, isDefaultHeard: hasHeardDefault(routing) };
  const [quiet, rest] = splitQuietRoute(form.check);
  const routes = routesOf(rest).filter(isMap);
  const quietNames = policies.filter(isQuietPolicy).map(({ name }) => name);
  const isPaging =
    routes.every((route) => !CONDITIONS.some((key) => key in route)) &&
    routes.some((route) => {
      const name = route['escalation'] ?? routing.routes[0]?.escalation;
      return policies.some((each) => each.name === name && !isQuietPolicy(each));
    });
  const set = (route: QuietRoute | null): void =>
    form.change((intake) => withQuietRoute(splitQuietRoute(intake)[1], route));
  const escalation =
    quiet?.escalation ?? quietPolicyFor(pagedPolicyOf(rest) ?? '', policies) ?? quietNames[0] ?? '';
  const levels = offeredLevels(quiet?.level);
  if (!isPaging && quiet === null) return null;
  return (
    <>
      <label class="field">
        <span>Severities that page</span>
        <select
          class="input"
          value={quiet?.level.matcher ?? ''}
          onChange={({ currentTarget }) => {
            const level = levels.find(({ matcher }) => matcher === currentTarget.value);
            set(level === undefined ? null : { level, escalation });
          }}
        >
          <option value="">Every severity</option>
          {levels.map(({ matcher, paging }) => (
            <option key={matcher} value={matcher}>
              Only {paging}
            </option>
          ))}
        </select>
      </label>
      {quiet !== null && (
        <label class="field">
          <span>The lesser severities go to</span>
          <select
            class="input"
            value={escalation}
            onChange={({ currentTarget }) => set({ ...quiet, escalation: currentTarget.value })}
          >
            {[...new Set([...quietNames, escalation, ''])].map((name) => (
              <option key={name} value={name}>
                {name === '' ? 'Only the default receiver' : `The policy ${name}`}
              </option>
            ))}
          </select>
        </label>
      )}
      <Note tone={quiet === null || (escalation === '' && !team.isDefaultHeard) ? 'warn' : 'info'}>
        <p>
          {quiet === null || isPaging ? severitiesText(quiet, team) : quietText(quiet, team)}{' '}
          {quietNames.length === 0 && (
            <>
              For messages without a sound,{' '}
              <a href={editLink('escalations', {})} target="_blank" rel="opener">
                add a policy of low urgency
              </a>
              .
            </>
          )}
        </p>
      </Note>
    </>
  );
}
