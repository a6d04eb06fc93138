/** Lists the sequences of Kubernetes operations that the rollout tests apply to a cluster. */

export type Step =
  /** Changes the number of replicas, and with it the list of every pod. */
  | { readonly kind: 'scale'; readonly replicas: number }
  /** Replaces every pod, as a new image does. If `label` is given, the new pods get it as their `--cluster.label`. */
  | { readonly kind: 'roll'; readonly label?: string }
  /** Kills every pod with `kill -9`, and then acts like `scale`. */
  | { readonly kind: 'outage'; readonly replicas: number }
  /** Kills all pods except the first with `kill -9`. They return with empty disks. */
  | { readonly kind: 'loseDisks' };

export interface Sequence {
  readonly replicas: number;
  /** Whether pods have persistent volumes. Otherwise a pod loses its disk when it is deleted. */
  readonly hasVolumes: boolean;
  readonly steps: readonly Step[];
  /** Whether the sequence needs a recovery or a merge even without faults. */
  readonly reports: boolean;
  /** The `--cluster.label` with which the pods begin. */
  readonly label?: string;
  /** If set, a second installation with this label runs too, and each operation swaps a DNS name with it. */
  readonly neighbourLabel?: string;
}

const ROLL: Step = { kind: 'roll' };

function scale(replicas: number): Step {
  return { kind: 'scale', replicas };
}

const ROLLING_3 = { replicas: 3, hasVolumes: false, steps: [ROLL], reports: false } as const;

export const SEQUENCES = {
  'rolling on emptyDir, 3': ROLLING_3,
  'rolling on emptyDir, 2': { replicas: 2, hasVolumes: false, steps: [ROLL, ROLL], reports: false },
  'rolling with volumes, 3': { replicas: 3, hasVolumes: true, steps: [ROLL], reports: false },
  'rolling with volumes, 2': { replicas: 2, hasVolumes: true, steps: [ROLL], reports: false },
  '1 to 3': { replicas: 1, hasVolumes: true, steps: [scale(3)], reports: true },
  '3 to 1': { replicas: 3, hasVolumes: true, steps: [scale(1)], reports: true },
  '3 to 1 to 3': { replicas: 3, hasVolumes: true, steps: [scale(1), scale(3)], reports: true },
  '3 to 2': { replicas: 3, hasVolumes: true, steps: [scale(2)], reports: false },
  '3 to 2 on emptyDir': { replicas: 3, hasVolumes: false, steps: [scale(2)], reports: false },
  '3 to 5': { replicas: 3, hasVolumes: true, steps: [scale(5)], reports: false },
  '5 to 3': { replicas: 5, hasVolumes: true, steps: [scale(3)], reports: false },
  '5 to 3 on emptyDir': { replicas: 5, hasVolumes: false, steps: [scale(3)], reports: false },
  '5 killed, 3 return': {
    replicas: 5,
    hasVolumes: true,
    steps: [{ kind: 'outage', replicas: 3 }],
    reports: false,
  },
  'two of three disks lost': {
    replicas: 3,
    hasVolumes: true,
    steps: [{ kind: 'loseDisks' }, scale(1), scale(3)],
    reports: true,
  },
  'crossed names, two labels': { ...ROLLING_3, label: 'a', neighbourLabel: 'b' },
  'crossed names, no label': { ...ROLLING_3, hasVolumes: true, neighbourLabel: '' },
  'a label is added on emptyDir': { ...ROLLING_3, steps: [{ kind: 'roll', label: 'a' }] },
  'the label is changed with volumes': {
    ...ROLLING_3,
    hasVolumes: true,
    label: 'a',
    steps: [{ kind: 'roll', label: 'b' }],
  },
} as const satisfies Readonly<Record<string, Sequence>>;

export type SequenceName = keyof typeof SEQUENCES;
