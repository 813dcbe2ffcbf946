// Decides once for an input, such as a file, a pipe or a typed record, whether it is in Avro's JSON encoding. If it is, its keys and values
// are converted to our notation before they reach the write check.
import { isUtf8 } from 'node:buffer'
import type { Batches } from '../../base/batches.ts'
import { decodeUtf8 } from '../../base/files/utf8-text.ts'
import { FailureError } from '../../contract/failure.ts'
import { readAvro } from '../../formats/decoders/avro/avro.ts'
import { parsePrintedAvro } from '../../formats/decoders/avro/avro-json.ts'
import {
  dependsOnNotation,
  findNotationEvidence,
  isAmbiguous,
  mayShowAvroJson,
  type NotationEvidence,
  tryEncoding,
} from '../../formats/decoders/avro/avro-notation.ts'
import type { AvroType } from '../../formats/decoders/avro/avro-type.ts'
import { writeAvro } from '../../formats/decoders/avro/avro-write.ts'
import { DecodeError, describeDecodeError } from '../../formats/decoders/decoder.ts'
import { recordParts } from '../../formats/decoders/schemas/schema-ids.ts'
import { parseRegisteredAvro } from '../../formats/decoders/schemas/schemas.ts'
import type { LoadedEncoding } from './write-check/encoding-loader.ts'
import { Rejection } from './write-check/rejection.ts'
import type { TextRecord, TopicEncoder } from './write-check/topic-encoder.ts'
import type { WriteCheck } from './write-check/write-check.ts'

type Part = 'key' | 'value'
type InputRecord = Pick<TextRecord, Part | 'envelopes'>

interface NotationOptions {
  /** The user's choice. Default: the input decides. */
  readonly isAvroJson?: boolean | undefined
  readonly encode?: boolean | undefined
  /** The subjects that the user has chosen instead of the topic's. */
  readonly subjects?: Readonly<Partial<Record<Part, string | undefined>>>
}

export class InputNotation {
  /** The schemas that a part may have, in the order in which they are tried. Empty if the notation makes no difference. */
  readonly #types: Readonly<Record<Part, readonly AvroType[]>>
  readonly #parts: readonly Part[]
  readonly #isChosen: boolean
  #isAvroJson: boolean | undefined
  /** Whether the input has shown signs of Avro's JSON encoding that prove nothing. */
  #mayBeAvroJson = false

  private constructor(types: Readonly<Record<Part, readonly AvroType[]>>, isAvroJson: boolean | undefined) {
    this.#types = types
    this.#parts = recordParts.filter(part => types[part].length > 0)
    this.#isChosen = isAvroJson !== undefined
    this.#isAvroJson = isAvroJson
  }

  static async open(check: WriteCheck, { isAvroJson, encode, subjects }: NotationOptions): Promise<InputNotation> {
    const load = async (part: Part) => (encode === false ? [] : await loadTypes(check.encoders[part], subjects?.[part]))
    const [key, value] = await Promise.all([load('key'), load('value')])
    return new InputNotation({ key, value }, isAvroJson)
  }

  get isAvroJson(): boolean {
    return this.#isAvroJson === true && this.#parts.length > 0
  }

