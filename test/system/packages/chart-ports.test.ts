/** TCP and UDP of the carbon port through upgrades, on a real API server. Helm 3 merges ports by their number alone. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kubernetes, type HelmOptions } from './chart-kubernetes.ts';

const NAME = 'main-tocsin';
const HELM_3 = { isHelm3: true };
/** The chart of 0.2.0. */
const RELEASED = { ...HELM_3, release: '58267eae' };

interface Port {
  readonly protocol: string;
  readonly port?: number;
  readonly containerPort?: number;
  readonly targetPort?: number | string;
  readonly nodePort?: number;
  readonly name: string;
}

interface Service {
  readonly metadata: { readonly uid: string };
  readonly spec: { readonly clusterIP: string; readonly ports: readonly Port[] };
}

interface StatefulSet {
  readonly metadata: { readonly generation: number };
  readonly spec: { template: { spec: { containers: readonly [{ ports: readonly Port[] }] } } };
}

let kubernetes: Kubernetes;

beforeAll(async () => {
  kubernetes = await Kubernetes.start();
}, 180_000);

afterAll(() => kubernetes.stop());

async function release(name: string, service = NAME) {
  const namespace = await kubernetes.namespace(name);
  const route = `/api/v1/namespaces/${namespace}/services/${service}`;
  const deploy = async (values: object, options: HelmOptions) => {
    await kubernetes.install(namespace, values, options);
    const { metadata, spec } = await kubernetes.call<Service>('GET', route);
    const sets = `/apis/apps/v1/namespaces/${namespace}/statefulsets/${NAME}`;
    const set = await kubernetes.call<StatefulSet>('GET', sets);
    const ofPod = set.spec.template.spec.containers[0].ports;
    // A port whose target is a name works only if the pod has a port of that name.
    const working = spec.ports.filter(
      ({ protocol, targetPort }) =>
        typeof targetPort === 'number' ||
        ofPod.some((each) => each.name === targetPort && each.protocol === protocol),
    );
    return {
      ports: working.map(({ port, protocol }) => `${port}/${protocol}`).toSorted(),
      address: [spec.clusterIP, spec.ports.find((each) => each.name === 'http')?.nodePort],
      uid: metadata.uid,
      generation: set.metadata.generation,
    };
  };
  return { deploy, namespace, route };
}

const carbon = (port: number, httpPort = 9093): string[] =>
  [`${port}/TCP`, `${port}/UDP`, `${httpPort}/TCP`].toSorted();

describe('chart: the carbon port', () => {
  it.each([
    ['helm-3', HELM_3, HELM_3],
    ['helm-4', {}, {}],
    ['helm-3-then-4', HELM_3, {}],
    ['released', RELEASED, HELM_3],
  ])('has both protocols once it is enabled or changed: %s', async (name, first, later) => {
    const { deploy } = await release(name);
    const service = { type: 'NodePort' };
    const { address } = await deploy({ service, carbon: { enabled: false } }, first);
    expect(await deploy({ service }, later)).toMatchObject({ address, ports: carbon(2003) });
    const moved = { service, carbon: { port: 2013 } };
    const changed = await deploy(moved, later);
    expect(changed).toMatchObject({ address, ports: carbon(2013) });
    expect(await deploy(moved, later)).toEqual(changed);
    const other = { ...moved, service: { ...service, port: 80 } };
    expect(await deploy(other, later)).toMatchObject({ ports: carbon(2013, 80) });
  });

  it.each([
    ['plain', {}],
    ['sharded', { shards: 1 }],
  ])('keeps its service through an upgrade from 0.2.0: %s', async (name, values) => {
    const { deploy } = await release(name);
    const { ports, uid } = await deploy(values, RELEASED);
    const upgraded = await deploy(values, HELM_3);
    expect(upgraded).toMatchObject({ ports, uid });
    expect(await deploy(values, HELM_3)).toEqual(upgraded);
  });

  it('of the relay has both protocols after a change', async () => {
    const { deploy } = await release('relay', `${NAME}-relay`);
    await deploy({ shards: 1 }, HELM_3);
    const { ports } = await deploy({ shards: 1, carbon: { port: 2013 } }, HELM_3);
    expect(ports).toEqual(['2013/TCP', '2013/UDP']);
  });

  it('of a load balancer is changed by the command that the chart names', async () => {
    const { deploy, namespace, route } = await release('balanced');
    const service = { type: 'LoadBalancer' };
    const { uid } = await deploy({ service }, HELM_3);
    const status = { loadBalancer: { ingress: [{ ip: '127.0.0.1' }] } };
    await kubernetes.call('PATCH', `${route}/status`, { status });
    const values = { service, carbon: { port: 2013 } };
    const { stderr } = await kubernetes.helmWith(
      HELM_3,
      namespace,
      values,
      'upgrade',
      '--no-hooks',
    );
    const [, patch = ''] = /kubectl .* --type=merge -p '(.*)'/.exec(stderr) ?? [];
    await kubernetes.call('PATCH', route, JSON.parse(patch) as object);
    expect(await deploy(values, HELM_3)).toMatchObject({ uid, ports: carbon(2013) });
  });
});
