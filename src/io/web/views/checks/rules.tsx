/**
 * The list of Prometheus alerting rules, by rule group. It shows the state, the health and the last error of each rule.
 */

import { useMemo } from 'preact/hooks';
import type { RuleAnswer as Rule, RuleGroupAnswer as Group } from '#service/api/rules.ts';
import { Value } from '../../components/checks/evaluation.tsx';
import { Fires } from '../../components/checks/fires.tsx';
import { InstanceMark } from '../../components/checks/instance-state.tsx';
import { Fact } from '../../components/fact.tsx';
import { Labels } from '../../components/labels.tsx';
import { Mark } from '../../components/mark.tsx';
import { Time } from '../../components/time/time.tsx';
import { watchedLink } from '../../core/attention.ts';
import { counted } from '../../core/counted.ts';
import { spanText } from '../../core/time.ts';
import { alertsLink } from '../definitions/list/definition.tsx';
import { Entry, Listing, countPhrase, type TabProps } from '../definitions/list/listing.tsx';
import { usePolledData } from './data.ts';

interface Row {
  /** A unique id: the name of the rule, followed by a number if an earlier rule has the same name. */
  readonly id: string;
  readonly group: Group;
  readonly rule: Rule;
}

const ALERTS_SHOWN_MAX = 10;

function rankOf({ health, state }: Rule): number {
  if (health === 'err') return 0;
  if (state === 'firing') return 1;
  return state === 'pending' ? 2 : 3;
}

/**
 * Returns the rules with problems first. Groups are ordered by their worst rule, and the rules within a group by their
 * own state.
 */
function rowsOf(groups: readonly Group[]): readonly Row[] {
  const seen = new Map<string, number>();
  const all = groups.map((group) =>
    group.rules
      .map((rule) => {
        const count = (seen.get(rule.name) ?? 0) + 1;
        seen.set(rule.name, count);
        return { id: count === 1 ? rule.name : `${rule.name} ${count}`, group, rule };
      })
      .sort((a, b) => rankOf(a.rule) - rankOf(b.rule)),
  );
  const worst = ([first]: readonly Row[]): number => (first === undefined ? 0 : rankOf(first.rule));
  return all.sort((a, b) => worst(a) - worst(b)).flat();
}

export function Rules({ query }: TabProps) {
  const data = usePolledData('/rules');
  const rows = useMemo(() => data.value && rowsOf(data.value.data.groups), [data.value]);
  return (
    <Listing
      noun="rules"
      query={query}
      data={data}
      items={rows}
      rankOf={() => 0}
      textOf={({ group, rule }) =>
        [rule.name, rule.query, rule.lastError, group.name, group.file, group.monitor].join('\n')
      }
      summary={(all) => [
        counted(all.length, 'rule'),
        countPhrase(all, 'failing', ({ rule }) => rule.health === 'err'),
        countPhrase(all, 'firing', ({ rule }) => rule.state === 'firing'),
        countPhrase(all, 'pending', ({ rule }) => rule.state === 'pending'),
      ]}
      none={
        <>
          A monitor of the type <code>prometheus</code> evaluates the alerting rules of its{' '}
          <code>rule_files</code>.
        </>
      }
    >
      {(page) =>
        [...new Set(page.map(({ group }) => group))].map((group) => {
          const own = page.filter((row) => row.group === group);
          return (
            <GroupPart key={`${group.file} ${group.name} ${own[0]?.id}`} group={group} rows={own} />
          );
        })
      }
    </Listing>
  );
}

function GroupPart({ group, rows }: { readonly group: Group; readonly rows: readonly Row[] }) {
  // As in Prometheus's API, a group that was never evaluated has a time in the year 1.
  const isEvaluated = Date.parse(group.lastEvaluation) > 0;
  return (
    <div class="rule-group">
      <div class="bar">
        <h2>
          <bdi>{group.name}</bdi>
        </h2>
        <code class="soft">{group.file}</code>
        <span class="end soft small">
          <a href={watchedLink('monitors', group.monitor)}>{group.monitor}</a>, every{' '}
          {spanText(group.interval * 1_000)},{' '}
          {isEvaluated ? (
            <>
              evaluated <Time at={group.lastEvaluation} />
            </>
          ) : (
            'not evaluated yet'
          )}
        </span>
      </div>
      <ul class="framed watched">
        {rows.map(({ id, rule }) => (
          <Entry key={id} id={id} isBad={rule.health === 'err'} line={<Line {...rule} />}>
            <Details {...rule} />
          </Entry>
        ))}
      </ul>
    </div>
  );
}

function Line({ alerts, duration, health, lastError, name, query, stale, state }: Rule) {
  return (
    <>
      <span class="lead">
        {health === 'err' || stale === true ? (
          <Mark tone="bad" icon="warning">
            {health === 'err' ? 'failing' : 'no result'}
          </Mark>
        ) : state === 'inactive' && health !== 'ok' ? (
          <Mark tone="calm" icon="question">
            not evaluated
          </Mark>
        ) : (
          <InstanceMark state={state === 'inactive' ? 'ok' : state} />
        )}
      </span>
      <span class="subject">
        <span>
          <bdi class="title">{name}</bdi> {duration > 0 && `for ${spanText(duration * 1_000)}`}
        </span>
        <code class="soft">{query}</code>
        {lastError && <bdi class="bad">{lastError}</bdi>}
      </span>
      <span class="counts">
        <strong class="bad">
          {countPhrase(alerts, 'firing', (alert) => alert.state === 'firing')}
        </strong>
        <strong class="warn">
          {countPhrase(alerts, 'pending', (alert) => alert.state === 'pending')}
        </strong>
      </span>
    </>
  );
}

function Details({ alerts, annotations, duration, health, labels, lastError, name, query }: Rule) {
  return (
    <div class="halves">
      <dl class="facts">
        <Fact name="query">
          <pre>{query}</pre>
        </Fact>
        <Fact name="health">
          {health === 'err' ? `${lastError}. Its alerts stay as they were.` : health}
        </Fact>
        {Object.keys(labels).length > 0 && (
          <Fact name="labels">
            <Labels labels={labels} />
          </Fact>
        )}
        {Object.entries(annotations).map(([key, text]) => (
          <Fact key={key} name={key}>
            {text}
          </Fact>
        ))}
      </dl>
      {alerts.length > 0 && (
        <div class="evaluation">
          <ul aria-label="Alerts">
            {alerts.slice(0, ALERTS_SHOWN_MAX).map((alert) => (
              <li key={JSON.stringify(alert.labels)}>
                <span>
                  <Labels labels={alert.labels} without={['alertname']} />
                  <span class="small">
                    value <Value of={Number(alert.value)} /> · began <Time at={alert.activeAt} />
                    {alert.stale === true && ' · stale: no result for four intervals'}
                    {alert.state === 'pending' && alert.stale !== true && (
                      <>
                        {' · '}
                        <Fires
                          at={new Date(Date.parse(alert.activeAt) + duration * 1_000).toISOString()}
                        />
                      </>
                    )}
                  </span>
                </span>
                <InstanceMark state={alert.state} />
              </li>
            ))}
          </ul>
          <a href={alertsLink(name)}>
            Show {alerts.length === 1 ? 'the alert' : `all ${counted(alerts.length, 'alert')}`}
          </a>
        </div>
      )}
    </div>
  );
}
