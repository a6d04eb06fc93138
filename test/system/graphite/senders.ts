/** The real collectd and the real statsd. Both send to a carbon port on loopback, and are stopped after the test. */

import { spawn, type ChildProcess } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { createRequire } from 'node:module';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../support/ports.ts';
import { written } from '../blackbox/cluster/sharded.ts';
import { scratch } from '../blackbox/program.ts';

/**
 * Reports the load and the root file system of this machine under the name `host`. collectd sends only full buffers, so
 * it needs as many metrics as in real use, or its points would wait for several intervals.
 */
export async function startCollectd(
  host: string,
  seconds: number,
  port: number,
): Promise<ChildProcess> {
  const file = await written(`
Hostname "${host}"
FQDNLookup false
Interval ${seconds}
PluginDir "usr/lib/collectd"
TypesDB "usr/share/collectd/types.db"
BaseDir "${await scratch()}"
${['cpu', 'df', 'load', 'memory', 'processes', 'write_graphite'].map((name) => `LoadPlugin ${name}`).join('\n')}
<Plugin df>
  MountPoint "/"
</Plugin>
<Plugin write_graphite>
  <Node "relay">
    Host "127.0.0.1"
    Port "${port}"
    Prefix "collectd."
  </Node>
</Plugin>
`);
  return started('collectd', ['-f', '-C', file]);
}

/** Returns a function that sends lines to statsd. statsd leaves out a metric that got no line since the last flush. */
export async function startStatsd(
  seconds: number,
  graphitePort: number,
): Promise<(lines: readonly string[]) => void> {
  const [port = 0, managementPort = 0] = await freePorts(2);
  const settings = {
    address: '127.0.0.1',
    port,
    mgmt_address: '127.0.0.1',
    mgmt_port: managementPort,
    graphiteHost: '127.0.0.1',
    graphitePort,
    flushInterval: 1_000 * seconds,
    deleteIdleStats: true,
  };
  const require = createRequire(import.meta.url);
  const program = require.resolve('statsd/stats.js');
  // statsd calls `util.log`, which Node.js no longer has.
  const preload =
    "--import=data:text/javascript,import util from 'node:util'; util.log = console.log";
  started(process.execPath, [preload, program, await written(JSON.stringify(settings))]);
  const socket = createSocket('udp4').bind(0, '127.0.0.1');
  onTestFinished(() => void socket.close());
  return (lines) => socket.send(lines.join('\n'), port, '127.0.0.1');
}

function started(program: string, args: readonly string[]): ChildProcess {
  const child = spawn(program, args, { stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}
