// Checks whether existing values can be read with a new schema, the reader. The writer is the schema that a value was written with.
// A violation has a `problem`, which describes this value, and a shorter `cause`, which values with the same defect share.
import { visitAvro } from '../../formats/decoders/avro/avro.ts'
import { findReadProblems, readSchema, type ReadSchema } from '../../schema-registry/read-schema.ts'
import { formatErrorPath } from '../../formats/decoders/decoder.ts'
import { fieldText, createJsonValidator, type Violation, type Violations } from '../../formats/decoders/schemas/json-validator.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { findAvroProblems } from '../../formats/compatibility/avro/avro-compatibility.ts'
import { branchName, shortNameOf, type AvroRecord, type AvroType, type AvroField } from '../../formats/decoders/avro/avro-type.ts'
import { AvroCursor, type AvroReader, type AvroStep, type AvroVisitor } from '../../formats/decoders/avro/avro-cursor.ts'

/** Returns why a value (without its framing) cannot be read with the new schema, or why it could not be checked. */
export type ValueCheck = (writer: RegisteredSchema, value: Uint8Array) => Violations

/**
 * Checks the values themselves for Avro and JSON. For Protobuf, compares the new schema with the one that the value was written
 * with. Throws an Error if the text is not a schema.
 */
export function createValueCheck(newSchema: RegisteredSchema): ValueCheck {
  const reader = readSchema(newSchema.type, newSchema.schema, newSchema.references)
  const checkJson = newSchema.type === 'JSON' ? createJsonValidator(newSchema.schema, newSchema.references) : undefined
  const parsedWriters = new Map<RegisteredSchema, ReadSchema>()
  const violationsByWriter = new Map<RegisteredSchema, readonly Violation[]>()
  const parseWriter = (writer: RegisteredSchema): ReadSchema => {
    const parsed = parsedWriters.get(writer) ?? readSchema(writer.type, writer.schema, writer.references)
    parsedWriters.set(writer, parsed)
    return parsed
  }
  const compareSchemas = (writer: RegisteredSchema): readonly Violation[] => {
    const violations =
      violationsByWriter.get(writer) ??
      findReadProblems(reader, parseWriter(writer)).map(({ path, text }) => ({ problem: `${path}: ${text}`, cause: text }))
    violationsByWriter.set(writer, violations)
    return violations
  }
  return (writer, value) => {
    try {
      if (writer.type !== newSchema.type)
        return [{ problem: `it was written with a schema of the type ${writer.type}`, cause: 'another type of schema' }]
      if (checkJson !== undefined) return checkJson(jsonText(value))
      const parsedWriter = parseWriter(writer)
      const violations = compareSchemas(writer)
      // If the schemas are compatible, every value can be read. Otherwise, an Avro value may still avoid the incompatible parts.
      const mayStillBeReadable = violations.length > 0 && reader.type === 'AVRO' && parsedWriter.type === 'AVRO'
      return mayStillBeReadable ? findAvroViolations(reader.schema, parsedWriter.schema, value) : violations
    } catch (error) {
      return [{ problem: (error as Error).message, cause: 'cannot be decoded' }]
    }
  }
}

function jsonText(value: Uint8Array): string {
  const text = Buffer.from(value.buffer, value.byteOffset, value.length).toString('utf8')
  try {
    JSON.parse(text)
    return text
  } catch {
    throw new Error('it is not JSON')
  }
}

/**
 * Lists why a value cannot be read with a schema other than its writer schema. Unlike in a comparison of schemas, a removed branch or
 * symbol matters only if the value uses it. Throws DecodeError if the bytes do not match the writer schema.
 */
function findAvroViolations(reader: AvroType, writer: AvroType, bytes: Uint8Array): readonly Violation[] {
  // If the whole schema is `bytes`, serializers omit the length that Avro normally puts in front, so the cursor could not read the value.
  // Its content doesn't matter for the check, so an empty value takes its place: a single byte with the length 0.
  const cursor = new AvroCursor(writer.kind === 'bytes' ? new Uint8Array(1) : bytes)
  const check = new ResolutionCheck(cursor, reader)
  visitAvro(writer, cursor, check)
  return [...check.violations.values()]
}

/** Follows the decoder through a value, and applies Avro's rules of schema resolution to each nested value. */
class ResolutionCheck implements AvroVisitor {
  /** Only the first violation of each cause is kept, because every item of a long list may have the same one. */
  readonly violations = new Map<string, Violation>()
  readonly #cursor: AvroCursor
  /** The writer type of the enclosing value. */
  #parentWriter: AvroType | undefined
  /** The reader type of the enclosing value; undefined if the new schema skips it. At first, it is the whole new schema. */
  #parentReader: AvroType | undefined
  /** The field names on the path to the current value. */
  readonly #fields: string[] = []
  /** Like `#fields`, but including array indexes and map keys. */
  readonly #path: (string | number)[] = []

  constructor(cursor: AvroCursor, reader: AvroType) {
    this.#cursor = cursor
    this.#parentReader = reader
  }

