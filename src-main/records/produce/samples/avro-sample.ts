import { convertDefault } from '../../../formats/decoders/avro/avro-default.ts'
import {
  branchName,
  type AvroField,
  type AvroRecord,
  type AvroType,
  type AvroUnion,
} from '../../../formats/decoders/avro/avro-type.ts'
import { findInvalidUuid } from '../../../formats/decoders/avro/avro-write.ts'
import { createLogicalSample } from './avro-logical-sample.ts'
import { endlessReason, Nesting } from './nesting.ts'
import { isUnsetSymbol, type SampleValues } from './sample-values.ts'

/** Creates a value for the Avro encoder. Throws an Error if the type has none. */
export function createAvroSample(type: AvroType, values: SampleValues): unknown {
  const sample = new AvroSampler(values).create(type, '', false)
  if (sample === undefined) throw new Error(endlessReason)
  return sample
}

class AvroSampler {
  readonly #values: SampleValues
  readonly #nesting: Nesting

  constructor(values: SampleValues) {
    this.#values = values
    this.#nesting = new Nesting(values)
  }

  /** Undefined if the value would be infinite, or if it is optional and the sample is large enough. */
  create(type: AvroType, name: string, isOptional: boolean): unknown {
    const values = this.#values
    const logical = createLogicalSample(type, name, values)
    if (logical !== undefined) return logical
    switch (type.kind) {
      case 'null':
        return null
      case 'boolean':
        return values.boolean()
      case 'string':
        return values.text(name)
      case 'float':
      case 'double':
        return values.float(name)
      case 'int':
        return values.integer(name) % 2 ** 31
      case 'long':
        return values.integer(name)
      case 'bytes':
        return `0x${values.hex()}`
      case 'fixed':
        return `0x${values.hex(type.sizeBytes)}`
      case 'enum':
        return values.pick(type.symbols.filter(symbol => !isUnsetSymbol(symbol))) ?? type.symbols[0]
      case 'array':
        return this.#items(type.items, name)
      case 'map':
        return Object.fromEntries(this.#items(type.values, name).map(item => [values.key(), item]))
      case 'union':
        return this.#union(type, name, isOptional)
      case 'record':
        return this.#record(type, isOptional)
    }
  }

  #items(type: AvroType, name: string): unknown[] {
    // Nested arrays multiply just as nested records do.
    const isNested = type.kind === 'array' || type.kind === 'map' || type.kind === 'union'
    if (isNested && !this.#values.isExample) {
      const hasRoom = this.#nesting.admit(true)
      if (!hasRoom) return []
    }
    const singularName = name.replace(/s$/, '')
    const items = Array.from({ length: this.#values.count() }, () => this.create(type, singularName, true))
    return items.filter(item => item !== undefined)
  }

  #union({ branches }: AvroUnion, name: string, isOptional: boolean): unknown {
    const others = branches.filter(branch => branch.kind !== 'null')
    const isNullable = others.length < branches.length
    if (isNullable && this.#values.omits()) return null
    const ordered = this.#values.order(others)
    for (const branch of ordered) {
      const value = this.create(branch, name, isOptional || isNullable || branch !== ordered.at(-1))
      if (value !== undefined) return { [branchName(branch)]: value }
    }
    if (isNullable) return null
    if (isOptional) return undefined
    // The last branch is infinite, so one that was left out for its size is needed after all.
    for (const branch of ordered.slice(0, -1)) {
      const value = this.create(branch, name, false)
      if (value !== undefined) return { [branchName(branch)]: value }
    }
    return undefined
  }

  #record(record: AvroRecord, isOptional: boolean): unknown {
    if (!this.#nesting.enter([record])) return undefined
    const members = this.#nesting.admit(isOptional) ? this.#members(record) : undefined
    this.#nesting.leave([record])
    return members && Object.fromEntries(members)
  }

  #members(record: AvroRecord): [string, unknown][] | undefined {
    const members: [string, unknown][] = []
    for (const field of record.fields) {
      if (this.#values.isExample && hasRealDefault(record, field)) continue
      const value = this.create(field.type, field.name, false)
      if (value !== undefined) members.push([field.name, value])
      else if (!hasRealDefault(record, field)) return undefined
    }
    return members
  }
}

/** A null default only means that the field is optional. Many schemas have invalid defaults, such as `""` for a UUID. */
function hasRealDefault(record: AvroRecord, field: AvroField): boolean {
  if (field.fallback === undefined || (convertDefault(field.type, field.fallback) ?? null) === null) return false
  try {
    return findInvalidUuid({ ...record, fields: [field] }, '{}') === undefined
  } catch {
    return false
  }
}
