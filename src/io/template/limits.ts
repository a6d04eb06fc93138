/**
 * The bounds of templates: they prevent templates from blocking the event loop or filling the
 * memory.
 */

export const TEMPLATE_LIMITS = {
  /** Characters of one source, some 0.4 µs each: the largest template files in use have some 60,000. */
  source: 262_144,
  /** Depth of actions and parentheses in a source, and of templates that call each other. */
  depth: 100,
  /** Steps of one rendering, each some 200 ns long. */
  steps: 1_000_000,
  /** All texts of one notification together, including second attempts with fewer alerts. */
  notification: { steps: 1_000_000, characters: 6_291_456 },
  /** Steps of the texts of one notification with all of its alerts. */
  notificationSteps: 400_000,
  /** Steps of each further text of a notification after that limit. */
  shortSteps: 10_000,
  /** Steps of a text that shows some of its alerts, because it took too many with all of them. */
  shownSteps: 200_000,
  /** All annotations of one alert of a check or a heartbeat together, and all route labels of one definition. */
  alert: { steps: 20_000, characters: 65_536 },
  /** All route labels that one notification has from the file. */
  routeLabels: { steps: 200_000, characters: 262_144 },
  /** All labels and annotations of a Prometheus rule together, for one sample. */
  ruleAlert: { steps: 400_000, characters: 1_048_576 },
  /** Steps of one annotation of a check; a web page shows many of them. */
  annotationSteps: 10_000,
  /** Steps of one label or annotation of a Prometheus rule, for one sample. */
  ruleSteps: 200_000,
  /** Different queries that the templates of one rule make in an evaluation, and the samples of all their answers. */
  ruleQueries: 1_000,
  ruleQuerySamples: 10_000,
  /** Characters of the output of one rendering. */
  output: 4_194_304,
  /** Texts whose parsed form is cached, and their characters: the parsed form can be a hundred times as large. */
  keptTexts: 1_024,
  keptCharacters: 262_144,
} as const;
