// If the source's registry is not known, a copy leaves schema ids unchanged, and the target's consumers resolve them in their own registry.
// That is correct if both clusters share it, so a copy is rejected only if the target's registry shows that an id means something else.
// An import also leaves ids unchanged, and warns by the same rule.
import { refused } from '../../base/failures.ts'
import { FailureError } from '../../contract/failure.ts'
import { isNumberSize, type SchemaId, SchemaIdFinder } from '../../formats/decoders/schemas/schema-ids.ts'
import { matchesSchema } from '../../formats/decoders/schemas/schema-match.ts'
import { removeContext } from '../../formats/decoders/schemas/subject-relation.ts'
import { formatList } from '../../shared/text/lists.ts'
import { CandidateSchemas, copyWithoutSchemasHint, type RecordBytes, type SchemaLookupContext } from './candidate-schemas.ts'

export class UnchangedIdCheck {
  readonly #context: SchemaLookupContext
  readonly #targetTopic: string
  readonly #targetSchemas: CandidateSchemas
  readonly #idFinder: SchemaIdFinder
  /** After the registry has failed once, it gets no further requests, because each could wait for a timeout. */
  #registryProblem: string | undefined

  /** `context` has the target's registry. */
  constructor(context: SchemaLookupContext, targetTopic: string) {
    this.#targetTopic = targetTopic
    this.#context = context
    this.#targetSchemas = new CandidateSchemas(context, 'target')
    this.#idFinder = new SchemaIdFinder(context.topic, this.#targetSchemas.find)
  }

  /** Throws REFUSED if the target's consumers would decode one of these records with the schema of an unrelated topic. */
  async assertNotMisread(records: readonly RecordBytes[]): Promise<void> {
    const problem = await this.describeMisreading(records)
    if (problem === undefined) return
    throw refused(
      `the ${problem}`,
      `Name the source’s schema registry, so that its schemas are copied too. ${copyWithoutSchemasHint}`,
      'SCHEMAS_UNAVAILABLE',
    )
  }

  /** Says which id the target's consumers would misread, if any, in a text that completes "the …". */
  async describeMisreading(records: readonly RecordBytes[]): Promise<string | undefined> {
    if (this.#registryProblem === undefined) await this.#lookUp(records)
    if (this.#registryProblem !== undefined) return undefined
    for (const record of records) this.#idFinder.observe(record)
    const topics = [this.#context.topic, this.#targetTopic]
    const misread = records.flatMap(it => this.#idFinder.find(it)).find(it => isMisread(it, topics))
    if (misread === undefined) return undefined
    const { id, subjects } = misread.source
    return `${misread.part}s have schema ID ${id}, which belongs to ${formatList([...new Set(subjects)])} in the target’s registry, so consumers there would misread them`
  }

  notes(): string[] {
    if (this.#registryProblem === undefined) return []
    return [`It is not known whether the target’s consumers would misread the records: ${this.#registryProblem}.`]
  }

  async #lookUp(records: readonly RecordBytes[]): Promise<void> {
    try {
      await this.#targetSchemas.lookUp(records)
    } catch (error) {
      this.#context.signal.throwIfAborted()
      if (!(error instanceof FailureError)) throw error
      this.#registryProblem = error.failure.message
    }
  }
}

function isMisread({ part, bytes, framing, source: { subjects, built } }: SchemaId, topics: readonly string[]): boolean {
  // A GUID names the same schema in every registry.
  if (framing.id.kind === 'guid' || !belongsToOtherTopics(subjects, topics)) return false
  // The finder accepts an id in a header without decoding the bytes.
  if (framing.isInHeaders) return matchesSchema({ bytes, framing, schema: built })
  // If a topic has few numeric keys, all of them may match a schema by chance.
  return part === 'value' || !isNumberSize(bytes.length)
}

/** Mirrors and dead-letter topics have their origin in their name, so `orders-value` may belong to `prod.orders` or `orders.DLT`. */
export function belongsToOtherTopics(subjects: readonly string[], topics: readonly string[]): boolean {
  const isOfOtherTopic = (subject: string) => {
    const subjectTopic = /^(.+)-(?:key|value)$/.exec(removeContext(subject))?.[1]
    return subjectTopic !== undefined && topics.every(topic => !topic.includes(subjectTopic))
  }
  return subjects.length > 0 && subjects.every(isOfOtherTopic)
}
