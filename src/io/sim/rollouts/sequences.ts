/** What an operator of Kubernetes does to a cluster, as lists of steps. */

export type Step =
  /** Changes the number of replicas, and with it the list of every pod. */
  | { readonly kind: 'scale'; readonly replicas: number }
  /** Replaces every pod, as a new image does. */
  | { readonly kind: 'roll' }
  /** `kill -9` of every pod, and then the same as `scale`. */
  | { readonly kind: 'outage'; readonly replicas: number }
  /** `kill -9` of all pods but the first, which return with empty disks. */
  | { readonly kind: 'loseDisks' };

export interface Sequence {
  readonly replicas: number;
  /** Otherwise a pod loses its disk when it is deleted. */
  readonly hasVolumes: boolean;
  readonly steps: readonly Step[];
  /** Whether it needs a recovery or a merge even without faults. */
  readonly reports: boolean;
}

const ROLL: Step = { kind: 'roll' };

function scale(replicas: number): Step {
  return { kind: 'scale', replicas };
}

export const SEQUENCES = {
  'rolling on emptyDir, 3': { replicas: 3, hasVolumes: false, steps: [ROLL], reports: false },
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
} as const satisfies Readonly<Record<string, Sequence>>;

export type SequenceName = keyof typeof SEQUENCES;
