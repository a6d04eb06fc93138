/** The source of the setup for a tool such as Zabbix or Grafana. It makes an intake that pages the rotation. */

import { useState } from 'preact/hooks';
import type { DefinitionItem } from '#service/api/definitions.ts';
import { Button } from '../../../components/button.tsx';
import { SelectField } from '../../../components/fields.tsx';
import { Loading, Problem } from '../../../components/notices.tsx';
import { useAction } from '../../../components/use-action.ts';
import { useData } from '../../../core/data.ts';
import { route, setQuery } from '../../../core/router.ts';
import { writeItem } from '../../definitions/editor/requests.ts';
import { Connect } from '../../definitions/intakes/connect.tsx';
import { hasHeardDefault, intakeFor } from '../../definitions/intakes/new-intake.tsx';
import { newKeys, rememberKey } from '../../definitions/intakes/new-keys.ts';
import {
  proposedQuietRoute,
  severitiesText,
  withQuietRoute,
} from '../../definitions/intakes/severities.ts';
import { likelyTool, toolNamed, TOOLS, type Tool } from '../../definitions/intakes/tools.ts';
import { notifiedText } from '../../definitions/intakes/words.ts';
import { editLink } from '../../definitions/kinds.ts';
import { openingFlags } from '../addresses.ts';
import { addQuietPolicy, newQuietPolicy } from '../choices.ts';
import type { Cluster } from '../cluster.ts';
import { ownerKeys } from '../names.ts';
import { isQuietPolicy } from '../own.ts';
import { formLink, stepLink } from '../parts.tsx';
import { Restart } from '../restart.tsx';

/** The tools that have their own button among the sources. */
export const MAIN_TOOLS = TOOLS.filter(({ name }) => name === 'zabbix' || name === 'grafana');
const OTHER_TOOLS = TOOLS.filter((tool) => !MAIN_TOOLS.includes(tool));

export function OtherToolSource({ cluster }: { readonly cluster: Cluster }) {
  const tool = toolNamed(route.value.query.get('tool')) ?? OTHER_TOOLS[0];
  if (tool === undefined) return null;
  return (
    <>
      <SelectField
        label="Tool"
        value={tool.name}
        options={OTHER_TOOLS.map(({ name, title }) => [name, title])}
        onInput={(name) => setQuery({ tool: name }, { replace: true })}
      />
      <ToolSource key={tool.name} cluster={cluster} tool={tool} />
    </>
  );
}

export function ToolSource({ cluster, tool }: { readonly cluster: Cluster; readonly tool: Tool }) {
  const { intakes, policies, policy, progress, refresh } = cluster;
  const { isBusy, problem, run } = useAction();
  const routing = useData('/routing', ['config']);
  /** The intake that was just saved. It is shown until the list of intakes has it, so that no second intake is made. */
  const [saved, setSaved] = useState<DefinitionItem<'intakes'> | null>(null);
  const noun = tool.noun ?? tool.title;
  const intake =
    intakes.find(({ name }) => newKeys.value.get(name)?.tool === tool) ??
    saved ??
    intakes.find(({ name, status }) => likelyTool(name, status.lastEvent?.format) === tool);
  if (intake !== undefined) {
    const { reach } = progress;
    const { definition, name } = intake;
    return (
      <>
        <p>
          The intake <bdi>{name}</bdi> notifies <bdi>{notifiedText(definition)}</bdi>.{' '}
          <a href={formLink('intakes', 'alerts', { name })} target="_blank" rel="opener">
            Edit the intake in a new tab
          </a>
        </p>
        <Connect
          {...{ intake, reach, tool }}
          loopbackHelp={
            reach?.isHttpLocal === true && (
              <details>
                <summary>Open it to other machines</summary>
                <Restart progress={progress} flags={openingFlags(reach)} />
              </details>
            )
          }
        />
      </>
    );
  }
  if (policy === undefined) {
    return (
      <p>
        <a href={stepLink('team')}>Save a rotation</a> first, so that {noun} has somebody to page.
        Or{' '}
        <a href={editLink('intakes', { tool: tool.name })}>
          choose whom it notifies in the full form
        </a>
        .
      </p>
    );
  }
  if (routing.value === null)
    return routing.problem === null ? (
      <Loading />
    ) : (
      <Problem message={routing.problem} onRetry={routing.refresh} />
    );
  // Until the user has chosen which alerts page, there is no policy for warnings, and they would wake somebody.
  const needsQuietPolicy =
    cluster.subscription === undefined &&
    !policies.some((each) => isQuietPolicy(each) && each.team === policy.team);
  const all = needsQuietPolicy ? [...policies, newQuietPolicy(policy, cluster)] : policies;
  const team = { policies: all, own: cluster, isDefaultHeard: hasHeardDefault(routing.value) };
  const quiet = proposedQuietRoute(policy.name, team);
  const add = async (): Promise<void> => {
    if (needsQuietPolicy) await addQuietPolicy(policy, cluster).finally(refresh);
    // This route takes every alert, so no alert goes on to a subscription, which would page a second time.
    const draft = {
      ...intakeFor(tool, intakes, [{ escalation: policy.name }]),
      ...ownerKeys(cluster),
    };
    const item = await writeItem('intakes', draft.name, withQuietRoute(draft, quiet), null);
    rememberKey(draft.name, { key: draft.key, tool });
    setSaved(item as DefinitionItem<'intakes'>);
    refresh();
  };
  return (
    <>
      <p>
        An intake gives {noun} a URL and a key, with which it opens and closes alerts. It notifies
        whoever is on call, at once. {severitiesText(quiet, team)}
      </p>
      <Problem message={problem} />
      <div>
        <Button icon="plus" disabled={isBusy} onClick={() => run(add)}>
          Add the intake
        </Button>
      </div>
    </>
  );
}
