/**
 * The arrows of docs/internals/architecture.md as rules: who may import whom, and which folder owns which
 * npm package. `npm run check:arrows` runs them through scripts/check-arrows.mjs, which also fails
 * when not every file under src/ was seen.
 */

/** The folders of src/io, by layer. A folder may not import a folder of a later layer. */
const layers = [
  ['ports', 'lib', 'schema', 'template', 'http-client'],
  ['node', 'net', 'discovery', 'disk', 'snapshots'],
  ['api', 'queries'],
  ['actions', 'answers', 'intakes', 'monitors', 'notify'],
  ['config'],
  ['replay', 'pipeline-test', 'importer'],
  ['http', 'ui', 'metrics'],
  ['daemon', 'sample', 'cli'],
];

const inFolders = (folders) => `^src/io/(${folders.join('|')})/`;
const withoutLayer = { path: '^src/io/', pathNot: inFolders(layers.flat()) };

/** What all of io/ agrees on, and the helpers that all of it may use. */
const ports = '(ports|lib)/';

/** Libraries over the ports and the read-only openers, for the adapters that answer people. */
const libraries = 'actions|answers|api|intakes|queries|replay';
const libraryUsers = 'http|ui';

/** The pure template engine: whoever renders texts for people may import it. */
const templates = 'template/';

/** Adapters that speak HTTP as a client do it in one way. */
const httpClients = 'monitors|notify';

/** The building blocks of schemas: below `config` and the adapters whose settings it reads. */
const schemas = 'schema/';

const INNER = '^src/(commands|io/template|log|projections|raft)/';

/** Which folders may import a package; every other package is free to all of io/. */
const packageHomes = {
  msgpackr: '^src/(log|io/net)/',
  immer: '^src/projections/',
  level: '^src/io/snapshots/',
  etcd3: '^src/io/discovery/',
};

/** npm packages that a pure folder may import; all others are for io/. */
const packagesOf = {
  commands: [],
  log: ['msgpackr'],
  projections: ['immer', 're2js'],
  raft: [],
};

