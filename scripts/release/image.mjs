/**
 * Builds the container image. It has one layer and no shell, and uses the paths and arguments of Alertmanager's image.
 */

import { createHash } from 'node:crypto';
import { below, file, gzip, tar } from './archive.mjs';
import { notices } from './components.mjs';
import { source } from './forms.mjs';

const NOBODY = 65534;
const HOME = 'usr/lib/tocsin';

/** The Dockerfile has the same settings. prometheus-operator replaces only `Cmd`. */
const SETTINGS = {
  User: `${NOBODY}:${NOBODY}`,
  ExposedPorts: { '9093/tcp': {}, '9094/tcp': {} },
  // glibc then returns freed memory sooner, which matters under a small limit.
  Env: ['PATH=/usr/bin', 'MALLOC_ARENA_MAX=1', 'MALLOC_MMAP_THRESHOLD_=131072'],
  Entrypoint: ['/usr/bin/tocsin', 'alertmanager'],
  Cmd: ['--config.file=/etc/alertmanager/alertmanager.yml', '--storage.path=/alertmanager'],
  Volumes: { '/alertmanager': {} },
  WorkingDir: '/alertmanager',
};

/**
 * The image's file system, as a tar archive.
 * @param {import('./runtime.mjs').Runtime} payload
 * @param {Pick<import('./runtime.mjs').Runtime, 'components' | 'tree'>} system
 * @param {import('./forms.mjs').Release} release
 * @returns {Uint8Array}
 */
export function packRoot(payload, system, { epoch }) {
  const licenses = notices([...payload.components, ...system.components]);
  const launcher = `#!/${HOME}/node/bin/node\nimport('/${HOME}/dist/io/bundle/main.js');\n`;
  const tree = new Map([
    ...system.tree,
    ...below(HOME, payload.tree),
    ['usr/bin/tocsin', file(launcher, 0o755)],
    ['usr/share/doc/tocsin/LICENSE', source('LICENSE')],
    ['usr/share/doc/tocsin/THIRD-PARTY-NOTICES', file(licenses)],
    ['etc/alertmanager/alertmanager.yml', source('packaging/alertmanager.yml')],
    ['etc/passwd', file(`root:x:0:0::/:\nnobody:x:${NOBODY}:${NOBODY}::/alertmanager:\n`)],
    ['etc/group', file(`root:x:0:\nnobody:x:${NOBODY}:\n`)],
    ['etc/nsswitch.conf', file('hosts: files dns\n')],
    ['alertmanager', { owner: NOBODY }],
    // Mount points, which a runtime cannot create in a read-only root.
    ...['etc/hosts', 'etc/resolv.conf'].map((name) => [name, file('')]),
    ...['dev', 'proc', 'sys'].map((name) => [name, {}]),
  ]);
  return tar(tree, epoch);
}

/**
 * An OCI image layout as a tar archive, with the `manifest.json` that `docker load` reads.
 * @param {Uint8Array} root
 * @param {import('./forms.mjs').Release} release
 * @returns {Uint8Array}
 */
export function packImage(root, { arch, epoch, revision, version }) {
  const tree = new Map();
  const json = (value) => file(JSON.stringify(value));
  const pathOf = ({ digest }) => `blobs/${digest.replace(':', '/')}`;
  const blob = (type, entry) => {
    const mediaType = `application/vnd.oci.image.${type}`;
    const descriptor = { mediaType, digest: digestOf(entry.data), size: entry.data.length };
    tree.set(pathOf(descriptor), entry);
    return descriptor;
  };
  const created = new Date(epoch * 1000).toISOString().replace('.000', '');
  const facts = { title: 'Tocsin', version, revision, created, licenses: 'Apache-2.0' };
  const Labels = Object.fromEntries(
    Object.entries(facts).map(([key, value]) => [`org.opencontainers.image.${key}`, value]),
  );
  const platform = { architecture: arch, os: 'linux' };
  const layer = blob('layer.v1.tar+gzip', file(gzip(root)));
  const config = blob(
    'config.v1+json',
    json({
      created,
      ...platform,
      config: { ...SETTINGS, Labels },
      rootfs: { type: 'layers', diff_ids: [digestOf(root)] },
      history: [{ created, created_by: 'npm run package' }],
    }),
  );
  const mediaType = 'application/vnd.oci.image.manifest.v1+json';
  const manifest = blob(
    'manifest.v1+json',
    json({ schemaVersion: 2, mediaType, config, layers: [layer] }),
  );
  const name = `tocsin:${version}`;
  const annotations = {
    'io.containerd.image.name': `docker.io/library/${name}`,
    'org.opencontainers.image.ref.name': version,
  };
  tree.set('oci-layout', json({ imageLayoutVersion: '1.0.0' }));
  tree.set(
    'index.json',
    json({ schemaVersion: 2, manifests: [{ ...manifest, platform, annotations }] }),
  );
  tree.set(
    'manifest.json',
    json([{ Config: pathOf(config), RepoTags: [name], Layers: [pathOf(layer)] }]),
  );
  return tar(tree, epoch);
}

function digestOf(data) {
  return `sha256:${createHash('sha256').update(data).digest('hex')}`;
}
