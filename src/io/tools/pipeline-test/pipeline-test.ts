/** The model of a test for `tocsin test`: the inputs with their times, and the expected results. */

import type { ApplyConfig } from '#commands/config/config.ts';
import type { Ping } from '#commands/input/heartbeats.ts';
import type { IntakeRequest } from '#commands/input/intakes.ts';
import type { Labels } from '#commands/labels.ts';
import type { Matcher } from '#commands/matchers.ts';
import type { CauseKind } from '#commands/notifications/causes.ts';
import type { NOTIFY_REASONS, WITHHOLD_REASONS } from '#commands/notifications/decisions.ts';
import type { ConfiguredRule } from '#fold/sources/prometheus/definitions.ts';
import type { Samples } from './series-notation.ts';
import type { Span } from './test-times.ts';

/** One file of tests, with the configuration that they run on. */
export interface TestFile {
  /** The path of the file as the user wrote it. */
  readonly file: string;
  readonly config: ApplyConfig;
  readonly tests: readonly PipelineTest[];
}

/** One test. All times are in milliseconds, and every `atMs` counts from the start of the test. */
export interface PipelineTest {
  readonly name: string;
  /** The line of the test in its file. */
  readonly line: number;
  /** When the test starts, in epoch milliseconds. */
  readonly startAt: number;
  /** How long the test runs. */
  readonly endMs: number;
  /** The time between two samples of a series. */
  readonly intervalMs: number;
  /** Whether the pages of people are bundled, as in a cluster. False for a test that was recorded from a log without bundles. */
  readonly hasBundles: boolean;
  readonly series: readonly TestSeries[];
  readonly points: readonly TestPoint[];
  readonly alerts: readonly TestAlert[];
  readonly pings: readonly TestPing[];
  readonly intakes: readonly TestRequest[];
  readonly results: readonly TestResult[];
  readonly people: readonly UserAction[];
  readonly overrides: readonly TestOverride[];
  readonly receivers: readonly TestReceiver[];
  readonly expect: Expectations;
}

export interface TestSeries {
  readonly name: string;
  readonly samples: Samples;
}

/** A point whose timestamp may differ from the time of its arrival. */
export interface TestPoint {
  readonly series: string;
  readonly value: number;
  /** When the point arrives. */
  readonly atMs: number;
  /** The timestamp of the point. It is negative if it lies before the start of the test. */
  readonly timeMs: number;
  /** If true, the point replaces an earlier point with the same series and timestamp, as a polled point does. */
  readonly replaces: boolean;
}

/** An alert that is pushed, as Prometheus pushes alerts. */
export interface TestAlert {
  readonly atMs: number;
  /** How long the alert fires. Null means until the end of the test. */
  readonly forMs: number | null;
  readonly labels: Labels;
  readonly annotations: Labels;
}

export interface TestPing {
  readonly atMs: number;
  readonly ping: Ping;
}

/** A request to an intake, after its translation. */
export interface TestRequest {
  readonly atMs: number;
  readonly request: IntakeRequest;
}

/** What the query of a Prometheus rule returns during the span `at`: one sample, or an error. */
export interface TestResult extends ConfiguredRule {
  readonly at: Span;
  readonly labels: Labels;
  readonly value: number;
  readonly error: string | null;
}

/** An action of a user during a test. */
export type UserAction =
  | {
      /**
       * `ack` acknowledges the matching alerts that fire at `atMs`, and `escalate` takes their next step. `close` closes
       * the matching alerts of intakes. `note` writes `text` on the matching alerts, and `reassign` gives them to `to`.
       */
      readonly kind: 'silence' | 'ack' | 'escalate' | 'close' | 'note' | 'reassign';
      readonly atMs: number;
      /**
       * The duration. If it is null, a silence lasts until the end of the test, and an acknowledgement has no duration
       * of its own.
       */
      readonly forMs: number | null;
      readonly matchers: readonly Matcher[];
      readonly by: string;
      /** Present if an `ack` also takes over the alerts of other authors. */
      readonly take?: true;
      /** The text of a note, or the comment of another action. */
      readonly text?: string;
      readonly to?: string;
    }
  /**
   * `expire` ends the silences that have these matchers. `unack` withdraws the acknowledgements of the matching alerts.
   */
  | {
      readonly kind: 'expire' | 'unack';
      readonly atMs: number;
      readonly matchers: readonly Matcher[];
    };

/** An override of a schedule. Where two overlap, the override that was created later applies. */
export interface TestOverride {
  /** The name of the schedule, or `ABSENCES` for an absence. The only item of `people` is then the cover. */
  readonly schedule: string;
  /** Present only in an absence: who is away. */
  readonly away?: string;
  /** The people whom the override puts on call. The list may be empty. */
  readonly people: readonly string[];
  /** When the override begins. */
  readonly atMs: number;
  /** How long the override lasts. Null means until the end of the test. */
  readonly forMs: number | null;
  readonly createdMs: number;
  readonly cancelledMs: number | null;
}

/**
 * How a receiver behaves during a test. A receiver that the test does not list accepts every notification immediately.
 */
export interface TestReceiver {
  /** The name of the receiver, or the key of one of its integrations. */
  readonly name: string;
  readonly down: readonly Span[];
  /** How long the receiver takes to respond. */
  readonly latencyMs: number;
}

export interface Expectations {
  /** The expected notifications. If a receiver is named here, the list must have all of its notifications. */
  readonly pages: readonly ExpectedNotification[];
  /** Notifications that must not be sent. */
  readonly none: readonly ExpectedNotification[];
  readonly withheld: readonly ExpectedWithholding[];
}

/** A notification that a test expects or forbids. Fields that are null are not compared. */
export interface ExpectedNotification {
  /** The name of a receiver or a person, or the key of one integration. */
  readonly to: string | null;
  readonly at: Span;
  readonly reason: (typeof NOTIFY_REASONS)[number] | null;
  readonly firing: readonly AlertPattern[] | null;
  readonly resolved: readonly AlertPattern[] | null;
}

export interface ExpectedWithholding {
  readonly to: string | null;
  readonly at: Span;
  /** Why the notification is withheld: a kind of cause of muting, or the reason of the decision. */
  readonly by: CauseKind | (typeof WITHHOLD_REASONS)[number] | null;
  readonly alerts: readonly AlertPattern[] | null;
}

/** Selects alerts by name, or by matchers in braces. */
export interface AlertPattern {
  readonly text: string;
  readonly matchers: readonly Matcher[];
}
