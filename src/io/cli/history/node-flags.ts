/**
 * The history tools that a node runs for a client, and the flags that the node accepts for each tool. Only a
 * what-if and a plan name files, and the client sends these files. So a client cannot read files on the node's machine.
 */

const PERIOD = ['--from', '--since', '--to', '--until', '--tz'];
const RANGE = [...PERIOD, '--around', '--within'];
const OUTPUT = ['-o', '--output'];
const FILTERS = ['--receiver', '--what', '--cause', '--text', '--failed', '--uncertain'];
const PROOF = ['--prove', '--no-prove'];
const SEARCH_TERMS = ['--text', '--alert', '--person', '--policy', '--urgency', '--answer'];
const PAGE_TIMES = ['--hour', '--weekday'];

const CHANGES = ['--config', '--set', '--without', '--with-silence', '--outcomes'];
const SIMULATION = ['--warm-up', '--senders', '--fail-if-lost', '--all-series', '--tolerance'];
const KNOBS = [
  ['--for', '--above', '--below', '--recover', '--missing', '--keep-firing-for', '--cooldown'],
  ['--stale-after', '--grace', '--interval', '--close-after'],
  ['--group-wait', '--group-interval', '--repeat-interval'],
].flat();

export const NODE_FLAGS: Readonly<Record<string, readonly string[]>> = {
  replay: [
    ...RANGE,
    ...OUTPUT,
    ...FILTERS,
    '--alert',
    '--full',
    '--no-color',
    '--verbose',
    ...PROOF,
  ],
  'what-if': [
    ...RANGE,
    ...OUTPUT,
    ...CHANGES,
    ...SIMULATION,
    '--alert',
    '--receiver',
    '--text',
    '--verbose',
  ],
  plan: [...PERIOD, ...OUTPUT, '--base', '--strict', '--all-series', '--verbose'],
  tune: [...RANGE, ...OUTPUT, ...KNOBS, '--check', '--level', '--current-for', '--all-series'],
  explain: [...RANGE, ...OUTPUT, '--receiver', '--why-not', '--full', '--verbose'],
  incidents: [
    ...RANGE,
    ...OUTPUT,
    ...SEARCH_TERMS,
    ...PAGE_TIMES,
    '--ending',
    '--by',
    '--team',
    '--limit',
    '--verbose',
  ],
  log: [...RANGE, ...OUTPUT, '--kind', '--series'],
  message: OUTPUT,
  noise: [...RANGE, ...OUTPUT, '--group-by', '--team', '--verbose'],
  review: [...PERIOD, ...OUTPUT, '--by', '--team', '--table'],
  config: [...OUTPUT, '--tz'],
  report: [...RANGE, ...OUTPUT, '--title', '--what-if', '--verbose'],
  snapshot: [
    ...OUTPUT,
    '--tz',
    '--at',
    '--from',
    '--to',
    '--path',
    '--table',
    '--where',
    '--verbose',
  ],
};

/** Whether a command line, which begins with the name of a tool, runs a what-if. A node needs the scope `what-if` for it. */
export function isWhatIfCall([tool]: readonly string[]): boolean {
  return tool === 'plan' || tool === 'what-if' || tool === 'tune';
}

/**
 * The flag that names the output file of `tocsin report`. It is not sent to the node, because the file is written on
 * the client's machine.
 */
export const FILE_FLAG = '--out';
