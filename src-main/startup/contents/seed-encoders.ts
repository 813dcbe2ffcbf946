// Seed records are encoded before their schemas are registered. They get the schema id 0, which `stampIds` later replaces in place.
import { badInput } from '../../base/failures.ts'
import { createSchemaEncoder, type PartEncoder } from '../../formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { encodePart, type PartEncoders, type ProduceRequest, type TypedPart } from '../../records/produce/encode-record.ts'
import { isJson, parseString, splitChildren } from '../../shared/json/json-scanner.ts'
import type { DeclaredVersion, SchemaIds } from './declared-schemas.ts'

type SchemaChoice = Partial<Pick<TypedPart, 'version' | 'message'>>

export interface SeedEncoder extends PartEncoder {
  readonly schema: RegisteredSchema
}

export class SeedEncoders {
  readonly #versions: readonly DeclaredVersion[]
  readonly #encoders = new Map<string, SeedEncoder & { readonly index: number; readonly outputs: Uint8Array[] }>()
  readonly #recentlyUsed = new Set<number>()

  constructor(versions: readonly DeclaredVersion[]) {
    this.#versions = versions
  }

  get isUsed(): boolean {
    return this.#encoders.size > 0
  }

  /** Returns the encoder for `TOPIC-key` or `TOPIC-value`, if that subject is declared. */
  findDefault(topic: string, part: 'key' | 'value', choice?: SchemaChoice): SeedEncoder | undefined {
    const subject = `${topic}-${part}`
    return this.#versions.some(it => it.subject === subject) ? this.require(subject, choice) : undefined
  }

  /** `version` counts the subject's declared entries, and defaults to the last. Throws BAD_INPUT. */
  require(subject: string, { version, message }: SchemaChoice = {}): SeedEncoder {
    const cacheKey = `${version} ${message?.name} ${subject}`
    const cached = this.#encoders.get(cacheKey)
    if (cached !== undefined) return cached
    const declared = this.#versions.filter(it => it.subject === subject).at(typeof version === 'number' ? version - 1 : -1)
    if (declared === undefined)
      throw badInput(
        `${version === undefined ? 'the subject' : `version ${version} of`} ${subject} is not declared`,
        'Add it to “schemas”.',
      )
    const { schema } = declared
    const envelope = { framing: 'confluent', id: { kind: 'id', value: '0' }, message } as const
    const framed = orBadInput(subject, () => createSchemaEncoder(envelope, schema, 'value'))
    const index = this.#versions.indexOf(declared)
    const outputs: Uint8Array[] = []
    const encode = (text: string) => {
      const bytes = framed.encode(text)
      outputs.push(bytes)
      this.#recentlyUsed.add(index)
      return bytes
    }
    const encoder = { ...framed, encode, schema, outputs, index }
    this.#encoders.set(cacheKey, encoder)
    return encoder
  }

  forRecord(topic: string, { key, value, headers }: ProduceRequest): PartEncoders {
    const parts = [
      ['key', key] as const,
      ['value', value] as const,
      ...headers.map((it, index) => [`headers.${index}.value`, it.value] as const),
    ]
    const encoders = new Map<string, PartEncoder>()
    for (const [name, typed] of parts) {
      if (typed?.encoding === 'custom' || typed?.encoding === 'schema')
        throw badInput(`${name}: a seed cannot use the encoding “${typed.encoding}”`, 'Declare a schema, or use Base64.')
      if (typed?.encoding !== 'registry') continue
      const { envelope } = typed
      if (envelope !== undefined && envelope.framing !== 'confluent')
        throw badInput(`${name}: a seed can use only Confluent’s framing`)
      const subject = typed.subject ?? envelope?.subject ?? `${topic}-${name}`
      encoders.set(name, this.require(subject, { version: typed.version, message: typed.message ?? envelope?.message }))
    }
    return { get: name => encoders.get(name), registeredSchema: () => undefined }
  }

  /** Returns the indexes of the declared versions that have encoded something since the last call. */
  takeUsed(): number[] {
    const indexes = [...this.#recentlyUsed]
    this.#recentlyUsed.clear()
    return indexes
  }

  stampIds(ids: SchemaIds): void {
    const id = Buffer.alloc(4)
    for (const { index, outputs } of this.#encoders.values()) {
      id.writeInt32BE(ids[index] ?? 0)
      for (const bytes of outputs) bytes.set(id, 1)
    }
  }
}

export function orBadInput<T>(context: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    throw badInput(`${context}: ${(error as Error).message}`)
  }
}

/** Encodes the first of these JSON texts that fits the schema, or else throws the error of the first. */
export function encodeFirstFit(encoder: SeedEncoder, part: 'key' | 'value', texts: readonly string[]): Uint8Array | null {
  let firstError: unknown
  for (const text of texts)
    try {
      return encodePart({ encoding: 'registry', text }, part, { get: () => encoder, registeredSchema: () => undefined })
    } catch (error) {
      firstError ??= error
    }
  throw firstError
}

/** Returns the JSON of a field such as `id` or `customer.id`, or undefined if it is missing or null. */
export function findKeyField(json: string, path: string): string | undefined {
  if (!json.trimStart().startsWith('{')) return undefined
  const members = splitChildren(json.trim())
  const found = members.get(path)
  // Avro's JSON wraps the value of a union in its type.
  if (found !== undefined)
    return found === 'null' ? undefined : (/^\{"(?:string|int|long)":("[^"]*"|-?\d+)\}$/.exec(found)?.[1] ?? found)
  // A record in a union is wrapped in its full name, whose dot distinguishes it from a field.
  const [branch] = members
  if (members.size === 1 && branch?.[0].includes('.') === true) return findKeyField(branch[1], path)
  const dot = path.indexOf('.')
  return dot < 0 ? undefined : findKeyField(members.get(path.slice(0, dot)) ?? '', path.slice(dot + 1))
}

/** A key schema may describe the field itself, or a record that has only this field. */
export function encodeKeyField(valueText: string, keyField: string, encoder: SeedEncoder | undefined): Uint8Array | null {
  const json = isJson(valueText) ? findKeyField(valueText, keyField) : undefined
  if (json === undefined) throw badInput(`the value has no field “${keyField}” to use as the key`)
  const text = (json.startsWith('"') ? parseString(json) : undefined) ?? json
  if (encoder === undefined) return Buffer.from(text)
  return encodeFirstFit(encoder, 'key', [json, JSON.stringify(text), `{${JSON.stringify(keyField.split('.').at(-1))}:${json}}`])
}
