/** The generated parts of docs/reference/metrics.md, from the registry of a node. */

import { Registry } from 'prom-client';
import type { NodeHandle } from '../../../src/io/base/ports/node.ts';
import {
  CLOSING_REASONS,
  REFUSAL_REASONS,
  REFUSING_LIMITS,
} from '../../../src/io/daemon/http/limits.ts';
import { createMetrics } from '../../../src/io/daemon/metrics/metrics.ts';
import { code, codes, filledPage, prose, table } from './markdown.ts';

/** What prom-client keeps of a metric; its declarations omit the labels. */
interface Family {
  readonly name: string;
  readonly type: string;
  readonly help: string;
  readonly labelNames: readonly string[];
}

/** Labels that have a fixed set of values from the first scrape on. */
const ENUMERATED = new Set([
  'kind',
  'limit',
  'outcome',
  'percentile',
  'reason',
  'result',
  'status',
]);

export async function metricsPage(): Promise<string> {
  const registry = new Registry();
  const metrics = createMetrics(
    {
      version: '',
      revision: '',
      integrations: ['webhook'],
      // docs/reference/limits.md lists and explains these.
      dropReasons: [],
      limits: REFUSING_LIMITS,
      connectionReasons: { refused: REFUSAL_REASONS, closed: CLOSING_REASONS },
    },
    registry,
  );
  const scraped = await registry.getMetricsAsJSON();
  // Only a scrape reads the node, and none follows.
  metrics.watch({} as NodeHandle);
  metrics.watchMonitors(() => []);
  const labelText = (name: string, label: string): string => {
    const samples = scraped.find((each) => each.name === name)?.values ?? [];
    const values = new Set(samples.map(({ labels }) => String(labels[label])));
    const isListed = ENUMERATED.has(label) && values.size > 0;
    return code(label) + (isListed ? ` (${codes([...values])})` : '');
  };
  const families = (registry.getMetricsAsArray() as unknown as Family[]).toSorted((a, b) =>
    a.name < b.name ? -1 : 1,
  );
  const nameOf = ({ labelNames, name }: Family): string =>
    code(name) +
    (labelNames.length === 0
      ? ''
      : `: ${labelNames.map((label) => labelText(name, label)).join(', ')}`);
  const ours = families.filter(({ name }) => name.startsWith('tocsin_'));
  const theirs = families.filter((family) => !ours.includes(family));
  return filledPage('reference/metrics.md', {
    tocsin: table(
      ['metric and labels', 'type', 'meaning'],
      ours.map((family) => [nameOf(family), family.type, prose(family.help)]),
    ),
    alertmanager: theirs.map((family) => `- ${nameOf(family)}`).join('\n'),
  });
}
