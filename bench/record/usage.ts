/** Loaded into a measured process. When the process exits, this writes its resource usage to file descriptor 3. */

import { writeSync } from 'node:fs';

process.on('exit', () => {
  const { maxRSS, systemCPUTime, userCPUTime } = process.resourceUsage();
  const usage = { cpuSeconds: (systemCPUTime + userCPUTime) / 1e6, peakMb: maxRSS / 1_024 };
  writeSync(3, JSON.stringify(usage));
});
