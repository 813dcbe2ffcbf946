// Creates a sample value for an Avro schema, in Avro's JSON form: a union's value is wrapped in its branch, as in { "string": "Ada" }.
// `values` supplies the contents and makes all choices, either for one fixed example (`isExample`) or at random. A field's name guides
// its value, so that `email` gets an address.
// A schema can be recursive or huge, so `Nesting` limits a sample in two ways. `tryEnter` fails if a record type already encloses the
// value too often. `tryAddContainer` counts records and nested collections, and fails for an optional one once the sample is large enough.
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
import { infiniteRecursionReason, Nesting } from './nesting.ts'
import { isUnsetSymbol, type SampleValues } from './sample-values.ts'

/** Whether a value may be left out, as an array item or the value of a nullable union may. */
interface Presence {
  readonly isOptional: boolean
}

const required: Presence = { isOptional: false }
const optional: Presence = { isOptional: true }

/** Creates a value for the Avro encoder. Throws an Error if the type has none. */
export function createAvroSample(type: AvroType, values: SampleValues): unknown {
  const noFieldName = ''
  const sample = new AvroSampler(values).create(type, noFieldName, required)
  if (sample === undefined) throw new Error(infiniteRecursionReason)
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
  create(type: AvroType, name: string, { isOptional }: Presence): unknown {
    const values = this.#values
    const logicalSample = createLogicalSample(type, name, values)
    if (logicalSample !== undefined) return logicalSample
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
        return this.#createItems(type.items, name)
      case 'map':
        return Object.fromEntries(this.#createItems(type.values, name).map(item => [values.key(), item]))
      case 'union':
        return this.#createUnion(type, name, isOptional)
      case 'record':
        return this.#createRecord(type, isOptional)
    }
  }

  /** Creates the items of an array, or the values of a map. `type` is that of one item. */
  #createItems(type: AvroType, name: string): unknown[] {
    // A random array of arrays grows exponentially with its depth, so it counts towards the size limit, as a record does.
    const mayHoldCollections = type.kind === 'array' || type.kind === 'map' || type.kind === 'union'
    if (mayHoldCollections && !this.#values.isExample) {
      // Items are always optional, because a collection may be empty.
      const isOptional = true
      if (!this.#nesting.tryAddContainer(isOptional)) return []
    }
    const singularName = name.replace(/s$/, '')
    const items = Array.from({ length: this.#values.chooseLength() }, () => this.create(type, singularName, optional))
    return items.filter(item => item !== undefined)
  }

  /** Uses the first branch that yields a value. A branch is optional as long as there is an alternative, such as null or a later branch. */
  #createUnion({ branches }: AvroUnion, name: string, isOptional: boolean): unknown {
    const nonNullBranches = branches.filter(branch => branch.kind !== 'null')
    const isNullable = nonNullBranches.length < branches.length
    if (isNullable && this.#values.shouldOmit()) return null
    const orderedBranches = this.#values.chooseOrder(nonNullBranches)
    for (const branch of orderedBranches) {
      const hasFallback = isOptional || isNullable || branch !== orderedBranches.at(-1)
      const value = this.create(branch, name, hasFallback ? optional : required)
      if (value !== undefined) return { [branchName(branch)]: value }
    }
    if (isNullable) return null
    if (isOptional) return undefined
    // A value is required, but the last branch has no finite one. The earlier branches may only have failed because of the size limit.
    return this.#createRequiredBranch(orderedBranches.slice(0, -1), name)
  }

  /** Uses the first branch that has a finite value, regardless of the size limit. */
  #createRequiredBranch(branches: readonly AvroType[], name: string): unknown {
    for (const branch of branches) {
      const value = this.create(branch, name, required)
      if (value !== undefined) return { [branchName(branch)]: value }
    }
    return undefined
  }

  #createRecord(record: AvroRecord, isOptional: boolean): unknown {
    if (!this.#nesting.tryEnter([record])) return undefined
    const members = this.#nesting.tryAddContainer(isOptional) ? this.#createMembers(record) : undefined
    this.#nesting.leave([record])
    return members && Object.fromEntries(members)
  }

  /** Returns undefined if a field has neither a finite value nor a default. */
  #createMembers(record: AvroRecord): [string, unknown][] | undefined {
    const members: [string, unknown][] = []
    for (const field of record.fields) {
      // The encoder fills in the default of a field that is left out.
      if (this.#values.isExample && hasUsableDefault(record, field)) continue
      const value = this.create(field.type, field.name, required)
      if (value !== undefined) members.push([field.name, value])
      else if (!hasUsableDefault(record, field)) return undefined
    }
    return members
  }
}

/**
 * Whether a field has a valid default other than null. A null default only means that the field is optional, and many schemas have
 * invalid defaults, such as `""` for a UUID.
 */
function hasUsableDefault(record: AvroRecord, field: AvroField): boolean {
  const { fallback: defaultInSchema } = field
  if (defaultInSchema === undefined) return false
  const defaultValue = convertDefault(field.type, defaultInSchema)
  if (defaultValue === undefined || defaultValue === null) return false
  try {
    // Encode `{}` as a record with only this field, so that the encoder uses the default. It throws if that has the wrong type.
    return findInvalidUuid({ ...record, fields: [field] }, '{}') === undefined
  } catch {
    return false
  }
}
