/**
 * The history tools that a node runs for a client, and the flags that the node accepts for each tool. None of these
 * flags names a file, so a client cannot read files on the node's machine.
 */

const PERIOD = ['--from', '--since', '--to', '--until', '--tz'];
const RANGE = [...PERIOD, '--around', '--within'];
const OUTPUT = ['-o', '--output'];
const FILTERS = ['--receiver', '--what', '--cause', '--by', '--text', '--failed', '--uncertain'];
const PROOF = ['--prove', '--no-prove'];
const SEARCH_TERMS = ['--text', '--alert', '--person', '--policy', '--urgency', '--answer'];
const PAGE_TIMES = ['--hour', '--weekday'];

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
  explain: [...RANGE, ...OUTPUT, '--receiver', '--why-not', '--full', '--verbose'],
  incidents: [
    ...RANGE,
    ...OUTPUT,
    ...SEARCH_TERMS,
    ...PAGE_TIMES,
    '--team',
    '--limit',
    '--verbose',
  ],
  log: [...RANGE, ...OUTPUT, '--kind', '--series'],
  message: OUTPUT,
  noise: [...RANGE, ...OUTPUT, '--group-by', '--by', '--team', '--verbose'],
  review: [...PERIOD, ...OUTPUT, '--team', '--table'],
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

/**
 * The flag that names the output file of `tocsin report`. It is not sent to the node, because the file is written on
 * the client's machine.
 */
export const FILE_FLAG = '--out';
