/** The image: read by skopeo and buildah, and its root run under bubblewrap as a kubelet would run it. */

import { chmod, copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { scratch } from '../blackbox/program.ts';
import {
  CONFIG,
  expectMainJob,
  FULL_VERSION,
  output,
  ROOT,
  runIn,
  startIn,
  VERSION,
  withTools,
} from './sandbox.ts';

const ARCHIVE = `/mnt/tocsin-${VERSION}.oci.tar`;
const POD = 'alertmanager-main-0';

/** What prometheus-operator passes for one replica, without and with `forceEnableClusterMode`. */
const operatorArguments = (listen: string) => [
  '--config.file=/etc/alertmanager/config_out/alertmanager.env.yaml',
  '--storage.path=/alertmanager',
  '--data.retention=120h',
  `--cluster.listen-address=${listen}`,
  '--web.listen-address=:9093',
  '--web.route-prefix=/',
  `--cluster.peer-name=${POD}`,
  '--cluster.label=monitoring/main',
  `--cluster.peer=${POD}.alertmanager-operated:9094`,
  '--cluster.reconnect-timeout=5m',
  '--web.config.file=/etc/alertmanager/web_config/web-config.yaml',
];

let home: string;
let settings: {
  Entrypoint: string[];
  Cmd: string[];
  Env: string[];
  User: string;
  WorkingDir: string;
  Labels: object;
};

beforeAll(async () => {
  home = await mkdtemp(path.join(tmpdir(), 'tocsin-'));
  const { stdout, stderr } = await withTools(
    home,
    `skopeo copy --quiet oci-archive:${ARCHIVE} dir:/srv/image; skopeo inspect --config dir:/srv/image`,
  );
  if (stdout === '') throw new Error(stderr);
  settings = JSON.parse(stdout).config;
  const { layers } = JSON.parse(await readFile(`${home}/image/manifest.json`, 'utf8'));
  await mkdir(`${home}/rootfs`, { mode: 0o755 });
  await output(
    'tar',
    '-xzf',
    `${home}/image/${layers[0].digest.split(':')[1]}`,
    '-C',
    `${home}/rootfs`,
  );
});
afterAll(() => rm(home, { recursive: true }));

/** Starts the entry point as a real user. bubblewrap's `--uid` would leave it the owner of all files. */
async function startAs(
  uid: number,
  gid: number,
  mounts: readonly string[],
  args: readonly string[],
) {
  const volume = await scratch();
  await chmod(volume, 0o777);
  const root = ['--ro-bind', `${home}/rootfs`, '/', '--bind', volume, '/alertmanager'];
  const rights = ['--cap-drop', 'ALL', '--cap-add', 'CAP_SETUID', '--cap-add', 'CAP_SETGID'];
  const become = `process.setgroups([]); process.setgid(${gid}); process.setuid(${uid});
    process.execve(process.argv[1], process.argv.slice(1), process.env)`;
  const env = settings.Env.flatMap((each) => ['--setenv', ...each.split('=')]);
  const all = [...root, ...mounts, ...rights, ...env, '--chdir', settings.WorkingDir];
  const node = await startIn(
    all,
    '/usr/lib/tocsin/node/bin/node',
    '-e',
    become,
    ...settings.Entrypoint,
    ...args,
  );
  const status = await readFile(`/proc/${node.pid}/status`, 'utf8');
  expect(status).toMatch(new RegExp(`^Uid:\t${uid}\t[^]*^NSpid:.*\t1$[^]*^CapPrm:\t0+$`, 'm'));
  return node;
}

it.each([
  { uid: 65534, gid: 65534, listen: '' },
  { uid: 1000, gid: 2000, listen: '[127.0.0.1]:9094' },
])(
  "notifies with the operator's arguments as user $uid, read-only and without /tmp",
  async ({ uid, gid, listen }) => {
    const folder = await scratch();
    const files = {
      '/etc/hosts': `127.0.0.1 localhost ${POD}.alertmanager-operated\n`,
      '/etc/alertmanager/config_out/alertmanager.env.yaml': CONFIG.replace(/^checks.*/m, ''),
      '/etc/alertmanager/web_config/web-config.yaml': '',
    };
    await output('mkdir', '-m755', `${folder}/config_out`, `${folder}/web_config`);
    await chmod(folder, 0o755);
    for (const [name, text] of Object.entries(files)) {
      const file = folder + name.replace(/^\/etc(\/alertmanager)?/, '');
      await writeFile(file, text);
      await chmod(file, 0o644);
    }
    const mounts = [
      '--ro-bind',
      folder,
      '/etc/alertmanager',
      '--ro-bind',
      `${folder}/hosts`,
      '/etc/hosts',
    ];

    const node = await startAs(uid, gid, mounts, operatorArguments(listen));
    await expectMainJob(node.pid);
    expect(await node.stop('SIGTERM')).toBe(0);
  },
);

it('starts with its default arguments and user, and has tocsin on the PATH', async () => {
  expect(settings.User).toBe('65534:65534');
  const node = await startAs(65534, 65534, [], settings.Cmd);
  expect(await node.stop('SIGTERM')).toBe(0);
  const { stdout } = await runIn(['--ro-bind', `${home}/rootfs`, '/'], 'tocsin', '--version');
  expect(stdout).toBe(`${FULL_VERSION}\n`);
});

it('is also an archive of docker save', async () => {
  const { stdout } = await withTools(
    home,
    `skopeo inspect --config docker-archive:${ARCHIVE}:tocsin:${VERSION}`,
  );
  expect(JSON.parse(stdout).config).toEqual(settings);
});

it("the Dockerfile's last stage gives the same root the same settings", async () => {
  await copyFile(`${ROOT}/Dockerfile`, `${home}/Dockerfile`);
  const buildah = 'buildah --storage-driver=vfs --root=/srv/storage --runroot=/run/storage';
  const { stdout, stderr } = await withTools(
    home,
    `mkdir /tmp/empty; sed -n '/^FROM scratch/,$p' /srv/Dockerfile >/tmp/empty/Dockerfile
    mkdir /srv/stage; cp -a /srv/rootfs /srv/stage
    ${buildah} build --isolation=chroot --build-context=build=/srv/stage -t built /tmp/empty >&2
    ${buildah} inspect --type=image localhost/built`,
  );
  expect(stdout === '' ? stderr : JSON.parse(stdout).OCIv1.config).toEqual({
    ...settings,
    Labels: expect.anything(),
  });
});
