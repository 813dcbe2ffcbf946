// Bare Avro names no schema. Its topic often has a subject anyway, because another tool has registered the schema.
import { oncePer } from '../../../base/once.ts'
import type { FormatHint } from '../../../contract/views/records.ts'
import { DecodeError, type Decoder } from '../decoder.ts'
import { versionKey } from '../schemas/schema-keys.ts'
import { isSchema, parseRegisteredAvro, type RegisteredSchema, type Schemas } from '../schemas/schemas.ts'
import { structuredDecoder } from '../structured.ts'
import { locateAvroFields, readAvro } from './avro.ts'

/** How many of a subject's newest versions are tried. */
const versionsMax = 20
/** The subject is offered on the evidence of this many values. */
const sampleMax = 16

/** The subject that is named after a topic's keys or values. */
export class TopicSubject {
  readonly #schemas: Schemas | undefined
  readonly #part: 'key' | 'value'
  readonly #name: string
  #sampled = 0
  #readable = 0
  #hint: FormatHint | undefined

  constructor(schemas: Schemas | undefined, topic: string, part: 'key' | 'value') {
    this.#schemas = schemas
    this.#part = part
    this.#name = `${topic}-${part}`
  }

  /** Offers the subject, if it reads most of the sampled values. */
  get hint(): FormatHint | undefined {
    return this.#hint
  }

  get isSampling(): boolean {
    return this.#schemas !== undefined && this.#sampled < sampleMax
  }

  /** Takes values that no other format explains. */
  async sample(values: readonly Uint8Array[]): Promise<void> {
    const taken = values.slice(0, sampleMax - this.#sampled)
    if (taken.length === 0) return
    this.#sampled += taken.length
    await this.load(taken)
    this.#readable += taken.filter(bytes => canRead(this.findDecoder(bytes), bytes)).length
    const text = `The ${this.#part}s have no schema id, but match the Avro subject ${this.#name}.`
    const readsMost = this.#readable * 2 >= this.#sampled
    this.#hint = readsMost ? { part: this.#part, text, current: 'hex', choices: ['subject'] } : undefined
  }

  /** Loads the latest version, and earlier ones only if a value needs them. */
  async load(values: readonly Uint8Array[]): Promise<void> {
    if (values.length === 0) return
    await this.#schemas?.load([versionKey(this.#name, 'latest')])
    const latest = this.#schemas?.get(versionKey(this.#name, 'latest'))
    if (!isSchema(latest) || latest.type !== 'AVRO') return
    const earlier = this.#listEarlierKeys(latest)
    if (earlier.length > 0 && !values.every(bytes => canRead(toDecoder(latest), bytes))) await this.#schemas?.load(earlier)
  }

  /** The newest version that reads all bytes of the value. Without one, the decoder fails with the reason. */
  findDecoder(bytes: Uint8Array): Decoder {
    if (this.#schemas === undefined) return createFailingDecoder('no schema registry is configured')
    const latest = this.#schemas.get(versionKey(this.#name, 'latest'))
    if (latest === 'missing') return createFailingDecoder(`the registry has no subject ${this.#name}`)
    if (!isSchema(latest))
      return createFailingDecoder(`${this.#name} could not be fetched: ${latest?.problem ?? 'try again later'}`)
    if (latest.type !== 'AVRO') return createFailingDecoder(`${this.#name} is not an Avro subject`)
    const newest = toDecoder(latest)
    if (latest.registeredAs?.version === 1 || canRead(newest, bytes)) return newest
    const earlier = this.#listEarlierKeys(latest).map(key => this.#schemas?.get(key))
    const earlierDecoders = earlier.filter(isSchema).map(toDecoder)
    return earlierDecoders.find(decoder => canRead(decoder, bytes)) ?? newest
  }

  #listEarlierKeys({ registeredAs }: RegisteredSchema): readonly string[] {
    const latest = registeredAs?.version ?? 1
    return Array.from({ length: Math.min(latest, versionsMax) - 1 }, (_, index) => versionKey(this.#name, latest - 1 - index))
  }
}

const toDecoder = oncePer(createDecoder)

function createDecoder(registered: RegisteredSchema): Decoder {
  try {
    const type = parseRegisteredAvro(registered)
    const decoder = structuredDecoder({
      name: 'subject',
      recognise: () => undefined,
      read: bytes => readAvro(type, bytes),
      spans: bytes => locateAvroFields(type, bytes, 0),
    })
    const schema = registered.registeredAs
    return { ...decoder, schema, envelope: () => ({ framing: 'bare', format: 'AVRO', ...schema }) }
  } catch (error) {
    return createFailingDecoder(`the schema is invalid: ${(error as Error).message}`)
  }
}

const createFailingDecoder = (problem: string): Decoder =>
  structuredDecoder({
    name: 'subject',
    recognise: () => undefined,
    read() {
      throw new DecodeError(problem)
    },
  })

function canRead(decoder: Decoder, bytes: Uint8Array): boolean {
  try {
    decoder.preview(bytes, true)
    return true
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