  /**
   * The decoder calls this for each value. `read` decodes the value to JSON, and calls this method again for each value inside it.
   * `step` says where the value is in its parent: a record's field (an object), an array index (a number) or a map key (a string). It is
   * undefined for the root and for the branch of a union. Returns an empty text, because nobody needs the JSON of the whole value.
   */
  value(writer: AvroType, read: AvroReader, step: AvroStep): string {
    const parentWriter = this.#parentWriter
    const parentReader = this.#parentReader
    const declaredReader = this.#findReaderType(step)
    this.#withStep(step, () => {
      // A writer's union is resolved in the nested call for the branch that the value has.
      const needsResolution = declaredReader !== undefined && writer.kind !== 'union'
      const reader = needsResolution ? this.#resolve(writer, declaredReader) : declaredReader
      // While `read` is running, this value is the parent.
      this.#parentWriter = writer
      this.#parentReader = reader
      this.#check(writer, reader, read(this.#cursor))
    })
    this.#parentWriter = parentWriter
    this.#parentReader = parentReader
    return ''
  }

  /** Returns the type that the new schema has for a nested value, or undefined if it skips that value. */
  #findReaderType(step: AvroStep): AvroType | undefined {
    const reader = this.#parentReader
    if (step === undefined) return reader
    if (typeof step !== 'object') {
      if (reader?.kind === 'array') return reader.items
      return reader?.kind === 'map' ? reader.values : undefined
    }
    // A reader's field matches by its name. It also matches by an alias, unless the writer has a field with the new name too.
    const writerFields = (this.#parentWriter as AvroRecord).fields
    const isRenamed = ({ name, aliases }: AvroField) => aliases.includes(step.name) && !writerFields.some(it => it.name === name)
    return reader?.kind === 'record' ? reader.fields.find(it => it.name === step.name || isRenamed(it))?.type : undefined
  }

  /** Returns the reader type, or the branch of it, that reads the writer type. Reports a violation if there is none. */
  #resolve(writer: AvroType, reader: AvroType): AvroType | undefined {
    const branches = reader.kind === 'union' ? reader.branches : [reader]
    const branch = branches.find(it => isAlike(it, writer)) ?? branches.find(it => canPromote(it, writer))
    const problem = reader.kind === 'union' ? 'no branch of the union reads' : `${branchName(reader)} does not read`
    if (branch === undefined) this.#report(`${problem} ${branchName(writer)}`, field => `${field} is ${describeKind(writer)}`)
    return branch
  }

  #check(writer: AvroType, reader: AvroType | undefined, json: string): void {
    if (writer.kind === 'record' && reader?.kind === 'record') this.#checkRequiredFields(writer, reader)
    else if (writer.kind === 'enum' && reader?.kind === 'enum') this.#checkSymbol(reader, json)
    else if (writer.kind === 'fixed' && reader?.kind === 'fixed') this.#checkSize(writer, reader)
  }

  /** Each field of the reader that has no default must be in the writer, under its name or an alias. */
  #checkRequiredFields(writer: AvroRecord, reader: AvroRecord): void {
    const writerFieldNames = new Set(writer.fields.map(({ name }) => name))
    for (const readerField of reader.fields) {
      const { name, aliases, fallback: defaultValue } = readerField
      if (defaultValue !== undefined || [name, ...aliases].some(it => writerFieldNames.has(it))) continue
      this.#withStep(readerField, () =>
        this.#report('the record does not have it, and there is no default', field => `no ${field}`),
      )
    }
  }

  /** An enum with a default can read any symbol. */
  #checkSymbol({ name, symbols, fallback: defaultSymbol }: Extract<AvroType, { kind: 'enum' }>, json: string): void {
    if (defaultSymbol !== undefined) return
    const symbol = JSON.parse(json) as string
    if (!symbols.includes(symbol)) this.#report(`${name} has no symbol ${symbol}`, field => `${field} is ${symbol}`)
  }

  #checkSize(writer: Extract<AvroType, { kind: 'fixed' }>, reader: Extract<AvroType, { kind: 'fixed' }>): void {
    if (reader.sizeBytes === writer.sizeBytes) return
    this.#report(
      `${reader.name} has ${reader.sizeBytes} bytes, the value ${writer.sizeBytes}`,
      field => `${field} has ${writer.sizeBytes} bytes`,
    )
  }

  /** Calls `visit` with the step appended to the current path. */
  #withStep(step: AvroStep, visit: () => void): void {
    if (step === undefined) return visit()
    const isField = typeof step === 'object'
    if (isField) this.#fields.push(step.name)
    this.#path.push(isField ? step.name : step)
    visit()
    this.#path.pop()
    if (isField) this.#fields.pop()
  }

  /** `describeCause` gets the path of the current field, without array indexes and map keys. */
  #report(problem: string, describeCause: (field: string) => string): void {
    const cause = describeCause(fieldText(this.#fields))
    if (!this.violations.has(cause))
      this.violations.set(cause, {
        cause,
        problem: this.#path.length === 0 ? problem : `${formatErrorPath(this.#path)}: ${problem}`,
      })
  }
}

const describeKind = ({ kind }: AvroType): string =>
  kind === 'null' || kind === 'bytes' || kind === 'fixed' ? kind : `${/^[aei]/.test(kind) ? 'an' : 'a'} ${kind}`

/**
 * True for types of the same kind and, for named types, with the same name or an alias. Their contents are compared value by
 * value.
 */
function isAlike(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return false
  if (!('name' in reader) || !('name' in writer)) return true
  return shortNameOf(reader.name) === shortNameOf(writer.name) || reader.aliases.includes(writer.name)
}

/** True if the reader can convert the value, for example an int to a long. */
const canPromote = (reader: AvroType, writer: AvroType): boolean =>
  !('name' in writer) && writer.kind !== 'array' && writer.kind !== 'map' && findAvroProblems(reader, writer).length === 0
