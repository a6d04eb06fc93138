/**
 * The guided setup, from a new node to a rotation that gets paged. Its route is `#/setup/STEP`.
 *
 * "Add a team" begins at `#/setup/name`, and its further steps have the parameter `team`. With the parameter `schedule`,
 * the setup has only the step Team, for the policy that pages that schedule.
 */

import type { ComponentType } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Help } from '../../components/help.tsx';
import { Icon } from '../../components/icon.tsx';
import { NotLoaded, Problem } from '../../components/notices.tsx';
import { Note } from '../../components/signs.tsx';
import { missingScopeMessage } from '../../core/access.ts';
import { ownTroubles } from '../../core/live.ts';
import { pastPoint } from '../../core/past.ts';
import { go, type Route } from '../../core/router.ts';
import { setupTarget, teamLink } from '../definitions/kinds.ts';
import { AlertsStep, TeamAlertsStep } from './alerts-step.tsx';
import { hasChannels, isPaging, useCluster, type Cluster } from './cluster.ts';
import { CatchAllStep, isCatchAllDone } from './new-team/catch-all-step.tsx';
import { NameStep } from './new-team/name-step.tsx';
import type { Target } from './own.ts';
import { isSingleStep, stepLink, type StepName } from './parts.tsx';
import { PhoneStep } from './phone-step.tsx';
import './setup.css';
import { Summary } from './summary.tsx';
import { TeamStep } from './team-step.tsx';
import { useTestResult, type TestResult } from './test-result.tsx';
import { TestStep } from './test-step.tsx';

interface Step {
  readonly name: StepName;
  /** The short name in the list of steps. */
  readonly label: string;
  readonly title: string;
  readonly isDone: (cluster: Cluster, ownTest: TestResult) => boolean;
  readonly Body: ComponentType<{ readonly cluster: Cluster }>;
}

const STEPS: readonly Step[] = [
  {
    name: 'phone',
    label: 'Phone',
    title: 'Connect your phone',
    isDone: ({ me }) => hasChannels(me),
    Body: PhoneStep,
  },
  {
    name: 'test',
    label: 'Test page',
    title: 'Acknowledge a test page',
    isDone: (_, ownTest) => ownTest.isPassed,
    Body: TestStep,
  },
  {
    name: 'team',
    label: 'Team',
    title: 'Who takes turns',
    isDone: ({ policy }) => policy !== undefined,
    Body: TeamStep,
  },
  {
    name: 'alerts',
    label: 'Sources',
    title: 'Bring in your alerts',
    isDone: isPaging,
    Body: AlertsStep,
  },
];

const TURNS: Step = {
  name: 'team',
  label: 'Turns',
  title: 'Who takes turns',
  isDone: ({ policy }) => policy !== undefined,
  Body: TeamStep,
};

const STEPS_OF_TEAM: readonly Step[] = [
  {
    name: 'name',
    label: 'Name',
    title: 'Name the team',
    isDone: ({ target }) => target.team !== undefined,
    Body: NameStep,
  },
  TURNS,
  {
    name: 'alerts',
    label: 'Alerts',
    title: "Choose the team's alerts",
    isDone: isPaging,
    Body: TeamAlertsStep,
  },
  {
    name: 'catch-all',
    label: 'Catch-all',
    title: 'Who gets the other alerts',
    isDone: isCatchAllDone,
    Body: CatchAllStep,
  },
];

const END = { name: 'done', title: 'Where you stand', Body: Summary } as const;

interface Flow {
  readonly title: string;
  readonly steps: readonly Step[];
}

function flowOf({ schedule, team }: Target, asked: string | undefined): Flow {
  if (schedule !== undefined) return { title: 'Change the turns', steps: [TURNS] };
  const single = STEPS_OF_TEAM.find(({ name }) => name === setupTarget()['only']);
  if (team !== undefined)
    return { title: `Team ${team}`, steps: single ? [single] : STEPS_OF_TEAM };
  return asked === 'name'
    ? { title: 'Add a team', steps: STEPS_OF_TEAM }
    : { title: 'Set up paging', steps: STEPS };
}

