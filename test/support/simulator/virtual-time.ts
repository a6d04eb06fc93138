/**
 * Keeps the time of a simulation and runs its tasks. It knows nothing of nodes or wall clocks, and never waits for real
 * time.
 *
 * Tasks run one at a time, ordered by their time and then by the order in which they were scheduled. All promise
 * callbacks that follow from a task run before the next task. The same tasks give the same run. An endless loop of
 * tasks throws an error that names these tasks.
 */

/** The most tasks that may run at one instant. More are treated as an endless loop. */
const TASKS_AT_ONE_INSTANT_MAX = 10_000;
/** The error for an endless loop shows where this many of the last tasks were scheduled. */
const TRACE_LENGTH = 8;
/** After this many tasks, the real event loop gets a turn, to report rejections and to collect garbage. */
const TASKS_BETWEEN_TURNS = 1_000;

interface Task {
  readonly at: number;
  readonly sequence: number;
  readonly run: () => void;
  /** The stack trace of the code that scheduled the task. It is recorded only when an endless loop is suspected. */
  readonly setBy: string | undefined;
  isCancelled: boolean;
}

export class VirtualTime {
  #nowMs = 0;
  #sequence = 0;
  /** The pending tasks, as a binary min-heap by time and sequence. */
  readonly #tasks: Task[] = [];
  #tasksRun = 0;
  #tasksAtInstant = 0;
  readonly #trace: string[] = [];
  /** A callback to run after the current task and all its promise callbacks. */
  #whenDone: (() => void) | null = null;

  /** The milliseconds since the simulation began. The value never decreases. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** How many tasks have run so far. */
  get tasksRun(): number {
    return this.#tasksRun;
  }

  /** Runs `run` once after `delayMs`, where 0 means later in this instant. Returns a function that cancels the task. */
  after(delayMs: number, run: () => void): () => void {
    if (!(delayMs >= 0)) throw new RangeError(`a task cannot be ${delayMs} ms ahead`);
    const task: Task = {
      at: this.#nowMs + delayMs,
      sequence: this.#sequence++,
      run,
      setBy: this.#isSuspicious() ? new Error('set here').stack : undefined,
      isCancelled: false,
    };
    this.#push(task);
    return () => {
      task.isCancelled = true;
    };
  }

  /** Runs `callback` after the current task and all its promise callbacks. Call it from within a task. */
  whenDone(callback: () => void): void {
    this.#whenDone = callback;
  }

  /** Lets time pass up to `untilMs`, and runs the tasks that become due. */
  async runUntil(untilMs: number): Promise<void> {
    await settle();
    while (this.#nextAt() <= untilMs) await this.runOne();
    this.#moveTo(Math.max(this.#nowMs, untilMs));
  }

  /** Lets this much time pass. */
  run(ms: number): Promise<void> {
    return this.runUntil(this.#nowMs + ms);
  }

  /**
   * Lets time pass until a promise settles, and returns its result. Throws if the promise is still pending when no task
   * is left, or after `limitMs`.
   */
  async until<T>(promise: Promise<T>, limitMs = 600_000): Promise<T> {
    let isPending = true;
    const settled = (): void => {
      isPending = false;
    };
    promise.then(settled, settled);
    const endMs = this.#nowMs + limitMs;
    await settle();
    while (isPending) {
      if (this.#nextAt() > endMs) {
        throw new Error(`at ${this.#nowMs} ms a promise still waits, and nothing will settle it`);
      }
      await this.runOne();
    }
    return promise;
  }

  /** Runs the next task and all its promise callbacks. */
  async runOne(): Promise<void> {
    this.#runNext();
    await settle();
    this.#endTask();
  }

  /**
   * Lets time pass until `untilMs`, or until `isOver` returns true after a task. Returns true if `isOver` ended the
   * wait. Unlike {@link runUntil}, it does not await a promise for each task.
   */
  async runWhile(untilMs: number, isOver: () => boolean): Promise<boolean> {
    await settle();
    const wasOver = await new Promise<boolean>((resolve, reject) => {
      const next = (): void => {
        try {
          this.#endTask();
          if (isOver()) resolve(true);
          else if (this.#nextAt() > untilMs) resolve(false);
          else {
            this.#runNext();
            if (this.#tasksRun % TASKS_BETWEEN_TURNS === 0) setImmediate(next);
            else whenSettled(next);
          }
        } catch (error) {
          reject(error);
        }
      };
      next();
    });
    if (!wasOver) this.#moveTo(Math.max(this.#nowMs, untilMs));
    return wasOver;
  }

  #runNext(): void {
    const task = this.#pop();
    if (task === undefined) throw new Error(`at ${this.#nowMs} ms nothing is left to happen`);
    if (task.isCancelled) return;
    this.#moveTo(task.at);
    this.#tasksAtInstant++;
    this.#tasksRun++;
    if (task.setBy !== undefined) this.#trace.push(task.setBy);
    if (this.#tasksAtInstant > TASKS_AT_ONE_INSTANT_MAX) throw this.#endlessLoopError();
    task.run();
  }

  #endTask(): void {
    const callback = this.#whenDone;
    this.#whenDone = null;
    callback?.();
  }

  /** Returns the time of the next task, or Infinity if there is none. */
  #nextAt(): number {
    while (this.#tasks[0]?.isCancelled === true) this.#pop();
    return this.#tasks[0]?.at ?? Infinity;
  }

  #moveTo(ms: number): void {
    if (ms === this.#nowMs) return;
    this.#nowMs = ms;
    this.#tasksAtInstant = 0;
    this.#trace.length = 0;
  }

  #isSuspicious(): boolean {
    return this.#tasksAtInstant > TASKS_AT_ONE_INSTANT_MAX - TRACE_LENGTH;
  }

  #endlessLoopError(): Error {
    return new Error(
      `over ${TASKS_AT_ONE_INSTANT_MAX} tasks ran at ${this.#nowMs} ms. The last were\n` +
        this.#trace.join('\n'),
    );
  }

  #push(task: Task): void {
    const tasks = this.#tasks;
    let index = tasks.length;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = tasks[parent];
      if (above === undefined || isBefore(above, task)) break;
      tasks[index] = above;
      index = parent;
    }
    tasks[index] = task;
  }

  #pop(): Task | undefined {
    const tasks = this.#tasks;
    const [first] = tasks;
    const last = tasks.pop();
    if (first === undefined || last === undefined || first === last) return first;
    let index = 0;
    for (;;) {
      const left = 2 * index + 1;
      const right = tasks[left + 1];
      let child = tasks[left];
      let childIndex = left;
      if (child === undefined) break;
      if (right !== undefined && isBefore(right, child)) {
        child = right;
        childIndex = left + 1;
      }
      if (isBefore(last, child)) break;
      tasks[index] = child;
      index = childIndex;
    }
    tasks[index] = last;
    return first;
  }
}

function isBefore(a: Task, b: Task): boolean {
  return a.at === b.at ? a.sequence < b.sequence : a.at < b.at;
}

/** Resolves once all pending promise callbacks have run. */
function settle(): Promise<void> {
  return new Promise(whenSettled);
}

/**
 * Calls `next` once all pending promise callbacks have run. A callback that a microtask passes to `nextTick` runs only
 * after all microtasks, including microtasks that are queued later. Unlike `setImmediate`, it makes no system call.
 *
 * This is correct as long as nothing in the simulation does real I/O or uses `nextTick` itself. Disks and networks must
 * answer through a task, because an endless chain of promises would never give way.
 */
function whenSettled(next: () => void): void {
  void Promise.resolve().then(() => process.nextTick(next));
}
