/** The two Grafana dashboards in docs/grafana, from one list of panels. */

import { ROWS, type Panel } from './dashboard-panels.ts';

type Source = 'prometheus' | 'graphite';

const GRID_WIDTH = 24;

export function dashboardText(source: Source): string {
  const isGraphite = source === 'graphite';
  const dashboard = {
    title: isGraphite ? 'Tocsin (Graphite)' : 'Tocsin',
    uid: isGraphite ? 'tocsin-graphite' : 'tocsin',
    description: 'A Tocsin cluster at a glance.',
    tags: ['tocsin', 'alerting'],
    editable: true,
    schemaVersion: 39,
    version: 1,
    refresh: '30s',
    time: { from: 'now-6h', to: 'now' },
    timezone: '',
    graphTooltip: 1,
    annotations: { list: [] },
    links: [],
    templating: { list: variablesOf(source) },
    panels: [...panelsOf(source)],
  };
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}

function datasourceOf(source: Source): object {
  return { type: source, uid: '${datasource}' };
}

function variablesOf(source: Source): readonly object[] {
  const choice = (name: string, label: string, definition: string): object => ({
    name,
    label,
    type: 'query',
    datasource: datasourceOf(source),
    query: source === 'graphite' ? definition : { query: definition, refId: name },
    definition,
    refresh: 2,
    sort: 1,
  });
  const all = (allValue: string): object => ({
    multi: true,
    includeAll: true,
    allValue,
    current: { selected: true, text: ['All'], value: ['$__all'] },
    options: [],
  });
  const datasource = {
    name: 'datasource',
    label: 'Data source',
    type: 'datasource',
    query: source,
    current: {},
    options: [],
    refresh: 1,
  };
  if (source === 'prometheus') {
    return [
      datasource,
      { ...choice('job', 'Job', 'label_values(tocsin_build_info, job)'), ...all('.+') },
      {
        ...choice('instance', 'Node', 'label_values(tocsin_build_info{job=~"$job"}, instance)'),
        ...all('.+'),
      },
    ];
  }
  return [
    datasource,
    {
      name: 'prefix',
      label: 'Prefix',
      type: 'textbox',
      query: 'tocsin',
      current: { text: 'tocsin', value: 'tocsin' },
    },
    { ...choice('cluster', 'Cluster', '$prefix.*'), current: {}, options: [] },
    { ...choice('node', 'Node', '$prefix.$cluster.*'), ...all('*') },
  ];
}

/** Yields the rows and their panels, which fill the grid from left to right. */
function* panelsOf(source: Source): Generator<object> {
  let x = 0;
  let y = 0;
  let bottom = 0;
  const place = (w: number, h: number): object => {
    if (x + w > GRID_WIDTH) [x, y] = [0, bottom];
    const gridPos = { h, w, x, y };
    [x, bottom] = [x + w, y + h];
    return gridPos;
  };
  for (const row of ROWS) {
    yield {
      id: row.id,
      type: 'row',
      title: row.title,
      collapsed: false,
      gridPos: place(GRID_WIDTH, 1),
      panels: [],
    };
    for (const panel of row.panels.filter((each) => each[source].length > 0)) {
      const { colours, description, graphiteDescription = description, id, isWide, title } = panel;
      yield {
        id,
        type: colours ? 'stat' : 'timeseries',
        title,
        description: source === 'graphite' ? graphiteDescription : description,
        gridPos: colours ? place(4, 4) : place(isWide ? GRID_WIDTH : GRID_WIDTH / 2, 8),
        datasource: datasourceOf(source),
        targets: targetsOf(panel, source),
        ...(colours ? figureOptions(panel, source) : graphOptions(panel)),
      };
    }
  }
}

function targetsOf({ graphite, prometheus }: Panel, source: Source): readonly object[] {
  const queries =
    source === 'graphite'
      ? graphite.map((target) => ({ target, textEditor: true }))
      : prometheus.map(([expr, legendFormat]) => ({ expr, legendFormat }));
  return queries.map((query, i) => ({
    refId: 'ABCD'[i],
    datasource: datasourceOf(source),
    ...query,
  }));
}

function figureOptions({ colours = [], texts = [] }: Panel, source: Source): object {
  const options = Object.fromEntries(texts.map((text, index) => [index, { text, index }]));
  const steps = colours.map(([value, color]) => ({ color, value }));
  return {
    // Over a long range, Graphite would return averages of several points, such as 0.9 leaders.
    ...(source === 'graphite' && { timeFrom: '5m', hideTimeOverride: true, maxDataPoints: 100 }),
    fieldConfig: {
      defaults: {
        unit: 'none',
        mappings: texts.length === 0 ? [] : [{ type: 'value', options }],
        thresholds: { mode: 'absolute', steps },
      },
      overrides: [],
    },
    options: {
      colorMode: 'background',
      graphMode: 'none',
      textMode: 'value',
      reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
    },
  };
}

function graphOptions({ isStacked, unit = 'short' }: Panel): object {
  const stacking = { mode: isStacked ? 'normal' : 'none', group: 'A' };
  const line = { drawStyle: 'line', fillOpacity: 10, lineWidth: 1, showPoints: 'never' };
  return {
    fieldConfig: {
      defaults: { unit, custom: { ...line, spanNulls: false, stacking }, min: 0 },
      overrides: [],
    },
    options: {
      legend: { displayMode: 'list', placement: 'bottom', showLegend: true },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}
