/**
 * Says which folder may import which, and which folder owns which npm package. `npm run check:arrows` enforces these
 * rules. Every path in a list is the beginning of a path, as a regular expression.
 */

/** For each pure folder of src, the other folders and the npm packages that it may import. */
const PURE = {
  commands: { folders: [], packages: [] },
  log: { folders: ['commands'], packages: ['msgpackr'] },
  projections: { folders: ['commands'], packages: ['immer', 're2js'] },
  raft: { folders: [], packages: [] },
};

/** The parts of src/projections. A part imports only earlier parts. */
const PROJECTIONS = [
  'fold/state/',
  'fold/alerting/',
  'fold/sources/',
  'fold/admin/',
  'fold/(projection|fire-timers|review-groups).ts',
  'decisions/',
  'views/',
];

/** The only imports against that order. No exception may lead into decisions/ or views/. */
const EXCEPTIONS = {
  // Failed deliveries are a series, which checks can watch.
  'fold/alerting/notifications/failures.ts': [
    'fold/sources/(conditions/compiled-checks|series/series).ts',
  ],
  // The command that closes a page by hand also closes the alert of an intake, and the trouble of a lost source.
  'fold/alerting/on-call/pages.ts': ['fold/sources/(intakes/events|troubles/troubles).ts'],
  // A person who is deleted, and not renamed, is signed out.
  'fold/alerting/reload/renames.ts': ['fold/admin/cluster/sessions.ts'],
};

/** For each folder of src/io, the folders that it may import beside `base`. These are always earlier folders. */
const IO = {
  base: [],
  storage: [],
  connectors: [],
  config: ['connectors'],
  service: [],
  web: ['service'],
  replay: ['storage', 'config', 'service'],
  daemon: ['storage', 'connectors', 'config', 'service', 'replay'],
  tools: ['storage', 'connectors', 'config', 'service', 'replay', 'daemon'],
  cli: ['storage', 'config', 'service', 'replay', 'daemon', 'tools'],
};

/** The shared parts of src/io/replay. A part imports only earlier parts. */
const REPLAY = [
  '(file-keys|masked-config).ts',
  'checks/',
  'recording/',
  'timeline/',
  'messages/',
  'journal/',
  'reader/',
  'readings/',
  'shifts/',
  'incidents/',
];

/** The only imports against that order. A data directory and a backup have a journal, which these files list. */
const REPLAY_EXCEPTIONS = {
  'recording/(recording|backup).ts': ['journal/(files|stretches).ts'],
};

/** The history tools. Each may import all shared parts, and only the listed paths of other tools. */
const REPLAY_TOOLS = {
  'against/': [],
  'export/': [],
  'noise.ts': [],
  'verify/': [],
  'what-if/': [],
  'entries/': ['export/redact/results.ts'],
  'preview/': ['what-if/(outcome-models|virtual-leader).ts'],
  'story/': ['entries/', 'preview/'],
  'table/': ['story/definitions.ts'],
  'review/': ['noise.ts'],
  'report/': ['noise.ts', 'story/', 'what-if/'],
  'incident-document/': ['report/alert-names.ts', 'review/interruptions.ts'],
};

const PORTS = 'base/(ports|lib)/';
const PORTS_AND_TEMPLATES = 'base/(ports|lib|template)/';

