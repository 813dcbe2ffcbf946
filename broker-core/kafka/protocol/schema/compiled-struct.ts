import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Layout } from './wire.ts'

/** One version of a struct. Rare cases, such as tagged fields that are present, are left to its functions. */
interface StructVersion<T> {
  /** Every field with its default, in the order of the schema. */
  readonly zero: Readonly<Record<string, unknown>>
  /** The fields that are not tagged, in wire order. A layout reads and writes one type. */
  readonly plain: readonly { readonly name: string; readonly layout: Layout<unknown> }[]
  /** Fields that this version lacks. `refuseLoss` throws if one of them has a value. */
  readonly missing: readonly string[]
  refuseLoss(value: T): void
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

/**
 * Generates straight code for one version of a struct. A loop over the fields of all structs would force V8 to look up every property
 * by name. Only the field names of our schemas become source text, never anything from a peer.
 *
 * For a struct with one int32 field, `read` is roughly: `const f0 = from.int32(); const value = { "id": f0 }; return value`.
 *
 * Returns undefined where the runtime forbids generated code (`--disallow-code-generation-from-strings`).
 */
export function compiledStruct<T>(struct: StructVersion<T>): Pick<Layout<T>, 'read' | 'write'> | undefined {
  const values: unknown[] = []
  const addConstant: AddConstant = value => `c${values.push(value) - 1}`
  const body = `'use strict'; return { read(from) { ${generateRead(struct, addConstant)} }, write(to, value) { ${generateWrite(struct, addConstant)} } }`
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- generating code is the purpose of this file
    const create = new Function(...values.map((_, index) => `c${index}`), body)
    return create(...values) as Pick<Layout<T>, 'read' | 'write'>
  } catch (error) {
    if (error instanceof EvalError) return undefined
    throw error
  }
}

/** All versions build the same literal, so that handlers see one shape. */
function generateRead<T>({ zero, plain, tagged }: StructVersion<T>, addConstant: AddConstant): string {
  const reads = plain.map(({ layout }, index) => generateFieldRead(layout, `f${index}`, addConstant))
  const entries = Object.keys(zero).map(name => {
    const index = plain.findIndex(it => it.name === name)
    return `${JSON.stringify(name)}: ${index < 0 ? addConstant(zero[name]) : `f${index}`}`
  })
  const readTags = tagged && `const tags = from.unsignedVarint(); if (tags > 0) ${addConstant(tagged.read)}(from, tags, value)`
  return [...reads, `const value = { ${entries.join(', ')} }`, readTags ?? '', 'return value'].join(';\n')
}

/** Only the layout of an array has `elements`. */
function generateFieldRead(layout: Layout<unknown>, variable: string, addConstant: AddConstant): string {
  const { elements } = layout
  if (elements === undefined) return `const ${variable} = ${generateValueRead(layout, addConstant)}`
  const count = `${variable}Count`
  return `const ${count} = ${addConstant(elements.readCount)}(from), ${variable} = ${count} < 0 ? null : [];
    for (let i = 0; i < ${count}; i++) ${variable}.push(${generateValueRead(elements.layout, addConstant)})`
}

/** A primitive has a `method` of the reader, which is called directly. */
const generateValueRead = (layout: Layout<unknown>, addConstant: AddConstant): string =>
  layout.method === undefined ? `${addConstant(layout)}.read(from)` : `from.${layout.method}()`

function generateWrite<T>({ zero, plain, missing, refuseLoss, tagged }: StructVersion<T>, addConstant: AddConstant): string {
  const generateDefaultChecks = (names: readonly string[]) =>
    names.map(name => generateDefaultCheck(generateAccess('value', name), zero[name], addConstant))
  const lines = plain.map(({ name, layout }) => generateFieldWrite(layout, generateAccess('value', name), addConstant))
  if (missing.length > 0)
    lines.unshift(`if (!(${generateDefaultChecks(missing).join(' && ')})) ${addConstant(refuseLoss)}(value)`)
  if (tagged !== undefined) {
    const checks = [...generateDefaultChecks(tagged.names), `value[${addConstant(tagged.unknownKey)}] === undefined`]
    const hasNoTags = checks.join(' && ')
    lines.push(`if (${hasNoTags}) to.int8(0); else ${addConstant(tagged.write)}(to, value)`)
  }
  return lines.join(';\n')
}

function generateFieldWrite(layout: Layout<unknown>, value: string, addConstant: AddConstant): string {
  const { elements } = layout
  if (elements === undefined) return generateValueWrite(layout, value, addConstant)
  return `{ const items = ${value}; ${addConstant(elements.writeCount)}(to, items);
    if (items !== null) for (let i = 0; i < items.length; i++) ${generateValueWrite(elements.layout, 'items[i]', addConstant)} }`
}

const generateValueWrite = (layout: Layout<unknown>, value: string, addConstant: AddConstant): string =>
  layout.method === undefined ? `${addConstant(layout)}.write(to, ${value})` : `to.${layout.method}(${value})`

/** Returns code that is true only if the value is missing or equals its default. If it is false, the slow path compares in full. */
function generateDefaultCheck(value: string, defaultValue: unknown, addConstant: AddConstant): string {
  const cases = [`${value} === ${addConstant(defaultValue)}`, `${value} === undefined`]
  if (Array.isArray(defaultValue) && defaultValue.length === 0) cases.push(`${value}?.length === 0`)
  if (isStruct(defaultValue)) {
    const fields = Object.entries(defaultValue).map(([name, inner]) => `${generateAccess(value, name)} === ${addConstant(inner)}`)
    cases.push([`${value} !== null`, ...fields].join(' && '))
  }
  return `(${cases.join(' || ')})`
}

const isStruct = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

const generateAccess = (value: string, name: string): string => `${value}[${JSON.stringify(name)}]`
