/**
 * The entry point of the worker thread in which a node reads configurations. The logic is in
 * src/io/daemon/app/config/config-thread.ts.
 */

import { parentPort } from 'node:worker_threads';
import { answerTo, type ConfigRequest } from '#daemon/app/config/config-answers.ts';

parentPort?.on('message', (request: ConfigRequest) => {
  void answerTo(request).then((answer) => parentPort?.postMessage(answer));
});
