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
  /** Steps of all texts of one notification. */
  notificationSteps: 400_000,
  /** Steps of each further text of a notification after that limit. */
  shortSteps: 10_000,
  /** Steps of a text that shows some of its alerts, because it took too many with all of them. */
  shownSteps: 200_000,
  /** Steps of one annotation of a check; a web page shows many of them. */
  annotationSteps: 10_000,
  /** Steps of one label or annotation of a Prometheus rule, for one sample. */
  ruleSteps: 200_000,
  /** Different queries that the templates of one rule make in an evaluation, and the samples of all their answers. */
  ruleQueries: 1_000,
  ruleQuerySamples: 10_000,
  /** Characters of the output of one rendering. */
  output: 4_194_304,
  /** Texts whose parsed form is cached. */
  keptTexts: 512,
} as const;