  get #isOpen(): boolean {
    return this.#isAvroJson === undefined && this.#parts.length > 0
  }

  /** Reads a file up to the first record that settles its notation, or up to an invalid line, which the import will report. */
  async survey(
    file: { batches(): Batches<{ readonly record: InputRecord; readonly bytes: number }> },
    { bytesMax = Number.POSITIVE_INFINITY, signal }: { readonly bytesMax?: number | undefined; readonly signal: AbortSignal },
  ): Promise<void> {
    if (!this.#isOpen) return
    try {
      for await (const batch of file.batches()) {
        signal.throwIfAborted()
        for (const { record, bytes } of batch) {
          this.observe(record)
          if (!this.#isOpen || bytes > bytesMax) return
        }
      }
      if (!this.#mayBeAvroJson) this.#isAvroJson = false
    } catch (error) {
      if (signal.aborted || !(error instanceof FailureError)) throw error
    }
  }

  /** Passes the records of a pipe on, after all those that have arrived together have been observed. */
  async *observeBatches<Read extends { readonly record: InputRecord }>(batches: Batches<Read>): Batches<Read> {
    for await (const batch of batches) {
      if (!this.#isOpen) {
        yield batch
        continue
      }
      const reads: Read[] = []
      try {
        for (const read of batch) {
          this.observe(read.record)
          reads.push(read)
        }
      } finally {
        // The records before an invalid line are still written.
        yield reads
      }
    }
  }

  /** Gathers evidence. Call it for all records that are at hand before converting the first. */
  observe(record: InputRecord): void {
    for (const part of this.#parts) {
      const bytes = record[part]
      if (!this.#isOpen || bytes === null) continue
      const isOwn = isOwnLine(record, part) || bytes[0] === 0 || !isUtf8(bytes)
      const evidence = isOwn ? ownEvidence : this.#findEvidence(part, decodeUtf8(bytes))
      if (evidence?.fits === 'own' || evidence?.fits === 'avro') this.#isAvroJson = evidence.fits === 'avro'
      this.#mayBeAvroJson ||= evidence?.hasTags === true || evidence?.fits === 'avro-or-typo'
    }
  }

  /** Returns the record in our notation. Throws if the user has to choose the notation, because skipping the record would not settle it. */
  convert<Input extends InputRecord>(record: Input, line?: number): Input | Rejection {
    let converted = record
    for (const part of this.#parts) {
      const bytes = record[part]
      // Bytes with a schema id are no text.
      if (bytes === null || bytes[0] === 0) continue
      const text = decodeUtf8(bytes)
      const result = isOwnLine(record, part) ? this.#clarify(part, text) : this.#convertText(part, text, line)
      if (result instanceof Rejection) return result
      if (result !== text) converted = { ...converted, [part]: Buffer.from(result) }
    }
    return converted
  }

  #convertText(part: Part, text: string, line: number | undefined): string | Rejection {
    if (this.#isAvroJson === true) return this.#convertAvroJson(part, text, line)
    if (this.#isChosen) return this.#clarify(part, text)
    const isSettled = this.#isAvroJson === false
    if (isSettled && !this.#mayShowAvroJson(part, text)) return text
    const evidence = this.#findEvidence(part, text)
    if (evidence === undefined || evidence.fits === 'same') return text
    if (evidence.fits === 'avro')
      throw createAmbiguity(
        part,
        line,
        'is in Avro’s JSON encoding, so check the decimals and bytes of the earlier lines, which were read as plain JSON',
      )
    if (isAmbiguous(evidence) || (!isSettled && this.#mayBeAvroJson))
      throw createAmbiguity(part, line, `has an ambiguous notation: ${evidence.example}`)
    this.#isAvroJson = false
    return text
  }

  #convertAvroJson(part: Part, text: string, line: number | undefined): string | Rejection {
    let firstError: DecodeError | undefined
    for (const type of this.#types[part])
      try {
        return readAvro(type, parsePrintedAvro(type, text).binary)
      } catch (error) {
        if (!(error instanceof DecodeError)) throw error
        firstError ??= error
      }
    const problem = describeDecodeError(firstError as DecodeError)
    if (!this.#isChosen && this.#findEvidence(part, text)?.fits === 'own')
      throw createAmbiguity(part, line, `is plain JSON, but the input began in Avro’s JSON encoding: ${problem}`)
    return new Rejection('poison', `the ${part} does not match its schema in Avro’s JSON encoding`, {
      part,
      problem: `the ${part} does not match its schema in Avro’s JSON encoding: ${problem}`,
    })
  }

  /** Rewrites a text that is known to be in our notation, if the encoder would reject it as ambiguous. */
  #clarify(part: Part, text: string): string {
    if (!this.#mayShowAvroJson(part, text)) return text
    const type = this.#types[part].find(it => tryEncoding(() => writeAvro(it, text)) instanceof Uint8Array)
    return type !== undefined && isAmbiguous(findNotationEvidence(type, text)) ? readAvro(type, writeAvro(type, text)) : text
  }

  #mayShowAvroJson(part: Part, text: string): boolean {
    return this.#types[part].some(type => mayShowAvroJson(type, text))
  }

  #findEvidence(part: Part, text: string): NotationEvidence | undefined {
    for (const type of this.#types[part]) {
      const evidence = findNotationEvidence(type, text)
      if (evidence !== undefined) return evidence
    }
    return undefined
  }
}

const ownEvidence: NotationEvidence = { fits: 'own', hasTags: false, example: '' }

/** Only our lines name their schema. */
const isOwnLine = ({ envelopes }: InputRecord, part: Part): boolean =>
  envelopes?.[part] !== undefined || envelopes?.alternatives?.[part] !== undefined

const createAmbiguity = (part: Part, line: number | undefined, problem: string): FailureError =>
  new FailureError({
    code: 'BAD_INPUT',
    reason: 'AMBIGUOUS_NOTATION',
    message: `the ${part}${line === undefined ? '' : ` in line ${line}`} ${problem}`,
    hint: line === undefined ? 'Write decimals as numbers, and union values without their type.' : 'Choose the notation.',
  })

const listAvroTypes = ({ schema }: LoadedEncoding): AvroType[] => (schema?.type === 'AVRO' ? [parseRegisteredAvro(schema)] : [])

/** A schema that cannot be loaded is left to the write check, which reports it. */
async function loadTypes(encoder: TopicEncoder, subject: string | undefined): Promise<AvroType[]> {
  try {
    const current = (await encoder.loadCurrent(subject)).flatMap(listAvroTypes)
    if (!current.some(dependsOnNotation)) return []
    if (subject !== undefined) return current
    const types: AvroType[] = []
    for await (const candidate of encoder.loadCandidates()) types.push(...listAvroTypes(candidate))
    return types
  } catch (error) {
    if (error instanceof FailureError) return []
    throw error
  }
}

interface TypedText {
  readonly text?: string | null | undefined
  readonly encoding?: string | undefined
  readonly subject?: string | undefined
  readonly isBase64?: boolean | undefined
}

type TypedRequest = Omit<NotationOptions, 'subjects'> & Readonly<Record<Part, TypedText | null>>

/** A template gives no evidence, because its placeholders would be taken for bytes. */
function findJsonText(typed: TypedText | null, { isAvroJson }: NotationOptions): Uint8Array | null {
  const { text, encoding = 'text', isBase64 = false } = typed ?? {}
  const isEncodable = !isBase64 && ['text', 'json', 'registry'].includes(encoding)
  if (!isEncodable || typeof text !== 'string' || !/^\s*[[{"]/.test(text)) return null
  return isAvroJson === undefined && text.includes('{{') ? null : Buffer.from(text)
}

/** Returns the request with its key and value in our notation. */
export async function convertTypedRecord<Request extends TypedRequest>(check: WriteCheck, request: Request): Promise<Request> {
  const record = { key: findJsonText(request.key, request), value: findJsonText(request.value, request) }
  if (record.key === null && record.value === null) return request
  const subjects = { key: request.key?.subject, value: request.value?.subject }
  const notation = await InputNotation.open(check, { ...request, subjects })
  notation.observe(record)
  const converted = notation.convert(record)
  if (converted instanceof Rejection) throw converted.toError()
  const withText = (part: Part) => {
    const bytes = converted[part]
    return bytes === null || bytes === record[part] ? request[part] : { ...request[part], text: decodeUtf8(bytes) }
  }
  return { ...request, key: withText('key'), value: withText('value') }
}

/** Leaves a record that cannot be converted to the write check, which warns about it, and writes it as it is once that is confirmed. */
export const tryConvertTypedRecord = <Request extends TypedRequest>(check: WriteCheck, request: Request): Promise<Request> =>
  convertTypedRecord(check, request).catch((error: unknown) => {
    if (error instanceof FailureError) return request
    throw error
  })
