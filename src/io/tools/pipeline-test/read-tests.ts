/**
 * Reads a file of tests and the configuration that it names.
 *
 * An invalid file never causes an exception. Every problem is reported with its line and a hint. The names of receivers
 * and series are validated before any test runs.
 */

import { dirname, resolve } from 'node:path';
import { normalSeriesName } from '#base/lib/text/series-name.ts';
import { MINUTE_MS, SECOND_MS } from '#base/lib/time/durations.ts';
import type { Path } from '#base/schema/tree.ts';
import { integrationKey, lacksChannels, type Config } from '#commands/config/config.ts';
import { outputsOf } from '#commands/input/heartbeats.ts';
import {
  ABSENCE_ITEMS_MAX,
  ABSENCES,
  OVERRIDES_PER_SCHEDULE_MAX,
} from '#commands/on-call/overrides.ts';
import { MalformedCommand } from '#commands/schema.ts';
import { readConfigFile, readConfigText } from '#config/files/file.ts';
import { missingName } from '#config/nearest.ts';
import type { Problem } from '#config/problems.ts';
import { Reader } from '#config/reader.ts';
import { NO_CHANNEL_HINT, noChannelText } from '#fold/alerting/on-call/without-channels.ts';
import { encodeBatch } from '#log/codec.ts';
import { intakesIn } from '#state/config/intakes.ts';
import { routingOf } from '#state/match/routing.ts';
import { alertsCommand } from './inputs.ts';
import { requestOfBody, requestOfEvent } from './intake-requests.ts';
import { matchersText } from './matchers-text.ts';
import type {
  ExpectedNotification,
  ExpectedWithholding,
  UserAction,
  PipelineTest,
  TestFile,
  TestRequest,
} from './pipeline-test.ts';
import { evaluationCount, EVALUATIONS_MAX, ruleNamed } from './rule-results.ts';
import { DEFAULT_START_AT } from './start-time.ts';
import { testFileSchema, type WrittenTest } from './test-schema.ts';
import { ALWAYS, type Span } from './test-times.ts';

