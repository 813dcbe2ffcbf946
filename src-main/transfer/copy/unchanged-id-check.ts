// If the source's registry is not known, a copy leaves schema ids unchanged, and the target's consumers resolve them in their own registry.
// That is correct if both clusters share it, so a copy is rejected only if the target's registry shows that an id means something else.
import { refused } from '../../base/failures.ts'
import { FailureError } from '../../contract/failure.ts'
import { isNumberSize, type SchemaId, SchemaIdFinder } from '../../formats/decoders/schemas/schema-ids.ts'
import { matchesSchema } from '../../formats/decoders/schemas/schema-match.ts'
import { removeContext } from '../../formats/decoders/schemas/subject-relation.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { formatList } from '../../shared/text/lists.ts'
import { CandidateSchemas, copyWithoutSchemasHint } from './candidate-schemas.ts'
import type { CopyContext } from './copy-context.ts'

export class UnchangedIdCheck {
  readonly #context: CopyContext
  readonly #targetSchemas: CandidateSchemas
  readonly #idFinder: SchemaIdFinder
  /** After the registry has failed once, it gets no further requests, because each could wait for a timeout. */
  #registryProblem: string | undefined

  constructor(context: CopyContext) {
    this.#context = context
    this.#targetSchemas = new CandidateSchemas(context, 'target')
    this.#idFinder = new SchemaIdFinder(context.request.topic, this.#targetSchemas.find)
  }

  /** Throws REFUSED if the target's consumers would decode one of these records with the schema of an unrelated topic. */
  async assertNotMisread(records: readonly LogRecord[]): Promise<void> {
    if (this.#registryProblem === undefined) await this.#lookUp(records)
    if (this.#registryProblem !== undefined) return
    const { topic, to } = this.#context.request
    for (const record of records) this.#idFinder.observe(record)
    const misread = records.flatMap(it => this.#idFinder.find(it)).find(it => isMisread(it, [topic, to.topic]))
    if (misread === undefined) return
    const { id, subjects } = misread.source
    throw refused(
      `the ${misread.part}s have schema ID ${id}, which belongs to ${formatList([...new Set(subjects)])} in the target’s registry, so consumers there would misread them`,
      `Name the source’s schema registry, so that its schemas are copied too. ${copyWithoutSchemasHint}`,
      'SCHEMAS_UNAVAILABLE',
    )
  }

  notes(): string[] {
    if (this.#registryProblem === undefined) return []
    return [`It is not known whether the target’s consumers would misread the records: ${this.#registryProblem}.`]
  }

  async #lookUp(records: readonly LogRecord[]): Promise<void> {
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