/** Stricter rules within src/io. The first path of a rule may import only itself and the other paths of the rule. */
const STRICTER = {
  'ports-know-no-lib': ['base/ports/', 'base/template/'],
  'lib-knows-ports': ['base/lib/', PORTS_AND_TEMPLATES],
  'node-knows-ports': ['daemon/node/', PORTS],
  'adapters-stand-alone': [
    'storage/[^/]+/|daemon/(net|discovery)/|connectors/intakes/',
    PORTS_AND_TEMPLATES,
  ],
  'connectors-stand-alone': ['connectors/[^/]+/', 'base/'],
  'schemas-of-integrations-are-data': [
    'connectors/notify/[^/]+/schema.ts',
    'connectors/notify/integration(-schema)?.ts',
    'base/(schema/|lib/(parsed|net/teams-connectors).ts)',
  ],
  'config-reads-the-registries': [
    'config/',
    'base/(?!http-client)',
    'connectors/(notify|monitors)/(registry|integration|monitor-type).ts',
  ],
  'queries-read-a-state': ['service/queries/', PORTS_AND_TEMPLATES, 'service/api/'],
  'actions-plan-commands': ['service/actions/', PORTS, 'service/'],
  'replay-reads-recordings': [
    'replay/(?!export/)',
    PORTS_AND_TEMPLATES,
    'service/(api|queries)/',
    'config/(matcher-text|redact|secret-keys|definitions/written).ts',
    'storage/disk/(backup-format|compressor|digest|real-disk).ts',
    'storage/snapshots/(format|read|read-only|root).ts',
  ],
  'exports-write-stores': [
    'replay/(?=export/)',
    PORTS,
    'storage/(disk/(compressor|digest|real-disk)|snapshots/(open|root)).ts',
  ],
  'answers-know-no-connector': ['daemon/answers/', PORTS, 'service/(actions|queries)/'],
  'metrics-count-by-queries': ['daemon/metrics/', PORTS_AND_TEMPLATES, 'service/queries/'],
  'libraries-for-http-and-ui': [
    'daemon/(http|ui)/',
    PORTS_AND_TEMPLATES,
    '(service|replay|connectors/intakes|daemon/answers)/',
  ],
  'pipeline-tests-run-the-pipeline': [
    'tools/pipeline-test/',
    '(base/(lib|schema)|config|service/(actions|queries)|replay)/',
    'connectors/intakes/',
  ],
  'the-importer-knows-no-node': [
    'tools/importer/',
    '(base|config|connectors/intakes|service/api)/',
  ],
  'cli-opens-the-daemon-or-a-store': [
    'cli/',
    'base/(?!http-client)',
    '(storage|config|service/api|replay|daemon/app|tools)/',
    'service/queries/(on-call/schedules.ts|wording/)',
  ],
};

/** Rules in the same form, for the parts of src/io that may not even import all pure folders. */
const STRICTEST = {
  'templates-are-pure': ['io/base/template/', 'commands/', 'projections/'],
  'api-is-schemas': [
    'io/service/api/',
    'io/base/(ports/forms|lib/time/durations|lib/text/(capitalized|characters|counted|markdown|password-length|request-path)).ts',
    'commands/(cluster/(accounts|audit-actions|roles)|config/definitions|on-call/channel-codes).ts',
  ],
  'web-runs-in-a-browser': [
    'io/web/',
    'io/service/api/',
    'io/base/lib/graph/(?!markup.ts)',
    'io/base/lib/text/(alert-names|alert-title|alike-runs|author-text|capitalized|channel-names|counted|curl-line|date-text|dead-mans-switch|failure-text|failure-tolerance|form-messages|incident-id|intake-effect|json-values|listed-alerts|message-words|morning|password-length|quote-meta|request-path|responder-summary|shared-causes|status-tag|test-page|unknown-consequences|yaml-losses).ts',
    'commands/(labels|limits|config/(channel-traits|kinds)|on-call/shift-notice).ts',
  ],
};

/** The only folders that may import these packages. All of src/io may import any other package. */
const PACKAGE_HOMES = {
  msgpackr: 'src/(log|io/daemon/net)/',
  immer: 'src/projections/',
  level: 'src/io/storage/snapshots/',
  etcd3: 'src/io/daemon/discovery/',
};

const below = (root, paths) => `^${root}(${paths.join('|')})`;
const asFolders = (names) => names.map((name) => `${name}/`);
const eachOf = (table, toRules) => Object.entries(table).flatMap((entry) => toRules(...entry));
const forbid = (name, from, to, comment) => ({ name, from, to, comment, severity: 'error' });

/** Below `root`, the rule lets `from` import only itself and `allowed`. It does not apply to the files in `exempt`. */
function only(name, root, [from, ...allowed], exempt = []) {
  return forbid(
    name,
    { path: below(root, [from]), pathNot: below(root, ['$', ...exempt]) },
    { path: `^${root}`, pathNot: below(root, ['$1', ...allowed]) },
    `Below ${root}, ${from} may import only ${['itself', ...allowed].join(', ')}`,
  );
}