module.exports = {
  forbidden: [
    ...Object.entries({
      commands: [],
      log: ['commands'],
      projections: ['commands'],
      raft: [],
    }).map(([folder, friends]) => ({
      name: `${folder}-imports-${friends.join('-and-') || 'nothing'}`,
      comment: `src/${folder} may import ${friends.map((f) => `src/${f}`).join(', ') || 'no other folder'}.`,
      from: { path: `^src/${folder}/` },
      to: { path: '^src/', pathNot: `^src/(${[folder, ...friends].join('|')})/` },
    })),
    ...Object.entries(packagesOf).map(([folder, packages]) => ({
      name: `${folder}-packages`,
      comment: `src/${folder} may import ${packages.join(', ') || 'no npm package'}.`,
      from: { path: `^src/${folder}/` },
      to: {
        path: '(^|/)node_modules/',
        pathNot: `(^|/)node_modules/(${packages.join('|') || '-'})/`,
      },
    })),
    {
      name: 'pure-folders-know-no-node',
      comment: 'The inner folders and the templates give the same answer everywhere.',
      from: { path: INNER },
      to: { dependencyTypes: ['core'] },
    },
    ...layers.slice(0, -1).map((folders, i) => ({
      name: `io-layer-${i + 1}`,
      comment: `Layer ${i + 1} of src/io (${folders.join(', ')}) may not import a later layer.`,
      from: { path: inFolders(folders) },
      to: { path: inFolders(layers.slice(i + 1).flat()) },
    })),
    {
      name: 'every-io-folder-has-a-layer',
      comment: 'Add a new folder of src/io to `layers` in .dependency-cruiser.cjs.',
      from: withoutLayer,
      to: {},
    },
    // The previous rule misses a folder that imports nothing.
    {
      name: 'imported-io-folder-has-a-layer',
      comment: 'Add a new folder of src/io to `layers` in .dependency-cruiser.cjs.',
      from: {},
      to: withoutLayer,
    },
    // The following rules for src/io are stricter than the layers.
    {
      name: 'adapters-stand-alone',
      comment: 'An adapter meets the rest of io/ through src/io/ports/ only.',
      from: { path: inFolders(['discovery', 'disk', 'net', 'snapshots']) },
      to: { path: '^src/io/', pathNot: `^src/io/($1/|${templates}|${ports})` },
    },
    {
      name: 'metrics-count-by-queries',
      comment: 'src/io/metrics may also use the queries, so that a gauge agrees with the API.',
      from: { path: '^src/io/metrics/' },
      to: { path: '^src/io/', pathNot: `^src/io/(metrics/|queries/|${templates}|${ports})` },
    },
    {
      name: 'templates-are-pure',
      comment:
        'src/io/template renders the same text everywhere; it reads nothing and imports no io/.',
      from: { path: '^src/io/template/' },
      to: {
        path: ['^src/', '(^|/)node_modules/'],
        pathNot: '^src/(io/template|commands|projections)/|(^|/)node_modules/re2js/',
      },
    },
    {
      name: 'libraries-for-http-and-ui',
      comment: 'http and ui may use the libraries; they import no other part of io/ than ports.',
      from: { path: `^src/io/(${libraryUsers})/` },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/($1/|(${libraries})/|${templates}|${ports})`,
      },
    },
    {
      name: 'replay-reads-recordings',
      comment:
        'src/io/replay reads a recording; it parses and masks text as config does, and writes only the journal.',
      from: { path: '^src/io/replay/', pathNot: '^src/io/replay/export/' },
      to: {
        path: '^src/io/',
        pathNot:
          `^src/io/(replay/|api/|queries/|template/|config/(matcher-text|redact|definitions/written)\\.ts$|${ports}` +
          '|disk/(backup-format|compressor|digest|real-disk)\\.ts$|snapshots/(format|read|read-only|root)\\.ts$)',
      },
    },
    {
      name: 'queries-read-a-state',
      comment:
        'src/io/queries turns a state into an answer; it knows no adapter. src/io/replay builds on it, never the reverse.',
      from: { path: '^src/io/queries/' },
      to: { path: '^src/io/', pathNot: `^src/io/(api/|queries/|${templates}|${ports})` },
    },
    {
      name: 'actions-plan-commands',
      comment:
        'src/io/actions turns what a person asks for into commands; it knows no adapter, and no way of asking.',
      from: { path: '^src/io/actions/' },
      to: { path: '^src/io/', pathNot: `^src/io/(actions/|api/|queries/|${ports})` },
    },
    {
      name: 'answers-know-no-service',
      comment: 'src/io/answers meets the node and the services of integrations through ports only.',
      from: { path: '^src/io/answers/' },
      to: { path: '^src/io/', pathNot: `^src/io/(actions/|answers/|queries/|${ports})` },
    },
    {
      name: 'intakes-translate-bodies',
      comment: 'src/io/intakes turns the body of a request into events; it knows no adapter.',
      from: { path: '^src/io/intakes/' },
      to: { path: '^src/io/', pathNot: `^src/io/(intakes/|${templates}|${ports})` },
    },
    {
      name: 'exports-write-stores',
      comment: 'src/io/replay/export writes a data directory, as a node would have.',
      from: { path: '^src/io/replay/export/' },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/(replay/|${ports}|disk/(compressor|digest|real-disk)\\.ts$|snapshots/(open|root)\\.ts$)`,
      },
    },
    {
      name: 'pipeline-tests-run-the-pipeline',
      comment: 'src/io/pipeline-test reads files as config does, and runs the pure pipeline.',
      from: { path: '^src/io/pipeline-test/' },
      to: {
        path: '^src/io/',
        pathNot:
          '^src/io/(pipeline-test|actions|config|intakes|lib|queries|replay|schema)/|^src/io/monitors/series-name\\.ts$',
      },
    },
    {
      name: 'the-importer-writes-definitions',
      comment: 'src/io/importer reads a vendor and writes files; it knows no node.',
      from: { path: '^src/io/importer/' },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/(importer/|api/|config/|http-client/|intakes/|${schemas}|${ports})`,
      },
    },
    {
      name: 'api-is-schemas',
      comment:
        'src/io/api says what requests and answers are; of src it needs only the kinds of definitions, and the types of forms and channels.',
      from: { path: '^src/io/api/' },
      to: {
        path: '^src/',
        pathNot:
          '^src/io/api/|^src/(commands/config/definitions|commands/on-call/channel-codes|io/ports/forms)\\.ts$',
      },
    },
    {
      name: 'one-http-client',
      comment: 'src/io/http-client is a library over the ports, for the adapters that need it.',
      from: { path: `^src/io/(${httpClients})/` },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/($1/|http-client/|${schemas}|${templates}|${ports})`,
      },
    },
    {
      name: 'config-reads-the-registries',
      comment:
        'The configuration reader takes the schemas of integrations and monitors from their registries.',
      from: { path: '^src/io/config/' },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/(config/|${schemas}|(notify|monitors)/(registry|integration|monitor-type)\\.ts$|${templates}|${ports})`,
      },
    },
    {
      name: 'schemas-of-integrations-are-data',
      comment: 'A schema.ts is built from src/io/schema, and does no I/O.',
      from: { path: '^src/io/notify/[^/]+/schema\\.ts$' },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/(notify/integration(-schema)?\\.ts$|${schemas}|lib/parsed\\.ts$)`,
      },
    },
    {
      name: 'node-knows-ports',
      comment: 'src/io/node joins the inner folders over ports; it names no adapter.',
      from: { path: '^src/io/node/' },
      to: { path: '^src/io/', pathNot: `^src/io/(node/|${ports})` },
    },
    {
      name: 'ports-know-the-inner-folders',
      comment: 'All of io/ imports the ports and lib/, so they import only what is pure.',
      from: { path: `^src/io/${ports}` },
      to: { path: '^src/io/', pathNot: `^src/io/(${templates}|${ports})` },
    },
    {
      name: 'ports-know-no-lib',
      comment: 'lib/ is written against the ports, so the ports do not import it.',
      from: { path: '^src/io/ports/' },
      to: { path: '^src/io/lib/' },
    },
    {
      name: 'cli-opens-the-daemon-or-a-store',
      comment: 'A subcommand starts a daemon, or reads a file or a store.',
      from: { path: '^src/io/cli/' },
      to: {
        path: '^src/io/',
        pathNot: `^src/io/(api|cli|daemon|config|disk|importer|pipeline-test|replay|sample|schema|snapshots|template)/|^src/io/queries/(on-call/schedules\\.ts$|wording/)|^src/io/${ports}`,
      },
    },
    {
      name: 'web-runs-in-a-browser',
      comment:
        'src/io/ui/web takes types from src/io/api, a few pure files of lib/text and commands, and nothing else of src.',
      from: { path: '^src/io/ui/web/' },
      to: {
        path: '^src/',
        pathNot:
          '^src/io/(ui/web/|api/|lib/text/(alert-title|author-text|curl-line|failure-text|failure-tolerance|morning|shared-causes|status-tag|yaml-losses)\\.ts$)|^src/commands/(labels|config/(channel-traits|kinds))\\.ts$',
      },
    },
    {
      name: 'web-takes-types-only',
      comment: 'A value of src/io/api would bring zod into the browser; severity.ts has no schema.',
      from: { path: '^src/io/ui/web/' },
      to: { path: '^src/io/api/', pathNot: '/severity\\.ts$', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'nothing-imports-web',
      comment: 'The server hands out what is built of src/io/ui/web; it runs none of it.',
      from: { path: '^src/', pathNot: '^src/io/ui/web/' },
      to: { path: '^src/io/ui/web/' },
    },
    {
      name: 'daemon-knows-no-cli',
      comment: 'The command line starts the daemon and writes the sample, and never the reverse.',
      from: { path: '^src/io/daemon/' },
      to: { path: '^src/io/(cli|sample)/' },
    },
    {
      name: 'src-never-imports-test',
      from: { path: '^src/' },
      to: { path: '^(test|bench|scripts)/' },
    },
    ...Object.entries(packageHomes).map(([name, home]) => ({
      name: `home-of-${name}`,
      comment: `Only ${home.replace(/[\^()]/g, '')} may import ${name}.`,
      from: { path: '^src/', pathNot: home },
      to: { path: `(^|/)node_modules/${name}/` },
    })),
    {
      name: 'no-circular',
      comment: 'Two files that need each other, be it for types, are one file or want a third.',
      from: { path: '^src/' },
      to: { circular: true },
    },
    {
      name: 'no-unresolved',
      comment: 'An import that resolves to nothing would slip through every other rule.',
      from: { path: '^src/' },
      to: { couldNotResolve: true },
    },
    {
      name: 'no-dev-dependency-at-run-time',
      // What a browser runs is bundled by the build.
      from: { path: '^src/', pathNot: '^src/io/ui/web/' },
      to: { dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'] },
    },
  ].map((rule) => ({ severity: 'error', ...rule })),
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