export type ReadTests =
  | { readonly ok: true; readonly file: TestFile; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

export interface ReadTestsOptions {
  /** The path of the test file as the user wrote it. */
  readonly file: string;
  /** The path of a configuration to use instead of the configuration that the test file names. */
  readonly config?: string | undefined;
}

/** The maximum total number of samples in the series of one test. */
const SAMPLES_MAX = 20_000_000;
const POINTS_MAX = 100_000;
const PINGS_MAX = 100_000;
const REQUESTS_MAX = 100_000;
const SUCCESS = { signal: 'success', exitStatus: null } as const;
const EMPTY_HINT = 'add config: tocsin.yml and tests: [{name: …, expect: …}]';

export async function readTests({ config, file }: ReadTestsOptions): Promise<ReadTests> {
  const text = await readConfigText(file, 'tocsin test');
  if (!text.ok) return { ok: false, problems: [text.problem] };
  const reader = new Reader(text.value, { file, classicNames: false, emptyHint: EMPTY_HINT });
  if (reader.problems.length > 0) return { ok: false, problems: reader.problems };
  if (reader.sections['rule_files'] !== undefined) {
    const hint =
      'run promtool test rules; docs/guides/testing.md has the keys of tests of notifications';
    reader.problem(['rule_files'], "these are tests of Prometheus's rules", hint);
    return { ok: false, problems: reader.problems };
  }
  const read = reader.read(testFileSchema, reader.sections, []);
  if (read === undefined) return { ok: false, problems: reader.problems };
  const configFile = config ?? (await namedConfig(reader, read.config));
  if (configFile === null) return { ok: false, problems: reader.problems };
  const applied = await readConfigFile({ file: configFile });
  if (!applied.ok) return { ok: false, problems: applied.problems };
  const { command } = applied;
  const tests = read.tests.map((test, i) =>
    new TestReader(reader, ['tests', i], command.config).test(test),
  );
  if (reader.problems.length > 0) return { ok: false, problems: reader.problems };
  return {
    ok: true,
    file: { file, config: { kind: 'config', ...command }, tests },
    warnings: reader.warnings,
  };
}

/** Returns the path of the configuration that a test file names. Returns null after reporting a problem to `reader`. */
async function namedConfig(reader: Reader, name: string | undefined): Promise<string | null> {
  if (name === undefined) {
    reader.problem(['config'], 'is missing', 'name a configuration, or give --config');
    return null;
  }
  const file = resolve(dirname(reader.file), name);
  const text = await readConfigText(file, '--config');
  if (text.ok) return file;
  const hint = 'the path is relative to the folder of this file';
  reader.problem(['config'], `${file}: ${text.problem.message}`, hint);
  return null;
}

/** Creates the model of one test, and validates what a schema cannot express. */
class TestReader {
  readonly #reader: Reader;
  readonly #path: Path;
  readonly #config: Config;
  readonly #receivers: readonly string[];

  constructor(reader: Reader, path: Path, config: Config) {
    this.#reader = reader;
    this.#path = path;
    this.#config = config;
    this.#receivers = receiverNamesIn(config);
  }

  test(written: WrittenTest): PipelineTest {
    const { alerts = [], interval: intervalMs = MINUTE_MS, receivers = {} } = written;
    const test = {
      name: written.name,
      line: this.#reader.positionOf(this.#path).line,
      startAt: written.start ?? DEFAULT_START_AT,
      intervalMs,
      series: this.#series(written),
      points: this.#points(written, intervalMs),
      alerts: alerts.map(({ annotations = [], at: atMs, for: forMs = null, labels }, i) => {
        const alert = { atMs, forMs, labels, annotations };
        this.#refuseUnfit(alert, ['alerts', i]);
        return alert;
      }),
      pings: this.#pings(written),
      intakes: this.#intakes(written),
      results: this.#results(written),
      people: this.#people(written),
      overrides: this.#overrides(written),
      hasBundles: written.bundle !== false,
      receivers: Object.entries(receivers).map(([name, { down = [], latency = 0 }]) => {
        this.#requireReceiver(name, ['receivers', name]);
        return { name, down, latencyMs: latency };
      }),
      expect: {
        pages: this.#notifications(written.expect.pages, 'pages'),
        none: this.#notifications(written.expect.none, 'none'),
        withheld: this.#withheld(written),
      },
    };
    const endMs = written.end ?? endOf(test, this.#config);
    if (evaluationCount({ ...test, endMs }) > EVALUATIONS_MAX) {
      this.#problem(
        ['results'],
        `a test has over ${EVALUATIONS_MAX} evaluations`,
        'end it earlier',
      );
    }
    return { ...test, endMs };
  }

  #series({ series = {} }: WrittenTest): PipelineTest['series'] {
    let count = 0;
    return Object.entries(series).map(([written, samples]) => {
      const path = ['series', written];
      const name = normalSeriesName(written);
      if (name === null) {
        this.#problem(path, 'is not the name of a series', 'write servers.a.cpu, or cpu;host=a');
      }
      count += samples.length;
      if (count > SAMPLES_MAX) this.#problem(path, `a test has over ${SAMPLES_MAX} samples`);
      return { name: name ?? written, samples };
    });
  }

  #points({ points = [] }: WrittenTest, intervalMs: number): PipelineTest['points'] {
    let count = 0;
    return points.flatMap(({ at: atMs, replaces = false, series, time = atMs, values }, i) => {
      const name = normalSeriesName(series);
      if (name === null) {
        const hint = 'write servers.a.cpu, or cpu;host=a';
        this.#problem(['points', i, 'series'], 'is not the name of a series', hint);
      }
      count += values.length;
      if (count > POINTS_MAX) {
        const hint = 'write the points that are on time under series';
        this.#problem(['points', i], `a test has over ${POINTS_MAX} points`, hint);
        return [];
      }
      return values.flatMap((value, step) => {
        const timeMs = time + step * intervalMs;
        return value === null ? [] : [{ series: name ?? series, value, atMs, timeMs, replaces }];
      });
    });
  }

  #pings({ pings = [] }: WrittenTest): PipelineTest['pings'] {
    const names = (this.#config.heartbeats ?? []).map(({ name }) => name);
    let total = 0;
    return pings.flatMap(
      ({ at, every = SECOND_MS, heartbeat, output = '', rid, signal = SUCCESS }, i) => {
        if (!names.includes(heartbeat)) {
          const { hint, message } = missingName('heartbeat', heartbeat, names);
          this.#problem(['pings', i, 'heartbeat'], message, hint);
        }
        const count = Math.floor((at.to - at.from) / every) + 1;
        if ((total += count) > PINGS_MAX) {
          this.#problem(['pings', i], `a test has over ${PINGS_MAX} pings`);
          return [];
        }
        const run = rid === undefined ? {} : { runId: rid.toLowerCase() };
        const outputs = outputsOf(signal.signal, output);
        const ping = { kind: 'ping', heartbeat, ...signal, ...outputs, ...run } as const;
        return Array.from({ length: count }, (_, n) => ({ atMs: at.from + n * every, ping }));
      },
    );
  }

  #intakes({ intakes = [], start = DEFAULT_START_AT }: WrittenTest): readonly TestRequest[] {
    const known = intakesIn(this.#config);
    const requests: TestRequest[] = [];
    let newIds = 0;
    const newId = (): string => `new-${++newIds}`;
    for (const [i, given] of intakes.entries()) {
      const {
        action = 'trigger',
        api = 'webhook',
        at,
        body,
        every = SECOND_MS,
        id = '',
        labels,
      } = given;
      const intake = known.get(given.intake);
      if (intake === undefined) {
        const { hint, message } = missingName('intake', given.intake, [...known.keys()]);
        this.#problem(['intakes', i, 'intake'], message, hint);
        continue;
      }
      if (requests.length + (at.to - at.from) / every > REQUESTS_MAX) {
        this.#problem(['intakes', i], `a test has over ${REQUESTS_MAX} requests to intakes`);
        break;
      }
      for (let atMs = at.from; atMs <= at.to; atMs += every) {
        if (body === undefined) {
          requests.push({ atMs, request: requestOfEvent(intake, action, id, labels) });
          continue;
        }
        // Translate each repetition anew, because a trigger without an id gets a new id each time.
        const translated = requestOfBody(intake, api, body, { newId, nowMs: start + atMs });
        if (!translated.ok) {
          this.#problem(['intakes', i, 'body'], translated.message, translated.hint);
          break;
        }
        requests.push({ atMs, request: translated.value.request });
        for (const warning of atMs === at.from ? translated.value.warnings : [])
          this.#reader.warning(
            [...this.#path, 'intakes', i, 'body'],
            warning,
            'the template counts as empty',
          );
      }
    }
    return requests;
  }

  #results({ results = [] }: WrittenTest): PipelineTest['results'] {
    return results.flatMap(({ at, error = null, labels = [], value = 1, ...name }, i) => {
      const placed = ruleNamed(this.#config, name);
      if (placed.ok) return [{ ...placed.value, at, labels, value, error }];
      this.#problem(['results', i, 'rule'], placed.message, placed.hint);
      return [];
    });
  }

  #people({ people = [] }: WrittenTest): readonly UserAction[] {
    const silenced = new Set<string>();
    return people.map((action, i) => {
      const { at: atMs, by = 'test', expire, for: forMs = null, silence = [], unack } = action;
      const { comment, take, text = comment, to } = action;
      const policies = (this.#config.escalations ?? []).map(({ name }) => name);
      if (to !== undefined && !policies.includes(to)) {
        const { hint, message } = missingName('escalation', to, policies);
        this.#problem(['people', i, 'to'], message, hint);
      }
      const terms = {
        ...(take === true && { take }),
        ...(text !== undefined && { text }),
        ...(to !== undefined && { to }),
      };
      for (const kind of ['ack', 'escalate', 'close', 'note', 'reassign'] as const) {
        const matchers = action[kind];
        if (matchers !== undefined) return { kind, atMs, forMs, matchers, by, ...terms };
      }
      if (unack !== undefined) return { kind: 'unack', atMs, matchers: unack };
      if (expire === undefined) {
        silenced.add(matchersText(silence));
        return { kind: 'silence', atMs, forMs, matchers: silence, by };
      }
      if (!silenced.has(matchersText(expire))) {
        const hint = 'repeat the matchers of a silence that stands above it';
        this.#problem(['people', i, 'expire'], 'no silence has these matchers', hint);
      }
      return { kind: 'expire', atMs, matchers: expire };
    });
  }

  /** Returns the overrides, and then the absences. So an absence applies to an override that is created at the same time. */
  #overrides({ absences = [], overrides = [] }: WrittenTest): PipelineTest['overrides'] {
    const known = {
      schedule: (this.#config.schedules ?? []).map(({ name }) => name),
      person: this.#config.receivers.filter(({ isPerson }) => isPerson).map(({ name }) => name),
    };
    const unpageable = new Set(
      this.#config.receivers.filter(lacksChannels).map(({ name }) => name),
    );
    const requireKnown = (kind: keyof typeof known, name: string, path: Path): void => {
      if (kind === 'person' && unpageable.has(name))
        this.#problem(path, noChannelText(name), NO_CHANNEL_HINT);
      if (known[kind].includes(name)) return;
      const { hint, message } = missingName(kind, name, known[kind]);
      this.#problem(path, message, hint);
    };
    const counts = new Map<string, number>();
    const read = overrides.map((override, i) => {
      const { people = [], person, schedule } = override;
      requireKnown('schedule', schedule, ['overrides', i, 'schedule']);
      if (person !== undefined) requireKnown('person', person, ['overrides', i, 'person']);
      for (const [k, each] of people.entries())
        requireKnown('person', each, ['overrides', i, 'people', k]);
      counts.set(schedule, (counts.get(schedule) ?? 0) + 1);
      if (counts.get(schedule) === OVERRIDES_PER_SCHEDULE_MAX + 1) {
        this.#problem(
          ['overrides', i],
          `a schedule has over ${OVERRIDES_PER_SCHEDULE_MAX} overrides`,
          'split the test',
        );
      }
      return {
        schedule,
        people: person === undefined ? [...new Set(people)] : [person],
        ...overrideTimes(override),
      };
    });
    if (absences.length > ABSENCE_ITEMS_MAX)
      this.#problem(['absences'], `has over ${ABSENCE_ITEMS_MAX} items`, 'split the test');
    const away = absences.map((absence, i) => {
      for (const key of ['person', 'cover'] as const)
        requireKnown('person', absence[key], ['absences', i, key]);
      return {
        schedule: ABSENCES,
        away: absence.person,
        people: [absence.cover],
        ...overrideTimes(absence),
      };
    });
    return [...read, ...away];
  }

  #notifications(
    written: WrittenTest['expect']['pages'],
    key: string,
  ): readonly ExpectedNotification[] {
    return (written ?? []).map(({ at, firing, reason, resolved, to }, i) => {
      if (to !== undefined) this.#requireReceiver(to, ['expect', key, i, 'to']);
      return {
        to: to ?? null,
        at: at ?? ALWAYS,
        reason: reason ?? null,
        firing: firing ?? null,
        resolved: resolved ?? null,
      };
    });
  }

  #withheld({ expect }: WrittenTest): readonly ExpectedWithholding[] {
    return (expect.withheld ?? []).map(({ alerts, at, by, to }, i) => {
      if (to !== undefined) this.#requireReceiver(to, ['expect', 'withheld', i, 'to']);
      return { to: to ?? null, at: at ?? ALWAYS, by: by ?? null, alerts: alerts ?? null };
    });
  }

  #requireReceiver(name: string, path: Path): void {
    if (this.#receivers.includes(name)) return;
    const names = this.#config.receivers.map((each) => each.name);
    const { hint, message } = missingName('receiver', name, names);
    this.#problem(path, message, hint);
  }

  /** Reports a problem for an alert that exceeds a limit of the log, because a node would reject it too. */
  #refuseUnfit(alert: PipelineTest['alerts'][number], path: Path): void {
    try {
      encodeBatch({ at: 1, commands: [alertsCommand(alert, 1, 1)] });
    } catch (error) {
      if (!(error instanceof MalformedCommand)) throw error;
      this.#problem(path, error.message);
    }
  }

  #problem(path: Path, message: string, hint = ''): void {
    this.#reader.problem([...this.#path, ...path], message, hint);
  }
}