function pureRules(folder, packages) {
  const from = { path: `^src/${folder}/` };
  const others = { path: 'node_modules/', pathNot: `node_modules/(${packages.join('|')})/` };
  return [
    forbid(`${folder}-packages`, from, others, `Allowed: ${packages.join(', ') || 'no package'}.`),
    forbid(
      'pure-folders-know-no-node',
      from,
      { dependencyTypes: ['core'] },
      'Move this code to src/io.',
    ),
  ];
}

const partsUpTo = (file) =>
  PROJECTIONS.slice(0, PROJECTIONS.findIndex((part) => file.startsWith(part)) + 1);
const SRC = { path: '^src/' };
const UNLISTED = {
  path: '^src/(io|projections)/',
  pathNot: `${below('src/io/', asFolders(Object.keys(IO)))}|${below('src/projections/', PROJECTIONS)}`,
};
const UNLISTED_IN_REPLAY = {
  path: '^src/io/replay/',
  pathNot: below('src/io/replay/', [...REPLAY, ...Object.keys(REPLAY_TOOLS)]),
};
const LIST_IT = 'Move the file to a folder that .dependency-cruiser.cjs lists, or list its folder.';

module.exports = {
  forbidden: [
    ...eachOf(PURE, (name, { folders, packages }) => [
      only(`${name}-imports-${folders[0] ?? 'nothing'}`, 'src/', asFolders([name, ...folders])),
      ...pureRules(name, packages),
    ]),
    ...pureRules('io/base/template', ['re2js']),
    ...PROJECTIONS.map((part) =>
      only(
        `order of ${part}`,
        'src/projections/',
        [part, ...partsUpTo(part)],
        Object.keys(EXCEPTIONS),
      ),
    ),
    ...eachOf(EXCEPTIONS, (file, allowed) =>
      only(`order of ${file}`, 'src/projections/', [file, ...partsUpTo(file), ...allowed]),
    ),
    ...eachOf(IO, (name, allowed) =>
      only(`io-${name}`, 'src/io/', asFolders([name, 'base', ...allowed])),
    ),
    ...REPLAY.map((part, i) =>
      only(
        `order of replay/${part}`,
        'src/io/replay/',
        [part, ...REPLAY.slice(0, i)],
        Object.keys(REPLAY_EXCEPTIONS),
      ),
    ),
    ...eachOf(REPLAY_EXCEPTIONS, (files, allowed) =>
      only(`order of replay/${files}`, 'src/io/replay/', [files, 'recording/', ...allowed]),
    ),
    ...eachOf(REPLAY_TOOLS, (tool, allowed) =>
      only(`order of replay/${tool}`, 'src/io/replay/', [tool, ...REPLAY, ...allowed]),
    ),
    forbid('every-folder-is-listed', UNLISTED_IN_REPLAY, {}, LIST_IT),
    ...eachOf(STRICTER, (name, paths) => only(name, 'src/io/', paths)),
    ...eachOf(STRICTEST, (name, paths) => only(name, 'src/', paths)),
    ...eachOf(PACKAGE_HOMES, (name, home) =>
      forbid(
        `home-of-${name}`,
        { ...SRC, pathNot: `^${home}` },
        { path: `node_modules/${name}/` },
        `Only ${home} may import it.`,
      ),
    ),
    forbid('every-folder-is-listed', UNLISTED, {}, LIST_IT),
    forbid('imported-folder-is-listed', {}, UNLISTED, LIST_IT),
    forbid(
      'web-takes-types-only',
      { path: '^src/io/web/' },
      {
        path: '^src/io/service/api/(?!(incident-markdown|severity|shown-span).ts)',
        dependencyTypesNot: ['type-only'],
      },
      'A value of the API would bring zod into the browser.',
    ),
    forbid(
      'no-dev-dependency-at-run-time',
      { path: '^src/(?!io/web/)' },
      { dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'] },
      'Add the package to `dependencies`.',
    ),
    forbid('src-never-imports-test', SRC, { path: '^(test|bench|scripts)/' }, 'Move it to src.'),
    forbid('no-circular', SRC, { circular: true }, 'Move what the files share to another file.'),
    forbid('no-unresolved', SRC, { couldNotResolve: true }, 'No other rule can check this import.'),
  ],
  options: {
    tsPreCompilationDeps: true,
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'node', 'default', 'types'],
      extensions: ['.ts', '.tsx', '.js', '.mjs', '.cjs', '.json'],
    },
  },
};