export function Setup({ path }: Route) {
  const target: Target = setupTarget();
  const flow = flowOf(target, path[0]);
  // The steps for an existing team change only what the scope `define` can change.
  const scope = (target.team ?? target.schedule) === undefined ? 'admin' : 'define';
  const why =
    pastPoint === null
      ? missingScopeMessage(scope)?.replace(/^This/, 'The setup')
      : 'This page shows the past, where nothing can be set up.';
  if (why === undefined)
    return <Steps key={JSON.stringify(target)} asked={path[0]} {...{ flow, target }} />;
  return (
    <div class="page setup">
      <h1>{flow.title}</h1>
      <Note tone="info">
        {why}{' '}
        {pastPoint === null &&
          flow.steps === STEPS &&
          'Ask an administrator to add you and your phone.'}
      </Note>
    </div>
  );
}

interface StepsProps {
  readonly asked: string | undefined;
  readonly flow: Flow;
  readonly target: Target;
}

/** Says what the address names and the cluster lacks. Returns null if nothing is missing. */
function missingText({ policy, target, team }: Cluster): string | null {
  if (target.schedule !== undefined && policy === undefined)
    return `No policy of high urgency pages a schedule ${target.schedule}.`;
  return target.team !== undefined && team === undefined
    ? `There is no team ${target.team}.`
    : null;
}

function Steps({ asked, flow: { steps, title }, target }: StepsProps) {
  const { cluster, problem } = useCluster(target);
  const ownTest = useTestResult(cluster?.progress, steps === STEPS ? cluster?.me : undefined);
  const isLoaded = cluster !== null && !ownTest.isLoading;
  const heading = useRef<HTMLHeadingElement>(null);
  const step = [...steps, END].find(({ name }) => name === asked);
  useEffect(() => {
    if (step !== undefined || !isLoaded) return;
    // Continue after the last step that is done, so that a skipped step does not come back by itself.
    const next = steps[steps.findLastIndex(({ isDone }) => isDone(cluster, ownTest)) + 1] ?? END;
    const first = steps.length === 1 || cluster.me === undefined ? steps[0] : undefined;
    go(stepLink((first ?? next).name), { replace: true });
  }, [step, isLoaded]);
  useEffect(() => {
    scrollTo(0, 0);
    heading.current?.focus({ preventScroll: true });
  }, [step]);
  if (cluster === null || step === undefined) return <NotLoaded title={title} problem={problem} />;
  const missing = missingText(cluster);
  if (missing !== null) return <NotLoaded title={title} problem={missing} />;
  // Before a new team has a name, the cluster's policy is the first team's, and the later steps are not open yet.
  const isUnnamed = step.name === 'name' && target.team === undefined;
  const isRefusing = ownTroubles.value?.some(({ kind }) => kind === 'refused-sender') === true;
  return (
    <div class="page setup">
      {target.team !== undefined && isSingleStep() && (
        <a class="way-back" href={teamLink(target.team)}>
          ← The team's page
        </a>
      )}
      <div class="bar">
        <h1>{title}</h1>
        <span class="end">
          {steps === STEPS ? <Help page="first-hour" /> : <Help page="teams" />}
        </span>
      </div>
      {steps.length > 1 && (
        <nav aria-label="Steps">
          <ol class="stepper">
            {steps.map(({ isDone, label, name }, i) => {
              const isChecked =
                !isUnnamed && isDone(cluster, ownTest) && !(name === 'alerts' && isRefusing);
              return (
                <li key={name} class={isChecked ? 'done' : undefined}>
                  <a
                    href={stepLink(isUnnamed ? 'name' : name)}
                    aria-current={name === step.name ? 'step' : undefined}
                  >
                    <span class="number" aria-hidden="true">
                      {isChecked ? <Icon name="check" /> : i + 1}
                    </span>
                    {label}
                    {isChecked && <span class="hidden-text">(done)</span>}
                  </a>
                </li>
              );
            })}
          </ol>
        </nav>
      )}
      <Problem message={problem} />
      <section class="card flow" aria-labelledby="step">
        <h2 id="step" ref={heading} tabIndex={-1}>
          {step.title}
        </h2>
        <step.Body cluster={cluster} />
      </section>
    </div>
  );
}
