/** Shows the graph of an incident. If the log no longer has its readings, it shows the values at the firing instead. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import { stepMsOf } from '#base/lib/graph/graph.ts';
import { graphRemarks } from '#base/lib/graph/remarks.ts';
import type { ReadingsAnswer } from '#service/api/history.ts';
import type { IncidentGraph as Described } from '#service/api/incident-graph.ts';
import { messageOf } from '../../core/data.ts';
import { pastPoint } from '../../core/past.ts';
import { call } from '../../core/request.ts';
import { inPageZone, now } from '../../core/time.ts';
import { Problem } from '../notices.tsx';
import { Plot } from './plot.tsx';
import './incident-graph.css';

/**
 * While the graph reaches the present, its readings are loaded again, at most this often. Each request reads the whole
 * range from the log, so a graph of many days waits for the time between two of its points.
 */
const RELOAD_MS = 30_000;

export function IncidentGraph({ graph }: { readonly graph: Described | null }) {
  return graph && <Figure graph={graph} />;
}

function Figure({ graph }: { readonly graph: Described }) {
  const { check, endedAt, firedAt, lines } = graph;
  const { problem, readings, retry } = useReadings(graph);
  const plot = useMemo(() => {
    if (!readings?.some(({ at }) => at.length > 0)) return null;
    const series = readings.map((each) => ({ ...each, name: each.series }));
    const to = endedAt === null ? null : Date.parse(endedAt);
    const span = { from: Date.parse(firedAt), to, title: 'fired' };
    const range = { from: Date.parse(graph.from), to: Math.max(...series.map((each) => each.to)) };
    return <Plot {...range} {...{ lines, series, span }} />;
  }, [readings, graph]);
  const remarks = [
    ...(readings === null ? [] : graphRemarks(graph, plot !== null)),
    ...new Set(readings?.flatMap(({ unknown = [] }) => unknown)),
  ];
  return (
    <section class="card incident-graph" aria-label="Readings">
      <h2>
        Readings of <bdi>{check}</bdi>
      </h2>
      {readings === null && problem === null && <p class="soft loading">Loading the readings…</p>}
      <Problem message={problem} onRetry={retry} />
      {plot}
      {remarks.map((text) => (
        <p key={text} class="soft small">
          {inPageZone(text)}
        </p>
      ))}
    </section>
  );
}

interface Loaded {
  /** Null until the first answer. A failed request keeps the earlier readings. */
  readonly readings: readonly ReadingsAnswer[] | null;
  readonly problem: string | null;
}

function useReadings({ from, keptFrom, series, to }: Described): Loaded & { retry: () => void } {
  const isExpired = keptFrom !== null && to !== null && Date.parse(keptFrom) > Date.parse(to);
  const [loaded, setLoaded] = useState<Loaded>({ readings: null, problem: null });
  const [round, setRound] = useState(0);
  const retry = (): void => setRound((before) => before + 1);
  const names = series.map(({ name }) => name);
  useEffect(() => {
    if (isExpired) return undefined;
    const end = Math.min(now.peek(), to === null ? Infinity : Date.parse(to));
    const stepMs = stepMsOf(end - Date.parse(from));
    const query = {
      from,
      to: pastPoint === null ? to : new Date(end).toISOString(),
      step: `${stepMs / 1_000}s`,
    };
    const controller = new AbortController();
    const { signal } = controller;
    let timer: ReturnType<typeof setInterval> | undefined;
    const load = async (): Promise<void> => {
      const readings: ReadingsAnswer[] = [];
      // The series are read one after another, so that one page takes only one place in the node's queue of plots.
      for (const name of names)
        readings.push(await call('GET /readings', { query: { ...query, series: name }, signal }));
      if (!signal.aborted) setLoaded({ readings, problem: null });
    };
    const isLive = pastPoint === null && (to === null || end < Date.parse(to));
    void load()
      .catch((error: unknown) => {
        if (!signal.aborted) setLoaded((before) => ({ ...before, problem: messageOf(error) }));
      })
      .then(() => {
        if (isLive && !signal.aborted)
          timer = setInterval(() => document.hidden || retry(), Math.max(RELOAD_MS, stepMs));
      });
    return () => {
      controller.abort();
      clearInterval(timer);
    };
  }, [from, to, JSON.stringify(names), isExpired, round]);
  return { ...(isExpired ? { readings: [], problem: null } : loaded), retry };
}
