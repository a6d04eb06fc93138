/**
 * Provides the third-party programs from Debian that black-box tests and benchmarks use.
 *
 * It installs nothing on the system, starts no service, and does not need root. Packages are downloaded and unpacked
 * into node_modules/.cache, so deleting that folder removes them. These programs come first on the PATH, because the
 * machine may have other versions. A test whose program is missing is skipped, and the reason is printed.
 *
 * `node scripts/debian-tools.mjs` fetches the programs without running a test.
 */

import { existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { ensureInstalled, root, run } from './prepare.mjs';
import { condaEnvironment, ReleaseError } from './release/tools.mjs';

const cache = path.join(root, 'node_modules/.cache/debian-tools');
/** Package lists of our own, for a machine whose lists are missing or outdated. */
const ownLists = path.join(cache, 'apt');

/** Folder that holds the unpacked programs; tests and benchmarks run with {@link PATH}. */
const toolsPath = path.join(cache, 'usr/bin');
export const PATH = `${toolsPath}:${process.env.PATH}`;

/** Program a test calls → packages that have it, and what cannot be shown without it. */
const tools = [
  { program: 'amtool', packages: ['prometheus-alertmanager'], shows: 'amtool works unmodified' },
  {
    program: 'prometheus-alertmanager',
    packages: ['prometheus-alertmanager'],
    shows: 'requests are answered as Alertmanager answers them',
  },
  { program: 'promtool', packages: ['prometheus'], shows: '/metrics passes the linter' },
  { program: 'prometheus', packages: ['prometheus'], shows: 'Prometheus pushes its alerts' },
  { program: 'etcd', packages: ['etcd-server'], shows: 'nodes find one another through etcd' },
  {
    program: 'faketime',
    packages: ['faketime', 'libfaketime'],
    shows: 'leaps of the clock of a real process change nothing',
  },
  { program: 'crontab', packages: ['cron'], shows: 'heartbeats are due when cron runs a job' },
  {
    program: 'strace',
    anyVersion: true,
    packages: ['strace'],
    shows: 'a leader whose disk is slow transfers leadership',
  },
  {
    program: 'carbon-cache',
    // What it imports is not in the package, and nothing here resolves dependencies.
    packages: [
      'graphite-carbon',
      'python3-attr',
      'python3-automat',
      'python3-cachetools',
      'python3-constantly',
      'python3-hyperlink',
      'python3-idna',
      'python3-incremental',
      'python3-six',
      'python3-twisted',
      'python3-typing-extensions',
      'python3-urllib3',
      'python3-whisper',
      'python3-zope.interface',
    ],
    shows: 'carbon stores the pushed metrics',
  },
  {
    program: 'carbon-c-relay',
    packages: ['carbon-c-relay'],
    shows: 'a shard owns the series that the relay sends to it',
  },
  {
    program: 'gnutls-serv',
    packages: ['gnutls-bin'],
    shows: 'a TLS server without secure renegotiation is reached',
  },
  {
    program: 'aiosmtpd',
    packages: ['python3-aiosmtpd', 'python3-attr', 'python3-public', 'python3-typing-extensions'],
    shows: 'a mail server takes the mails',
  },
];

/**
 * Programs from the newest Debian, beside the older ones of the same name: `amtool-later` is a link to
 * what the package calls `amtool`.
 */
const laterTools = [
  {
    program: 'alertmanager-later',
    packages: ['prometheus-alertmanager'],
    original: 'prometheus-alertmanager',
    shows: 'receivers get the same requests as from a current Alertmanager',
  },
  {
    program: 'amtool-later',
    packages: ['prometheus-alertmanager'],
    original: 'amtool',
    shows: 'templates and configurations mean what they mean to a current Alertmanager',
  },
];

/**
 * Programs that only the long run needs. They are unpacked into a folder of their own, and `script` starts them there,
 * with that folder in `$long`.
 */
const longTools = [
  {
    program: 'graphite-manage',
    packages: [
      'graphite-web',
      'python3-asgiref',
      'python3-cairo',
      'python3-django',
      'python3-django-tagging',
      'python3-pyparsing',
      'python3-simplejson',
      'python3-six',
      'python3-sqlparse',
      'python3-tz',
      'python3-urllib3',
      'python3-whisper',
    ],
    script:
      'PYTHONPATH="$long/usr/lib/python3/dist-packages${PYTHONPATH:+:$PYTHONPATH}" exec "$long/usr/bin/graphite-manage" "$@"',
    shows: 'windows and functions give the values that Graphite gives',
  },
  {
    program: 'collectd',
    packages: ['collectd-core'],
    // A configuration can name the plugins and types by paths below this folder.
    script: 'cd "$long" && exec usr/sbin/collectd "$@"',
    shows: 'healthy data of a real sender pages nobody through restarts',
  },
];

/** Programs of the long run that Debian 12 does not have. They come from conda-forge, if micromamba is on the PATH. */
const condaTools = [
  {
    program: 'ntfy',
    anyVersion: true,
    packages: ['ntfy=2.21.0'],
    shows: 'a real ntfy server takes a page, and its button acknowledges',
  },
  {
    program: 'oauth2-proxy',
    anyVersion: true,
    packages: ['oauth2-proxy=7.15.1'],
    shows: 'users sign in through the proxy with the command line of the manual',
  },
];

/** An OpenID Connect provider for the long run, with the files of its login page. */
const providers = [
  {
    program: 'glewlwyd',
    packages: [
      'glewlwyd',
      'glewlwyd-common',
      'libjs-jquery',
      'libjs-bootstrap4',
      'libjs-popper.js',
      'sqlite3',
    ],
    shows: 'users sign in with a provider that is not written in JavaScript',
  },
];

/** Zabbix's JavaScript engine. Its package also has `data.sql.gz`, from which the tests read Zabbix's own scripts. */
const zabbix = [
  {
    program: 'zabbix_js',
    packages: ['zabbix-server-pgsql'],
    shows: "Zabbix's own scripts open and close the alerts of an intake",
  },
];

/**
 * The monitoring tools that follow the manual's recipes in `test:senders`, and the programs that their tests need. All
 * are unpacked into the folder `monitors`, where `file` is the path of the program.
 */
const monitors = [
  ['usr/sbin/zabbix_server', 'zabbix-server-pgsql'],
  ['usr/lib/postgresql/15/bin/initdb', 'postgresql-15'],
  ['usr/lib/postgresql/15/bin/postgres', 'postgresql-15'],
  ['usr/lib/postgresql/15/bin/psql', 'postgresql-client-15'],
  ['usr/sbin/nagios4', 'nagios4-core'],
  ['usr/lib/*/icinga2/sbin/icinga2', 'icinga2-bin'],
  ['usr/sbin/netdata', 'netdata-core', 'netdata-plugins-bash'],
].map(([file, ...packages]) => ({
  program: path.basename(file),
  file,
  packages,
  shows: 'a real monitoring tool that follows its recipe loses no page',
}));

/**
 * Chromium without its own windows and toolbars, which would cost more processor time than the tested pages. It is fetched
 * with the libraries that this machine lacks.
 */
const browsers = [
  {
    program: 'chromium-headless-shell',
    anyVersion: true,
    packages: ['chromium-headless-shell', 'fonts-dejavu-core'],
    shows: 'the web interface works in a browser',
  },
];

/** Programs beside which a measurement puts ours. */
const benchTools = [
  {
    program: 'prometheus-alertmanager',
    packages: ['prometheus-alertmanager'],
    shows: 'alerts accepted a second',
  },
  { program: 'etcd', packages: ['etcd-server'], shows: 'puts a second on three disks' },
  { program: 'vmalert', packages: ['victoria-metrics'], shows: 'the cost of the whole job' },
  {
    program: 'syncobj_admin',
    packages: ['python3-pysyncobj'],
    shows: 'commands a second of three nodes in memory',
  },
];

/** Where Python finds what is unpacked there. */
export const pythonPath = path.join(cache, 'usr/lib/python3/dist-packages');

/** Fetches what is missing; resolves to one sentence for each thing that stays untested. */
export async function ensureDebianTools() {
  // The unstable suite changes from day to day, so only the long run fetches its programs.
  const wantsLater = ['TOCSIN_TEST_LONG', 'TOCSIN_RECORD'].some((key) => process.env[key] === '1');
  return [
    ...(await ensure(tools)),
    ...(await ensure(wantsLater ? laterTools : [], fetchLater)),
    ...(await ensure(wantsLater ? longTools : [], fetchLong)),
    ...(await ensure(wantsLater ? condaTools : [], fetchConda)),
    ...(await ensure(wantsLater ? providers : [], fetchGlewlwyd)),
    ...(await ensure(browsers, fetchBrowser)),
  ];
}

/** The same for `npm run test:senders`. */
export async function ensureSenderTools() {
  return [
    ...(await ensure(tools)),
    ...(await ensure(laterTools, fetchLater)),
    ...(await ensure(zabbix, (packages) => fetchWithLibraries('zabbix_js', packages))),
    ...(await ensure(monitors, fetchMonitors)),
  ];
}

/** The same for `npm run bench`. */
export async function ensureBenchTools() {
  return [...(await ensure(benchTools)), ...(await ensure(laterTools, fetchLater))];
}

/** The same for `npm run test:packages`. */
export async function ensurePackageTools() {
  const shows = 'the Debian package installs';
  return ensure([...tools, { program: 'mmdebstrap', packages: ['mmdebstrap'], shows }]);
}

async function ensure(wanted, fetch = fetchPackages) {
  const pinned = ({ program, anyVersion }) =>
    anyVersion ? isOnPath(program) : existsSync(path.join(toolsPath, program));
  const missing = await missingOf(wanted, pinned);
  if (missing.length === 0) return [];
  const failure = await fetch([...new Set(missing.flatMap((tool) => tool.packages))]);
  return (await missingOf(wanted, ({ program }) => isOnPath(program))).map(
    ({ program, shows }) => `skipped, because ${program} is missing (${failure}): ${shows}`,
  );
}

async function missingOf(wanted, isThere) {
  const found = await Promise.all(wanted.map(async (tool) => isThere(tool)));
  return wanted.filter((_, index) => !found[index]);
}

async function isOnPath(program) {
  const { code } = await run(['sh', '-c', `command -v ${program}`], {
    env: { ...process.env, PATH },
  });
  return code === 0;
}

/** Downloads and unpacks; resolves to why it did not work, or to undefined. */
async function fetchPackages(packages, folder = cache) {
  if (!(await isOnPath('apt-get')) || !(await isOnPath('dpkg-deb'))) return 'this is no Debian';
  mkdirSync(folder, { recursive: true });
  process.stderr.write(`fetching third-party tools: ${packages.join(', ')}\n`);
  const isDownloaded = () => download(packages, folder);
  if (!(await isDownloaded()) && !((await updateLists()) && (await isDownloaded()))) {
    return 'apt-get download failed';
  }
  return unpack(folder);
}

/** Unpacks packages of {@link longTools}, and writes the scripts that start their programs. */
async function fetchLong(packages) {
  const failure = await fetchPackages(packages, path.join(cache, 'long'));
  if (failure !== undefined) return failure;
  mkdirSync(toolsPath, { recursive: true });
  const head = '#!/bin/sh\nlong=$(CDPATH= cd -- "$(dirname -- "$0")/../../long" && pwd)\n';
  for (const { program, script } of longTools) {
    rmSync(path.join(toolsPath, program), { force: true });
    writeFileSync(path.join(toolsPath, program), `${head}${script}\n`, { mode: 0o755 });
  }
  return undefined;
}

/** Installs packages of {@link condaTools}, and links their programs into the folder of all tools. */
async function fetchConda(packages) {
  try {
    for (const { program, packages: own } of condaTools) {
      if (packages.includes(own[0]))
        linkTool(program, path.join(condaEnvironment(own), 'bin', program));
    }
    return undefined;
  } catch (error) {
    if (error instanceof ReleaseError) return error.message;
    throw error;
  }
}

/** Links the file `target` into the folder of all tools, under the name `program`. */
function linkTool(program, target) {
  const link = path.join(toolsPath, program);
  mkdirSync(toolsPath, { recursive: true });
  rmSync(link, { force: true });
  // A relative link still works after the clone has moved.
  symlinkSync(path.relative(toolsPath, target), link);
}

/** Fetches Glewlwyd. `dbconfig-no-thanks` keeps apt from choosing a database server for it. */
function fetchGlewlwyd(packages) {
  return fetchWithLibraries('glewlwyd', packages, ['dbconfig-no-thanks']);
}

/** Fetches all {@link monitors}, because they share a folder. */
function fetchMonitors() {
  const packages = monitors.flatMap((each) => each.packages);
  const files = monitors.map((each) => each.file);
  return fetchWithLibraries('monitors', packages, [], files);
}

/**
 * Unpacks packages into the folder `name`, with the libraries that this machine lacks. For each program among `files`,
 * writes the script that starts the program there. `choices` are the packages that apt should take where a dependency
 * has alternatives.
 */
async function fetchWithLibraries(name, packages, choices = [], files = [`usr/bin/${name}`]) {
  const lacking = await resolved([...packages, ...choices]);
  const failure = await fetchPackages(
    [...new Set([...packages, ...lacking])],
    path.join(cache, name),
  );
  if (failure !== undefined) return failure;
  mkdirSync(toolsPath, { recursive: true });
  for (const file of files) {
    const script = path.join(toolsPath, path.basename(file));
    writeFileSync(script, startScriptOf(name, file), { mode: 0o755 });
  }
  return undefined;
}

function startScriptOf(name, file) {
  return `#!/bin/sh
# Starts the unpacked ${path.basename(file)} with the libraries that are unpacked beside it.
own=$(CDPATH= cd -- "$(dirname -- "$0")/../../${name}" && pwd)
for folder in "$own"/usr/lib/*-linux-gnu*; do LD_LIBRARY_PATH="$folder\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"; done
export LD_LIBRARY_PATH
exec "$own"/${file} "$@"
`;
}

/** A browser needs what `apt-get install` would bring, and a start that finds it where it is unpacked. */
async function fetchBrowser(packages) {
  const missing = await resolved(packages);
  if (missing.length === 0) return 'apt-get cannot resolve it';
  const failure = await fetchPackages(missing);
  if (failure !== undefined) return failure;
  const program = path.join(toolsPath, 'chromium-headless-shell');
  rmSync(program, { force: true });
  writeFileSync(program, BROWSER_START, { mode: 0o755 });
  const { code, output } = await run([program, '--version']);
  if (code === 0) return undefined;
  rmSync(program);
  return `it does not start: ${output.trim().split('\n').at(-1)}`;
}

const BROWSER_START = `#!/bin/sh
# Starts the unpacked Chromium with the libraries and fonts that are unpacked beside it.
cache=$(CDPATH= cd -- "$(dirname -- "$0")/../.." && pwd)
# libpulse finds its private folder only where it is installed.
for folder in "$cache"/usr/lib/*-linux-gnu* "$cache"/usr/lib/*-linux-gnu*/pulseaudio; do LD_LIBRARY_PATH="$folder\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"; done
export LD_LIBRARY_PATH XDG_DATA_HOME="$cache/usr/share"
[ -d /etc/fonts ] || export FONTCONFIG_PATH="$cache/etc/fonts"
exec "$cache/usr/lib/chromium/chromium-headless-shell" "$@"
`;

/** The packages that an installation would add; nothing is installed, and root is not needed. */
async function resolved(packages) {
  const simulate = ['-s', 'install', '--no-install-recommends', ...packages];
  const ask = async () => {
    const { code, output } = await aptGet(simulate).catch(() => ({ code: 1, output: '' }));
    return code === 0 ? [...output.matchAll(/^Inst (\S+)/gm)].map(([, name]) => name) : [];
  };
  const found = await ask();
  return found.length > 0 || !(await updateLists()) ? found : ask();
}

async function unpack(folder) {
  const script = 'for f in *.deb; do dpkg-deb -x "$f" . && rm "$f"; done';
  const { code } = await run(['sh', '-c', script], { cwd: folder });
  return code === 0 ? undefined : 'dpkg-deb could not unpack it';
}

/** The same from the newest Debian, with package lists of its own, which change nothing for the system. */
async function fetchLater(packages) {
  if (!(await isOnPath('apt-get')) || !(await isOnPath('dpkg-deb'))) return 'this is no Debian';
  const folder = path.join(cache, 'later');
  for (const each of ['lists/partial', 'archives/partial']) {
    mkdirSync(path.join(folder, each), { recursive: true });
  }
  const keys = '/usr/share/keyrings/debian-archive-keyring.gpg';
  const mirror = await mirrorOfThisMachine();
  if (mirror === undefined) return 'apt knows no mirror of Debian';
  const source = `deb [signed-by=${keys}] ${mirror} sid main\n`;
  writeFileSync(path.join(folder, 'sources.list'), source);
  writeFileSync(path.join(folder, 'status'), '');
  const settings = [
    `Dir::Etc::sourcelist=${folder}/sources.list`,
    'Dir::Etc::sourceparts=-',
    `Dir::State::lists=${folder}/lists`,
    `Dir::State::status=${folder}/status`,
    `Dir::Cache=${folder}`,
    'Acquire::Languages=none',
  ].flatMap((setting) => ['-o', setting]);
  process.stderr.write(`fetching from the newest Debian: ${packages.join(', ')}\n`);
  for (const command of [['update'], ['download', ...packages]]) {
    const { code } = await run(['apt-get', '-qq', ...settings, ...command], { cwd: folder });
    if (code !== 0) return `apt-get ${command[0]} failed`;
  }
  const failure = await unpack(folder);
  rmSync(path.join(folder, 'lists'), { recursive: true });
  if (failure !== undefined) return failure;
  for (const { program, original } of laterTools) {
    linkTool(program, path.join(folder, 'usr/bin', original));
  }
  return undefined;
}

export async function mirrorOfThisMachine() {
  const format = ['--no-release-info', '--format', '$(REPO_URI)'];
  const { output } = await run(['apt-get', 'indextargets', ...format]);
  return output.split('\n').find((uri) => /\/debian\/?$/.test(uri));
}

async function download(packages, folder) {
  const { code } = await aptGet(['download', '-qq', ...packages], { cwd: folder });
  return code === 0;
}

/** Fetches the machine's package lists into {@link ownLists}, which needs no root and leaves the system as it is. */
async function updateLists() {
  for (const each of ['lists/partial', 'archives/partial']) {
    mkdirSync(path.join(ownLists, each), { recursive: true });
  }
  const { code } = await aptGet(['update', '-qq']).catch(() => ({ code: 1 }));
  return code === 0;
}

/** Runs apt-get with our own package lists once they exist, and otherwise with the lists of the system. */
function aptGet(args, options) {
  const own = [`Dir::State::lists=${ownLists}/lists`, `Dir::Cache=${ownLists}`];
  const settings = existsSync(ownLists) ? [...own, 'Acquire::Languages=none'] : [];
  return run(['apt-get', ...settings.flatMap((setting) => ['-o', setting]), ...args], options);
}

if (process.argv[1] === import.meta.filename) {
  // `npm ci` empties node_modules, so it must come first.
  await ensureInstalled();
  for (const sentence of await ensureDebianTools()) console.log(sentence);
}