/**
 * Returns the default end of a test: the last time that the test mentions, plus the longest `group_wait`, so that the
 * last alerts are still notified.
 */
function endOf(test: Omit<PipelineTest, 'endMs'>, config: Config): number {
  const { alerts, expect, intervalMs, people, pings, receivers, results, series } = test;
  const ends = (span: Span): number => (span.to === Infinity ? span.from : span.to);
  const moments = [
    ...series.map(({ samples }) => (samples.length - 1) * intervalMs),
    ...alerts.map(({ atMs, forMs }) => atMs + (forMs ?? 0)),
    test.points.reduce((last, { atMs }) => Math.max(last, atMs), 0),
    ...pings.map(({ atMs }) => atMs),
    test.intakes.reduce((last, { atMs }) => Math.max(last, atMs), 0),
    // A result starts and ends only at an evaluation, so allow one interval for each.
    ...results.map(({ at, group, rule }) => {
      const waitMs = at.to === Infinity ? rule.forMs : rule.keepFiringMs;
      return ends(at) + waitMs + 2 * group.intervalMs;
    }),
    ...people.map((action) => action.atMs + ('forMs' in action ? (action.forMs ?? 0) : 0)),
    ...test.overrides.map(
      ({ atMs, cancelledMs, createdMs, forMs }) =>
        cancelledMs ?? Math.max(createdMs, atMs + (forMs ?? 0)),
    ),
    ...receivers.flatMap(({ down }) => down.map(ends)),
    ...[...expect.pages, ...expect.none, ...expect.withheld].map(({ at }) => ends(at)),
  ];
  const waits = routingOf(config).nodes.map(({ route }) => route.groupWaitMs);
  const last = moments.reduce((max, each) => Math.max(max, each), 0);
  return last + waits.reduce((max, each) => Math.max(max, each), SECOND_MS);
}

/** Returns the names by which a test can refer to a receiver, or to one of its integrations. */
export function receiverNamesIn({ receivers }: Config): readonly string[] {
  return receivers.flatMap(({ integrations, name }) => [
    name,
    ...integrations.map((each) => integrationKey(name, each)),
  ]);
}

function overrideTimes({
  at = 0,
  cancelled,
  created = 0,
  for: forMs,
}: Omit<NonNullable<WrittenTest['absences']>[number], 'cover' | 'person'>): Omit<
  PipelineTest['overrides'][number],
  'people' | 'schedule'
> {
  return { atMs: at, forMs: forMs ?? null, createdMs: created, cancelledMs: cancelled ?? null };
}
