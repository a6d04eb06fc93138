/** The Debian package: installed by dpkg on a bare Debian, and checked by Debian's tools. */

import { readFile, stat, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { scratch } from '../blackbox/program.ts';
import {
  ARCH,
  BARE_DEBIAN,
  CONFIG,
  expectMainJob,
  FULL_VERSION,
  output,
  RELEASE,
  runIn,
  startIn,
  VERSION,
  withTools,
} from './sandbox.ts';

const DEB = `tocsin_${VERSION}_${ARCH}.deb`;
const UNIT = 'lib/systemd/system/tocsin.service';

/** A folder with the files of the package, except the program. */
async function unpacked(): Promise<string> {
  const folder = await scratch();
  const script =
    'dpkg-deb --fsys-tarfile "$0" | tar -x -C "$1" --exclude=node --exclude=node_modules';
  await output('sh', '-c', script, `${RELEASE}/${DEB}`, folder);
  return folder;
}

it('installs, serves as its unit says, reloads, upgrades, and keeps the data when removed and purged', async () => {
  const root = await scratch();
  await output('cp', '-a', `${BARE_DEBIAN}/.`, root);
  await writeFile(`${root}/etc/hosts`, '127.0.0.1 localhost\n');
  const asRoot = async (script: string) => {
    const mounts = ['--bind', root, '/', '--ro-bind', RELEASE, '/mnt', '--cap-add', 'ALL'];
    const finished = await runIn(mounts, 'sh', '-ec', script);
    expect(finished).toMatchObject({ code: 0 });
    return finished.stdout;
  };
  await asRoot(`dpkg -i /mnt/${DEB}`);
  expect(await asRoot('dpkg --verify tocsin; tocsin --version')).toBe(`${FULL_VERSION}\n`);
  expect(await asRoot('stat -c "%a %G" /etc/tocsin')).toBe('750 tocsin\n');
  expect(await asRoot('ls /etc/systemd/system/multi-user.target.wants')).toContain(
    'tocsin.service',
  );

  // What systemd would do with the unit's settings.
  const unit = await readFile(`${root}/${UNIT}`, 'utf8');
  const setting = (name: string) => new RegExp(`^${name}=-?(.*)`, 'm').exec(unit)?.[1] ?? '';
  const user = setting('User');
  const state = `/var/lib/${setting('StateDirectory')}`;
  await asRoot(`install -d -m ${setting('StateDirectoryMode')} -o ${user} -g ${user} ${state}`);
  await asRoot(`sed -i 's/^ARGS=""/ARGS="--name from-default"/' /etc/default/tocsin`);
  const backups = setting('ReadWritePaths');
  const variables = [...unit.matchAll(/^Environment=(.*)/gm)].map(([, line]) => line).join(' ');
  const writable = [state, backups].flatMap((folder) => ['--bind', root + folder, folder]);
  const startService = () =>
    startIn(
      ['--ro-bind', root, '/', ...writable, '--cap-add', 'ALL'],
      ...`setpriv --reuid=${user} --regid=${user} --clear-groups --bounding-set=-all sh -aec`.split(
        ' ',
      ),
      `${variables}; . ${setting('EnvironmentFile')}; cd ${setting('WorkingDirectory')}; exec ${setting('ExecStart')}`,
    );
  const node = await startService();
  expect(node.log.join('\n')).toContain('from-default');
  await writeFile(`${root}/etc/tocsin/tocsin.yml`, CONFIG);
  await output(
    'env',
    `MAINPID=${node.pid}`,
    'sh',
    '-c',
    /^ExecReload=(.*kill.*)/m.exec(unit)?.[1] ?? '',
  );
  await expect.poll(() => node.log.join('\n')).toContain('configuration applied');
  await expectMainJob(node.pid, 'carbon');
  await expect.poll(() => node.log.join('\n')).toContain(`"file":"${backups}/tocsin-`);
  expect(await node.stop('SIGTERM')).toBe(0);

  await asRoot(`sed -i 's/^#TOCSIN_ACCOUNTS/TOCSIN_ACCOUNTS/' /etc/default/tocsin`);
  const closed = await startService();
  const probe = `fetch('http://127.0.0.1:9093/metrics').then(({ statusText }) => console.log(statusText))`;
  expect(
    await output('nsenter', '--net', `--target=${closed.pid}`, process.execPath, '-e', probe),
  ).toBe('Unauthorized\n');
  expect(await closed.stop('SIGTERM')).toBe(0);

  const sums = `find ${state} -type f | sort | xargs sha256sum`;
  const data = await asRoot(sums);
  expect(data).toContain('node.json');
  await asRoot(`dpkg -i /mnt/${DEB}; dpkg --remove tocsin; test ! -e /usr/lib/tocsin`);
  expect(await readFile(`${root}/etc/tocsin/tocsin.yml`, 'utf8')).toBe(CONFIG);
  expect(await asRoot('dpkg --purge tocsin')).toContain(`${state} and the user tocsin are kept`);
  await expect(stat(`${root}/etc/tocsin`)).rejects.toThrow('ENOENT');
  expect(await asRoot(sums)).toBe(data);
}, 600_000);

it('has no error by lintian', async () => {
  const { code, stdout, stderr } = await withTools(
    await scratch(),
    `lintian --fail-on error /mnt/${DEB}`,
  );
  expect({ code, stderr, errors: stdout.match(/^E: .*/gm) }).toMatchObject({
    code: 0,
    errors: null,
  });
}, 600_000);

it('has a valid unit with an exposure of at most 2.0, without the settings that break the program', async () => {
  const folder = await unpacked();
  const { stdout, stderr } = await withTools(
    folder,
    `systemd-analyze security --offline=true /srv/${UNIT}
    sed 's|=/usr/bin/|=/srv/usr/bin/|' /srv/${UNIT} >/tmp/tocsin.service
    systemd-analyze verify --man=no /tmp/tocsin.service`,
  );
  expect(stderr).toBe('');
  expect(Number(/exposure level for tocsin.service: (\S+)/.exec(stdout)?.[1])).toBeLessThanOrEqual(
    2,
  );
  expect(await readFile(`${folder}/${UNIT}`, 'utf8')).not.toMatch(
    /^(MemoryDenyWriteExecute|ProcSubset|SystemCallFilter=~.*@resources)/m,
  );
});

it('has a manual page with the commands and their flags', async () => {
  const { stdout, stderr } = await withTools(
    await unpacked(),
    'man --warnings -l /srv/usr/share/man/man1/tocsin.1.gz',
  );
  expect(stderr).toBe('');
  expect(stdout).toMatch(
    /tocsin start [^]*--data-dir <dir>[^]*TOCSIN_DATA_DIR[^]*tocsin silence add/,
  );
});

it('completes commands, flags and choices in bash, zsh and fish', async () => {
  const folder = await unpacked();
  const scripts = {
    bash: `. /srv/usr/share/bash-completion/completions/tocsin
      COMP_WORDS=($1); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _tocsin; echo "\${COMPREPLY[@]}"`,
    // zsh completes only in a terminal, so two functions stand in for those of its line editor.
    zsh: `compset() { false }; compadd() { shift; echo \${(M)@:#$PREFIX*} }
      words=(\${=1}); CURRENT=$#words; PREFIX=$words[-1]; . /srv/usr/share/zsh/vendor-completions/_tocsin`,
    fish: `source /srv/usr/share/fish/vendor_completions.d/tocsin.fish; complete -C $argv[1] | cut -f1`,
  };
  const lines = ['sil', 'silence ad', 'start --data-d', 'start --log-level de', 'alert list --ur'];
  for (const [shell, script] of Object.entries(scripts)) {
    await writeFile(`${folder}/script`, script);
    const calls = lines.map((line) => `${shell} /srv/script 'tocsin ${line}'`);
    const { stdout, stderr } = await withTools(folder, calls.join('\n'));
    expect(`${shell}: ${stdout}${stderr}`).toBe(
      `${shell}: silence\nadd\n--data-dir\ndebug\n--url\n`,
    );
  }
});
