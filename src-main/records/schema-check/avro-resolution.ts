// Checks whether one Avro value can be read with a new schema (the reader), given the schema that it was written with (the writer).
// Unlike in a comparison of schemas, a removed union branch or enum symbol matters only if the value uses it.
// A violation has a `problem`, which describes this value, and a shorter `cause`, which values with the same defect share.
// Example: the reader has dropped the symbol LOST → the problem `status: Status has no symbol LOST`, with the cause `status is LOST`.
import { findAvroProblems } from '../../formats/compatibility/avro/avro-compatibility.ts'
import { AvroCursor, type AvroReader, type AvroStep, type AvroVisitor } from '../../formats/decoders/avro/avro-cursor.ts'
import { branchName, shortNameOf, type AvroRecord, type AvroType, type AvroField } from '../../formats/decoders/avro/avro-type.ts'
import { visitAvro } from '../../formats/decoders/avro/avro.ts'
import { formatErrorPath } from '../../formats/decoders/decoder.ts'
import { fieldText, type Violation } from '../../formats/decoders/schemas/json-validator.ts'

/** Returns an empty list if the reader schema can read the value. Throws DecodeError if the bytes do not match the writer schema. */
export function findAvroViolations(reader: AvroType, writer: AvroType, bytes: Uint8Array): readonly Violation[] {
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
  /** The reader type of the enclosing value; undefined if the reader schema skips it. At first, it is the whole reader schema. */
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
   * undefined for the root and for the branch of a union.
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
    // The decoder expects the value's JSON, to build that of the parent. This check has no use for it.
    return ''
  }

  /** Returns the type that the reader schema has for the value at this step, or undefined if it skips that value. */
  #findReaderType(step: AvroStep): AvroType | undefined {
    const parent = this.#parentReader
    if (step === undefined || parent === undefined) return parent
    const isField = typeof step === 'object'
    if (isField)
      return parent.kind === 'record' ? findReaderField(parent, this.#parentWriter as AvroRecord, step.name)?.type : undefined
    if (parent.kind === 'array') return parent.items
    return parent.kind === 'map' ? parent.values : undefined
  }

  /** Returns the reader type, or the branch of it, that reads the writer type. Reports a violation if there is none. */
  #resolve(writer: AvroType, reader: AvroType): AvroType | undefined {
    const branches = reader.kind === 'union' ? reader.branches : [reader]
    const branch = branches.find(it => isAlike(it, writer)) ?? branches.find(it => canPromote(it, writer))
    if (branch !== undefined) return branch
    const problem = reader.kind === 'union' ? 'no branch of the union reads' : `${branchName(reader)} does not read`
    this.#report(`${problem} ${branchName(writer)}`, field => `${field} is ${describeKind(writer)}`)
    return undefined
  }

  /** Checks what must agree between two named types besides their names. `json` is the decoded value. */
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

/** A reader's field matches by its name. It also matches by an alias, unless the writer has a field with the new name too. */
function findReaderField(reader: AvroRecord, writer: AvroRecord, writerFieldName: string): AvroField | undefined {
  const isRenamed = ({ name, aliases }: AvroField) =>
    aliases.includes(writerFieldName) && !writer.fields.some(it => it.name === name)
  return reader.fields.find(it => it.name === writerFieldName || isRenamed(it))
}

/** Completes the phrase "status is …", as with `an int`, `a string` or `null`. */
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
