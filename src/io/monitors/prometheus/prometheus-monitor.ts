/** Evaluates the groups of Prometheus rule files against a Prometheus-compatible endpoint. */

import { NEVER } from 'rxjs';
import type { MonitorType } from '../monitor-type.ts';
import { prometheusSchema } from './schema.ts';

export const prometheusMonitor: MonitorType = { schema: prometheusSchema, run: () => NEVER };
