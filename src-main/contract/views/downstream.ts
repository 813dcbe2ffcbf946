import type { Verdict } from './findings.ts'
import type { RecordRow } from './records.ts'

/**
 * The result of following a record downstream: from its topic, through its consumers, to the topics that they produce to. Records are
 * matched by a link, which is a value that they share, such as the key, a trace id or a field.
 */
export interface Downstream {
  /** Null if the record is gone, or has no value to follow. `field` is null for the trace id. */
  readonly link: { readonly field: string | null; readonly value: string } | null
  /** One sentence, which names the first topic that lacks the record if there is one. */
  readonly summary: string
  readonly tone: Verdict['tone']
  /** Breadth first, so the nearest topics come first. */
  readonly hops: readonly DownstreamHop[]
}

/** One step downstream: `consumer` consumes the topic `from`, and produces to `topic`. */
export interface DownstreamHop {
  readonly from: string
  /** The group that consumes `from`, or the client id of a consumer without a group. */
  readonly consumer: string
  /** A topic that the consumer produces to. Null if none is known, which does not mean that there is none. */
  readonly topic: string | null
  /**
   * - `found`: `topic` has a committed record with the link, and no other source record with that link was found.
   * - `missing`: a complete search found no match in any output of the consumer, although the group has committed past the record and
   *   neighbouring records do appear in `topic`.
   * - `pending`: the match is in an open transaction, or there is none yet and the group has not committed past the record.
   * - `unknown`: anything else. `text` has the reason.
   */
  readonly outcome: 'found' | 'missing' | 'pending' | 'unknown'
  /** One sentence. */
  readonly text: string
  /** The matches in `topic`: a few aborted ones, followed by the first committed one, or else the first in an open transaction. */
  readonly rows: readonly RecordRow[]
}
