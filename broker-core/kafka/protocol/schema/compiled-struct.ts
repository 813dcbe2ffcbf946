import type { Reader } from '../../base/bytes/reader.ts'
import type { Writer } from '../../base/bytes/writer.ts'
import type { Layout } from './wire.ts'

/** One version of a struct. Rare cases, such as tagged fields that are present, are left to its functions. */
interface StructVersion<T> {
  /** Every field with its default, in the order of the schema. */
  readonly zero: Readonly<Record<string, unknown>>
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

/** Returns the name under which the generated code sees a value. */
type NameOf = (value: unknown) => string

/**
 * Generates straight code for one version of a struct. A loop over the fields of all structs would force V8 to look up every property
 * by name. Only the field names of our schemas become source text, never anything from a peer.
 *
 * Returns undefined where the runtime forbids generated code (`--disallow-code-generation-from-strings`).
 */
export function compiledStruct<T>(struct: StructVersion<T>): Pick<Layout<T>, 'read' | 'write'> | undefined {
  const values: unknown[] = []
  const nameOf: NameOf = value => `c${values.push(value) - 1}`
  const body = `'use strict'; return { read(from) { ${readCode(struct, nameOf)} }, write(to, value) { ${writeCode(struct, nameOf)} } }`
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
function readCode<T>({ zero, plain, tagged }: StructVersion<T>, nameOf: NameOf): string {
  const reads = plain.map(({ layout }, index) => readField(layout, `f${index}`, nameOf))
  const entries = Object.keys(zero).map(name => {
    const index = plain.findIndex(it => it.name === name)
    return `${JSON.stringify(name)}: ${index < 0 ? nameOf(zero[name]) : `f${index}`}`
  })
  const tags = tagged && `const tags = from.unsignedVarint(); if (tags > 0) ${nameOf(tagged.read)}(from, tags, value)`
  return [...reads, `const value = { ${entries.join(', ')} }`, tags ?? '', 'return value'].join(';\n')
}

function readField(layout: Layout<unknown>, variable: string, nameOf: NameOf): string {
  const { elements } = layout
  if (elements === undefined) return `const ${variable} = ${readOne(layout, nameOf)}`
  const count = `${variable}Count`
  return `const ${count} = ${nameOf(elements.readCount)}(from), ${variable} = ${count} < 0 ? null : [];
    for (let i = 0; i < ${count}; i++) ${variable}.push(${readOne(elements.layout, nameOf)})`
}

const readOne = (layout: Layout<unknown>, nameOf: NameOf): string =>
  layout.method === undefined ? `${nameOf(layout)}.read(from)` : `from.${layout.method}()`

function writeCode<T>({ zero, plain, missing, refuseLoss, tagged }: StructVersion<T>, nameOf: NameOf): string {
  const haveDefaults = (names: readonly string[]) => names.map(name => isDefault(member('value', name), zero[name], nameOf))
  const lines = plain.map(({ name, layout }) => writeField(layout, member('value', name), nameOf))
  if (missing.length > 0) lines.unshift(`if (!(${haveDefaults(missing).join(' && ')})) ${nameOf(refuseLoss)}(value)`)
  if (tagged !== undefined) {
    const hasNone = [...haveDefaults(tagged.names), `value[${nameOf(tagged.unknownKey)}] === undefined`].join(' && ')
    lines.push(`if (${hasNone}) to.int8(0); else ${nameOf(tagged.write)}(to, value)`)
  }
  return lines.join(';\n')
}

function writeField(layout: Layout<unknown>, value: string, nameOf: NameOf): string {
  const { elements } = layout
  if (elements === undefined) return writeOne(layout, value, nameOf)
  return `{ const items = ${value}; ${nameOf(elements.writeCount)}(to, items);
    if (items !== null) for (let i = 0; i < items.length; i++) ${writeOne(elements.layout, 'items[i]', nameOf)} }`
}

const writeOne = (layout: Layout<unknown>, value: string, nameOf: NameOf): string =>
  layout.method === undefined ? `${nameOf(layout)}.write(to, ${value})` : `to.${layout.method}(${value})`

/** A condition that holds only if the value is missing or equals its default. It may overlook that, since a full comparison follows. */
function isDefault(value: string, fallback: unknown, nameOf: NameOf): string {
  const cases = [`${value} === ${nameOf(fallback)}`, `${value} === undefined`]
  if (Array.isArray(fallback) && fallback.length === 0) cases.push(`${value}?.length === 0`)
  if (isStruct(fallback)) {
    const fields = Object.entries(fallback).map(([name, inner]) => `${member(value, name)} === ${nameOf(inner)}`)
    cases.push([`${value} !== null`, ...fields].join(' && '))
  }
  return `(${cases.join(' || ')})`
}

const isStruct = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

const member = (value: string, name: string): string => `${value}[${JSON.stringify(name)}]`
