// An explanation states why Kafka, working as configured, does something that people often ask about. Unlike a finding, it reports no
// misbehaviour, so it has no level, never becomes a verdict and fails no test.

/** Why does a consumer get nothing? Why do records arrive twice, late or out of order? Why is a record still here? */
export const everydayQuestions = ['nothing', 'twice', 'late', 'out-of-order', 'still-here'] as const
export type EverydayQuestion = (typeof everydayQuestions)[number]

export interface Explanation {
  /** The kind of explanation, such as `idle-member`. */
  readonly id: string
  readonly question: EverydayQuestion
  /** One sentence, with the names and values of this cluster. */
  readonly sentence: string
  /** The setting or API that decides it, in the client library's own spelling if that is known. */
  readonly setting: string
  /** The closest lab, as in the URL of its page: the name of an experiment, `producer` or `consumer`. */
  readonly lab: string
  /** True if its effect has been observed and is likely to surprise. The others are shown only to someone who asks the question. */
  readonly isNotable: boolean
  readonly clients: readonly string[]
  readonly groups: readonly string[]
  readonly topics: readonly string[]
}

export const observationIds = [
  'no-producer',
  'producers-unknown',
  'sent-nothing',
  'sent-some',
  'never-joined',
  'empty-subscription',
  'not-fetching',
  'not-committing',
  'stayed-away',
  'no-output',
  'consuming',
  'no-delay',
] as const
export type ObservationId = (typeof observationIds)[number]

/** A common cause inside a client, which the brokers can neither confirm nor rule out. */
export interface Suspect {
  readonly id: string
  readonly cause: string
  /** A literal part of the library's log line or error. Absent if it has none, or if the library is unknown. */
  readonly logLine?: string
  readonly check: string
}

/** What the brokers have seen, as the answer to a question for which they have seen no cause. It does not mean that anything is wrong. */
export interface Observation extends Pick<Explanation, 'sentence' | 'clients' | 'groups' | 'topics'> {
  readonly id: ObservationId
  readonly questions: readonly EverydayQuestion[]
  readonly library: string | null
  /** The most common first. Empty for a healthy group. */
  readonly suspects: readonly Suspect[]
}

export interface Explanations {
  /** The notable ones first. */
  readonly explanations: readonly Explanation[]
  /** Only for a group or a topic. */
  readonly observations?: readonly Observation[]
  /** What could not be checked, such as the settings of a remote cluster's clients. One sentence each. */
  readonly missing: readonly string[]
}
