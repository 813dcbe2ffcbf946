// Generates JavaScript functions that read and write one version of a protocol struct, field by field and without a loop over the schema.
// That is much faster, because a generic loop forces V8 to look up every property by name. For a struct with one int32 field, `id`:
//   read(from) { const f0 = from.int32(); const value = { "id": f0 }; return value }
//   write(to, value) { to.int32(value["id"]) }
// Each `generate…` function returns a piece of that source text. It contains names from our own schemas, and never anything from a peer.

import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Layout } from './wire.ts'

/** One version of a struct. The generated code calls these callbacks for the rare cases, such as tagged fields that are present. */
interface StructVersion<T> {
  /** Every field with its default, in the order of the schema. */
  readonly defaults: Readonly<Record<string, unknown>>
  /** The fields that are not tagged, in wire order. A layout reads and writes one type. */
  readonly untagged: readonly { readonly name: string; readonly layout: Layout<unknown> }[]
  /** The fields that this version does not have. */
  readonly absent: readonly string[]
  /** Throws if one of the absent fields has a value other than its default, which writing would lose. */
  checkAbsentFields(value: T): void
  /** Undefined if the version is not flexible. */
  readonly tagged: TaggedSection<T> | undefined
}

interface TaggedSection<T> {
  readonly names: readonly string[]
  /** The key under which a value keeps the tagged fields that the schema does not know. */
  readonly unknownKey: symbol
  read(from: Reader, count: number, value: T): void
  write(to: Writer, value: T): void
}

/** Passes a value to the generated code, and returns the name of the constant that holds it there: `c0`, `c1` and so on. */
type AddConstant = (value: unknown) => string

/** Returns undefined where the runtime forbids generated code (`--disallow-code-generation-from-strings`). */
export function compiledStruct<T>(struct: StructVersion<T>): Pick<Layout<T>, 'read' | 'write'> | undefined {
  const constants: unknown[] = []
  const addConstant: AddConstant = value => `c${constants.push(value) - 1}`
  const body = `'use strict'; return { read(from) { ${generateRead(struct, addConstant)} }, write(to, value) { ${generateWrite(struct, addConstant)} } }`
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- generating code is the purpose of this file
    const create = new Function(...constants.map((_, index) => `c${index}`), body)
    return create(...constants) as Pick<Layout<T>, 'read' | 'write'>
  } catch (error) {
    if (error instanceof EvalError) return undefined
    throw error
  }
}

/** Reads each field into a variable, and then creates the struct. All versions list the same properties, so V8 sees one object shape. */
function generateRead<T>({ defaults, untagged, tagged }: StructVersion<T>, addConstant: AddConstant): string {
  const reads = untagged.map(({ layout }, index) => generateFieldRead(layout, `f${index}`, addConstant))
  const entries = Object.keys(defaults).map(name => {
    const index = untagged.findIndex(it => it.name === name)
    const isOnWire = index >= 0
    const source = isOnWire ? `f${index}` : addConstant(defaults[name])
    return `${JSON.stringify(name)}: ${source}`
  })
  const readTags = tagged && `const tags = from.unsignedVarint(); if (tags > 0) ${addConstant(tagged.read)}(from, tags, value)`
  return [...reads, `const value = { ${entries.join(', ')} }`, readTags ?? '', 'return value'].join(';\n')
}

/** An array field gets its own loop. A negative count means that the array is null. */
function generateFieldRead(layout: Layout<unknown>, variable: string, addConstant: AddConstant): string {
  const { elements } = layout
  const isArray = elements !== undefined
  if (!isArray) return `const ${variable} = ${generateValueRead(layout, addConstant)}`
  const count = `${variable}Count`
  return `const ${count} = ${addConstant(elements.readCount)}(from), ${variable} = ${count} < 0 ? null : [];
    for (let i = 0; i < ${count}; i++) ${variable}.push(${generateValueRead(elements.layout, addConstant)})`
}

/** The layout of a primitive names a Reader method, such as `int32`, which is called directly. Other types go through their layout. */
const generateValueRead = (layout: Layout<unknown>, addConstant: AddConstant): string =>
  layout.method === undefined ? `${addConstant(layout)}.read(from)` : `from.${layout.method}()`

/**
 * The generated code first checks that the absent fields have their defaults, and then writes the untagged fields. A flexible version
 * ends with the tagged fields. Usually all of those have their defaults, and then only their count of 0 is written.
 */
function generateWrite<T>(
  { defaults, untagged, absent, checkAbsentFields, tagged }: StructVersion<T>,
  addConstant: AddConstant,
): string {
  const generateDefaultChecks = (names: readonly string[]) =>
    names.map(name => generateDefaultCheck(generateAccess('value', name), defaults[name], addConstant))
  const lines = untagged.map(({ name, layout }) => generateFieldWrite(layout, generateAccess('value', name), addConstant))
  if (absent.length > 0)
    lines.unshift(`if (!(${generateDefaultChecks(absent).join(' && ')})) ${addConstant(checkAbsentFields)}(value)`)
  if (tagged !== undefined) {
    const checks = [...generateDefaultChecks(tagged.names), `value[${addConstant(tagged.unknownKey)}] === undefined`]
    const hasNoTags = checks.join(' && ')
    lines.push(`if (${hasNoTags}) to.int8(0); else ${addConstant(tagged.write)}(to, value)`)
  }
  return lines.join(';\n')
}

/** `expression` is the code that yields the field's value, such as `value["id"]`. */
function generateFieldWrite(layout: Layout<unknown>, expression: string, addConstant: AddConstant): string {
  const { elements } = layout
  const isArray = elements !== undefined
  if (!isArray) return generateValueWrite(layout, expression, addConstant)
  return `{ const items = ${expression}; ${addConstant(elements.writeCount)}(to, items);
    if (items !== null) for (let i = 0; i < items.length; i++) ${generateValueWrite(elements.layout, 'items[i]', addConstant)} }`
}

const generateValueWrite = (layout: Layout<unknown>, expression: string, addConstant: AddConstant): string =>
  layout.method === undefined ? `${addConstant(layout)}.write(to, ${expression})` : `to.${layout.method}(${expression})`

/**
 * Generates a quick test of whether an expression is undefined or has its default value. The test can miss a default that has nested
 * arrays or structs. That is harmless: when it fails, the generated code calls a callback, which makes a deep comparison.
 */
function generateDefaultCheck(expression: string, defaultValue: unknown, addConstant: AddConstant): string {
  const cases = [`${expression} === ${addConstant(defaultValue)}`, `${expression} === undefined`]
  if (Array.isArray(defaultValue) && defaultValue.length === 0) cases.push(`${expression}?.length === 0`)
  if (isStruct(defaultValue)) {
    const fieldChecks = Object.entries(defaultValue).map(
      ([name, fieldDefault]) => `${generateAccess(expression, name)} === ${addConstant(fieldDefault)}`,
    )
    cases.push([`${expression} !== null`, ...fieldChecks].join(' && '))
  }
  return `(${cases.join(' || ')})`
}

const isStruct = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

const generateAccess = (expression: string, name: string): string => `${expression}[${JSON.stringify(name)}]`
